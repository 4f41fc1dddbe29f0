// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
)

// SharedOptions are the options of the shared cluster.
var SharedOptions = Options{Policy: true, Authorizer: true, KeepsScram: true}

// EnvWay selects "docker" or the JVM for the clusters of tests. With "none", see [NeedsJava].
const EnvWay = "TESTBED"

// UsesDocker reports whether the clusters of tests should run in Docker.
func UsesDocker() bool { return os.Getenv(EnvWay) == "docker" }

func usesNoJava() bool { return os.Getenv(EnvWay) == "none" }

// NeedsJava skips a test if [EnvWay] is "none", which make test-quick sets. [Shared], [Own] and
// [PackageCluster.Cluster] call it, so only a test that starts Java in another way has to.
func NeedsJava(t testing.TB) {
	t.Helper()
	if usesNoJava() {
		t.Skip("did not run: it needs a broker or Java; make test-all runs it")
	}
}

// StartShared starts a cluster in Docker if the environment requires it or if only Docker
// is installed. Otherwise, it starts the cluster on the JVM like [Start]. If neither is installed,
// it returns an error of one line.
func StartShared(ctx context.Context, o Options) (*Cluster, error) {
	o = o.orSelected().withoutPeriodicWork()
	if UsesDocker() {
		return StartDocker(ctx, o)
	}
	if _, javaErr := findJava(ctx); javaErr != nil {
		if err := FindDocker(ctx); err != nil {
			return nil, fmt.Errorf("%w; or use Docker: %w", javaErr, err)
		}
		return StartDocker(ctx, o)
	}
	return Start(ctx, o)
}

var shared struct {
	once    sync.Once
	cluster *Cluster
	err     error
}

// Shared returns the shared cluster. If the environment has none, the first call starts it, and
// [Main] closes it. Tests must use their own topics ([Cluster.UniqueTopic]), and must not stop
// brokers or change cluster settings.
func Shared(t testing.TB) *Cluster {
	t.Helper()
	NeedsJava(t)
	shared.once.Do(func() {
		if os.Getenv(EnvBootstrapServers) != "" {
			ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
			defer cancel()
			shared.cluster, shared.err = attach(ctx)
			return
		}
		shared.cluster, shared.err = StartShared(context.Background(), SharedOptions)
	})
	if shared.err != nil {
		t.Fatalf("The shared cluster is not there: %v", shared.err)
	}
	return shared.cluster
}

// Slow skips a test with -short, which make test sets.
func Slow(t testing.TB, why string) {
	t.Helper()
	if testing.Short() {
		t.Skip("did not run: " + why + "; make test-all runs it")
	}
}

func skipIfDockerCannotRun(t testing.TB, o Options) {
	t.Helper()
	if err := o.orSelected().checkDocker(); UsesDocker() && err != nil {
		t.Skipf("did not run in Docker: %v", err)
	}
}

// Own starts a cluster for one test, which may stop brokers and change settings. It is closed after
// the test. If the test fails, the logs are kept, and the test prints their path.
func Own(t testing.TB, o Options) *Cluster {
	t.Helper()
	NeedsJava(t)
	skipIfDockerCannotRun(t, o)
	Slow(t, "it starts a cluster of its own")
	c, err := StartShared(context.Background(), o)
	if err != nil {
		t.Fatalf("The test's own cluster did not start: %v", err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			if err := c.CloseAndPrintErrors(t.Output()); err != nil {
				t.Logf("Close the test's own cluster: %v", err)
			}
			return
		}
		if err := c.Close(); err != nil {
			t.Errorf("Close the test's own cluster: %v", err)
		}
	})
	return c
}

// Main runs the tests of a package and closes the shared cluster if this process started it. Use it
// as TestMain of the package:
//
//	func TestMain(m *testing.M) { testbed.Main(m) }
func Main(m *testing.M) {
	code := m.Run()
	closeAndExit(code, shared.cluster)
}

// closeAndExit closes those of the clusters that this process has started, and ends the process.
func closeAndExit(code int, clusters ...*Cluster) {
	for _, c := range clusters {
		if c == nil || c.isAttached() {
			continue
		}
		if err := closeAfter(c, code); err != nil {
			fmt.Fprintln(os.Stderr, "Close the cluster:", err)
			code = max(code, 1)
		}
	}
	os.Exit(code)
}

// closeAfter closes the cluster. If the tests failed, it keeps the logs.
func closeAfter(c *Cluster, code int) error {
	if code == 0 {
		return c.Close()
	}
	return c.CloseAndPrintErrors(os.Stderr)
}
