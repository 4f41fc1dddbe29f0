// SPDX-License-Identifier: MPL-2.0

package reassign

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/display"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/reassign/throttle"
)

// Kafka has the requests that the executor sends; *kafkaapi.Client implements it.
type Kafka interface {
	throttle.Kafka
	DescribeTopicStates(ctx context.Context, names []string) []kafkaapi.TopicState
	RegisteredBrokers(ctx context.Context) (all []kafkaapi.Broker, complete bool, err error)
	DescribeLogDirs(ctx context.Context, brokers []int32, of kafkaapi.TopicPartitions) []kafkaapi.BrokerLogDirs
	HasReportedSpace(broker int32) bool
	Reassign(ctx context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error
	ReassignKeepingCounts(ctx context.Context, replicas map[string]map[int32][]int32) map[string]map[int32]error
	ElectPreferredLeaders(ctx context.Context, of kafkaapi.TopicPartitions) (map[string]map[int32]error, error)
}

// Cluster is Kafka with the facts that decide whether a follower may lead.
type Cluster interface {
	Kafka
	OverestimatesTieredLogs() bool
	// LimitedReplicas returns the replicas whose topic is tiered and has a retention.bytes there, or may have.
	LimitedReplicas(ctx context.Context, replicas []kafkaapi.Replica) map[kafkaapi.Replica]bool
	TieredOffsets(ctx context.Context, replicas map[kafkaapi.Replica]bool) map[kafkaapi.Replica]kafkaapi.TieredOffset
}

// Settings are the provider's reassignment block.
type Settings struct {
	// ThrottleBytesPerSecond limits the rate at which one broker receives replicas, and the rate at
	// which it sends them. With 0 no throttle is set.
	ThrottleBytesPerSecond int64
	// MaxMovesPerBroker is how many replicas may be copied into or out of one broker at a time,
	// over all jobs.
	MaxMovesPerBroker int
	// StallTimeout is how long a reassignment may go without progress, how long a broker that it
	// needs may be down, and how long an unhealthy replica may keep it from starting. It also limits
	// the wait for a follower that is behind on tiered storage.
	StallTimeout time.Duration
}

// Defaults of Settings.
const (
	DefaultMaxMovesPerBroker = 5
	DefaultStallTimeout      = 10 * time.Minute
)

// Interruption says how to treat a job's reassignments in progress after an interrupt, a timeout or
// a stall.
type Interruption string

const (
	// Continue leaves them to Kafka, with their throttle. No further ones are submitted.
	Continue Interruption = "continue"
	// Cancel cancels them and restores the former replicas with their order. Partitions that are
	// done stay.
	Cancel Interruption = "cancel"
)

// Move is the reassignment of one partition. In a job its Topic may be empty, because the job has
// it.
type Move = throttle.Move

// Job has the reassignments that one resource wants for one topic. Each partition has at most one,
// and exists.
type Job struct {
	Topic string
	// TopicID tells the topic from a new one of the same name. It is empty before Kafka 2.8.
	TopicID string
	Moves   []Move
	// OnInterruption is Continue if empty.
	OnInterruption Interruption
	// CancelNow cancels these reassignments, which are in progress, and leaves their throttle. The
	// partitions then have their former replicas in the order of From.
	CancelNow bool
	// KeepHealthy makes CancelNow spare a reassignment in which a healthy new replica replaces a former one
	// that is not healthy. After an interruption, such a reassignment always goes on.
	KeepHealthy bool
	// Detach submits everything at once and lets Run return when it is accepted. Throttles stay in
	// place.
	Detach bool
	// Throttle has the rates that the last apply of the topic noted. The executor removes them, and
	// all other throttles that earlier applies left on the topic.
	Throttle throttle.Rates
	// Declared has the lists of throttled replicas that hold when the throttle is removed.
	Declared throttle.Declared
	// Creates is true for a resource without state. If an earlier create was interrupted, it could note
	// no rates, so the executor takes the throttle on the topic for that of the resource.
	Creates bool
	// OnlyKnownRates keeps the executor from taking other rates than the noted and the configured one for those of an
	// interrupted apply. It is for topics that another tool has throttled.
	OnlyKnownRates bool
	// OnlyWaits is for the reassignments of other tools or resources: the job changes nothing, and ends when they have
	// ended or have another target.
	OnlyWaits bool
	// OnlyCounts is for reassignments of an earlier apply that cannot end, because a broker is down. The job changes
	// nothing and returns at once. They then count for Settings.MaxMovesPerBroker whenever they copy data.
	OnlyCounts bool
	// Optional are the partitions whose copies must stay below placement.FillLimit.
	Optional map[int32]bool
	// KeepsCounts lets Kafka reject a move that changes the number of replicas, which gives ErrMoved. The controller
	// knows of reassignments that brokers do not show yet.
	KeepsCounts bool
	// Yields gives up a waiting partition with ErrMoved as soon as another tool moves it. Otherwise the job waits for the
	// end of that reassignment, which may be cancelled.
	Yields bool
	// SkipsOffline submits a new order without the wait for a first replica that is offline.
	SkipsOffline bool
	// AnyDisk submits moves even if a broker lacks the disk space.
	AnyDisk bool
	// AnyHealth submits moves even if they lose healthy replicas or cannot complete, see HealthProblem.
	AnyHealth bool
	// AnyBroker submits moves even if a broker that gets a replica is down.
	AnyBroker bool
	// Until turns a job without moves into a wait: it gets the state of the topic now and
	// after every poll, which all jobs share, and ends the job with true or an error.
	Until func(kafkaapi.TopicState) (bool, error)
}

// Outcome is how a job ended, with or without an error. Each partition of the job is in exactly one
// of the lists, which are ascending.
type Outcome struct {
	// Done have the wanted replicas in order.
	Done []int32
	// InFlight are still being moved.
	InFlight []int32
	// Waiting were not submitted.
	Waiting []int32
	// Restored were cancelled and have their former replicas in order.
	Restored []int32
	// Rejected has the reason for each partition that Kafka rejected, or that was not submitted because of its
	// replicas, its new leader, its disk space, its throttle, stalled reassignments or another tool.
	Rejected RejectedError
	// Kept has the reason for each partition that was to be cancelled and still moves, or does not
	// have its former replicas.
	Kept map[int32]string
	// Throttle has the rates to note for the next apply: reassignments in progress need them, or
	// removing them failed. It is nil if there is no throttle any more.
	Throttle throttle.Rates
	// Warnings are about the throttle. Like DiskWarnings, each is returned once in an apply.
	Warnings     []string
	DiskWarnings []DiskWarning
	// TopicState is the topic as the executor saw it last. Its Name is empty if it never did.
	TopicState kafkaapi.TopicState
}

// Executor runs the jobs of one plan or apply. Its methods are safe for concurrent use. It has a
// goroutine only while it has something to do.
type Executor struct {
	kafka     Kafka
	settings  Settings
	throttler *throttle.Throttler
	followers followers

	mu sync.Mutex
	// newJobs are those that the loop has not seen yet. looping: it runs.
	newJobs []*activeJob
	looping bool
	// hasMoved: the loop has submitted or cancelled a reassignment.
	hasMoved atomic.Bool
	// wake ends the pause between two rounds of the loop.
	wake chan struct{}

	// Only the loop uses these. detached are reassignments in progress whose jobs have returned.
	// outages are older than the loop, and so are the brokers that were last seen alive.
	detached []*task
	outages  outages
	alive    map[int32]bool
	// lastDeparture is when each broker last lost a replica through this apply.
	lastDeparture map[int32]time.Time
	// warnedOf are the brokers that Outcome.DiskWarnings have named.
	warnedOf map[int32]bool
}

// New returns an executor. Settings that are zero get their defaults.
func New(kafka Cluster, settings Settings) *Executor {
	settings.MaxMovesPerBroker = cmp.Or(settings.MaxMovesPerBroker, DefaultMaxMovesPerBroker)
	settings.StallTimeout = cmp.Or(settings.StallTimeout, DefaultStallTimeout)
	return &Executor{
		kafka:         kafka,
		settings:      settings,
		throttler:     throttle.New(kafka, settings.ThrottleBytesPerSecond),
		followers:     followers{kafka: kafka, timeout: settings.StallTimeout, waits: map[kafkaapi.Replica]followerWait{}},
		wake:          make(chan struct{}, 1),
		lastDeparture: map[int32]time.Time{},
		warnedOf:      map[int32]bool{},
	}
}

// Run runs a job and returns when all its partitions are done, rejected or given up. The error says
// why it was given up: the context's cause, *StalledError, *GoneError, *NotCancelledError, an error of
// the cluster, or that another tool has moved a partition. Partitions that the brokers reject are in the outcome, not
// in the error. After an interrupt Run needs some seconds to clean up.
func (e *Executor) Run(ctx context.Context, job Job) (Outcome, error) {
	return e.Start(ctx, job)[0].Wait()
}

// Start begins jobs together, so that the moves of one can wait for the space that those of another free.
func (e *Executor) Start(ctx context.Context, jobs ...Job) []Started {
	started := make([]Started, 0, len(jobs))
	e.mu.Lock()
	for _, job := range jobs {
		j := newActiveJob(ctx, job)
		e.newJobs, started = append(e.newJobs, j), append(started, Started{executor: e, job: j})
	}
	startsLoop := !e.looping
	e.looping = true
	e.mu.Unlock()

	if startsLoop {
		go newLoop(e).run(context.WithoutCancel(ctx))
	}
	e.wakeUp()
	return started
}

// Started is a job that an executor has accepted.
type Started struct {
	executor *Executor
	job      *activeJob
}

// Wait returns the result of the job when it has ended, as Run does.
func (s Started) Wait() (Outcome, error) {
	defer context.AfterFunc(s.job.ctx, s.executor.wakeUp)()
	<-s.job.done
	return s.job.outcome, s.job.err
}

// HasMoved reports whether the executor has submitted or cancelled a reassignment.
func (e *Executor) HasMoved() bool { return e.hasMoved.Load() }

func (e *Executor) wakeUp() {
	select {
	case e.wake <- struct{}{}:
	default:
	}
}

// StalledError reports reassignments that have stalled, with the reason for each partition.
type StalledError struct {
	Reasons map[int32]string
	// IsStarved is true if the throttle is too low for all of them, and their brokers respond.
	IsStarved bool
}

func (e *StalledError) Error() string { return byReason(e.Reasons) }

// StopText returns sentences about a stall, an interrupt or a timeout, and "" for other errors of a job.
func StopText(err error) string {
	switch _, isStalled := errors.AsType[*StalledError](err); {
	case isStalled:
		return "The reassignment has stalled. " + display.Sentence(display.Capitalize(err.Error()))
	case errors.Is(err, context.Canceled):
		return "The apply was interrupted."
	case errors.Is(err, context.DeadlineExceeded):
		return "Timed out (see the timeouts block)."
	}
	return ""
}

// NotCancelledError reports reassignments that could not be cancelled and go on, with the reason
// for each partition.
type NotCancelledError struct{ Reasons map[int32]string }

func (e *NotCancelledError) Error() string {
	return "these reassignments could not be cancelled: " + byReason(e.Reasons)
}

// RejectedError has the error of each partition whose reassignment was not started.
type RejectedError map[int32]error

func (e RejectedError) Error() string {
	return "Cannot start the reassignment of " + byReason(e)
}

// Unwrap returns the errors of the partitions.
func (e RejectedError) Unwrap() []error { return slices.Collect(maps.Values(e)) }

// ErrMoved is the error of a partition that another tool has moved while it waited for its turn.
var ErrMoved = errors.New("another tool has moved it since the plan")

// maxNamed is how many partitions a reason names.
const maxNamed = 10

// byReason lists the reasons of partitions, each once.
func byReason[Reason any](reasons map[int32]Reason) string {
	partitions := map[string][]int32{}
	for _, p := range slices.Sorted(maps.Keys(reasons)) {
		text := fmt.Sprint(reasons[p])
		partitions[text] = append(partitions[text], p)
	}
	parts := make([]string, 0, len(partitions))
	for _, text := range slices.Sorted(maps.Keys(partitions)) {
		ids, others := partitions[text], ""
		if n := len(ids) - maxNamed; n > 1 {
			ids, others = ids[:maxNamed], fmt.Sprintf(" and %d others", n)
		}
		parts = append(parts, fmt.Sprintf("partitions %s%s: %s", display.IDs(ids), others, text))
	}
	return strings.Join(parts, "; ")
}

// GoneError reports that the topic was deleted during the reassignment, and perhaps re-created.
type GoneError struct{ error }

// Unwrap returns the reason.
func (e *GoneError) Unwrap() error { return e.error }

func isGone(err error) bool {
	var gone *GoneError
	return errors.As(err, &gone)
}
