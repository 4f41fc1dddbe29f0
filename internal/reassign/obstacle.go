// SPDX-License-Identifier: MPL-2.0

package reassign

// Check names a check of the executor, as skip_checks does.
type Check string

// The checks before a submission.
const (
	CheckUnhealthyReplica Check = "unhealthy_replica"
	CheckOfflineBroker    Check = "offline_broker"
	CheckDiskSpace        Check = "disk_space"
)

// ObstacleError is the reason why the executor has not submitted a move. Its text ends with the remedy that all
// resources share, without a full stop, so that a resource can add its own.
type ObstacleError struct {
	Check           Check
	problem, remedy string
}

func (e *ObstacleError) Error() string {
	return e.problem + ". Nothing was submitted for these partitions. " + e.remedy
}
