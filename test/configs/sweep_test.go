// SPDX-License-Identifier: MPL-2.0

// Package configs_test tries mistyped values of all configs on real brokers, and compares their harm with the plan.
// test/README.md has the method.
//
//	values_test.go    the values to try
//	search_test.go    batches and bisection
//	subject_test.go   a broker that gets the values: one trial, a restart, the repair
//	probe_test.go     what must work with a value
//	requests_test.go  the requests of the probe
//	results_test.go   the harm of each value, and its file
//	plan_test.go      the comparison with the plan, and its exceptions
//	recovery_test.go  the way back for a broker that does not start
package configs_test

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	// envVersion is 1 for the default version of Kafka, or another version.
	envVersion = "CONFIGS"
	// envResults names a file that keeps the results of the brokers. A later run tries only the values that it lacks.
	envResults = "CONFIGS_RESULTS"
	// envKeys is a regular expression for the configs to try.
	envKeys = "CONFIGS_KEYS"
)

// properties make the brokers react soon, and keep them from deleting records.
var properties = map[string]string{
	"broker.heartbeat.interval.ms":          "1000",
	"broker.session.timeout.ms":             "6000", // a restarted broker waits for the end of its former session
	"metadata.log.max.snapshot.interval.ms": "2000",
	"replica.fetch.backoff.ms":              "100",
	"replica.fetch.wait.max.ms":             "250",
	"log.cleaner.backoff.ms":                "200",
	"log.cleaner.dedupe.buffer.size":        "1080000", // 45,000 keys, fewer than the probe writes
	"log.initial.task.delay.ms":             "86400000",
	"auto.create.topics.enable":             "false",
	"listener.security.protocol.map":        "INTERNAL:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT,SPARE:PLAINTEXT,LOGIN:SASL_PLAINTEXT",
}

func TestSweep(t *testing.T) {
	t.Parallel()
	cluster, subjects := startSubjects(t, 3)
	values := valuesToTry(t, subjects[0])
	found := loadResults(t, os.Getenv(envResults))

	if err := search(t.Context(), subjects, values, found); err != nil {
		t.Fatal(err)
	}
	compareWithPlan(t, cluster, subjects[0], values, found)
}

// kafkaVersion skips the test unless it was asked for.
func kafkaVersion(t *testing.T) string {
	t.Helper()
	version := os.Getenv(envVersion)
	switch version {
	case "":
		t.Skip("did not run: make test-configs runs it")
	case "1":
		version = testbed.DefaultVersion
	}
	return version
}

// startsBeforeItsConfigs reports whether a broker loads its logs and opens its listeners before it reads its dynamic
// configs. Those of topics still count.
func startsBeforeItsConfigs(t *testing.T) bool {
	t.Helper()
	return strings.HasPrefix(kafkaVersion(t), "3.")
}

// startSubjects starts a cluster. Broker 1 is the controller and has the second replicas. The others get the values.
func startSubjects(t *testing.T, count int) (*testbed.Cluster, []*subject) {
	t.Helper()
	version := kafkaVersion(t)
	requireSmallVolume(t)

	cluster := testbed.Own(t, testbed.Options{Version: version, Brokers: 2, ServerProperties: properties})
	for range count - 1 { // of three brokers at the start, each would be a controller
		if _, err := cluster.AddBroker(t.Context(), ""); err != nil {
			t.Fatal(err)
		}
	}

	disableEligibleLeaders(t, cluster)

	var subjects []*subject
	var group errgroup.Group
	for _, broker := range cluster.Brokers()[1:] {
		s := newSubject(t, cluster, broker)
		subjects = append(subjects, s)
		group.Go(func() error { return s.prepare(t.Context()) })
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	return cluster, subjects
}

// disableEligibleLeaders avoids a defect of Kafka 4.4.0. After the deletion of a topic whose replica was an eligible leader,
// the controller can fail each time that broker registers after a crash. Versions without the feature reject the request.
func disableEligibleLeaders(t *testing.T, cluster *testbed.Cluster) {
	t.Helper()
	const safeDowngrade = 2
	request := kmsg.NewPtrUpdateFeaturesRequest()
	request.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{{Feature: "eligible.leader.replicas.version", UpgradeType: safeDowngrade}}

	if _, err := request.RequestWith(t.Context(), cluster.Client(t)); err != nil {
		t.Fatal(err)
	}
}

// requireSmallVolume fails unless brokers that fill their disk leave the machine alone.
func requireSmallVolume(t *testing.T) {
	t.Helper()
	var volume syscall.Statfs_t
	if err := syscall.Statfs(os.TempDir(), &volume); err != nil {
		t.Fatal(err)
	}
	if float64(volume.Blocks)*float64(volume.Bsize) > 8<<30 {
		t.Fatalf("A value may fill the volume of %s. Set TMPDIR to a directory on a volume of 2 to 8 GiB.", os.TempDir())
	}
}
