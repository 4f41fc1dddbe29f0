// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"sync"
	"testing"
)

// PackageCluster is a cluster for the tests of one package, for tests that change cluster settings or
// stop brokers. It starts with the first test that uses it.
type PackageCluster struct {
	Options Options
	// Prepare runs once after the start, if it is set.
	Prepare func(*Cluster) error

	once    sync.Once
	cluster *Cluster
	err     error
}

// Cluster returns the cluster of the package. The first call starts it.
func (p *PackageCluster) Cluster(t testing.TB) *Cluster {
	t.Helper()
	NeedsJava(t)
	skipIfDockerCannotRun(t, p.Options)
	p.once.Do(func() {
		p.cluster, p.err = StartShared(context.Background(), p.Options)
		if p.err == nil && p.Prepare != nil {
			p.err = p.Prepare(p.cluster)
		}
	})
	if p.err != nil {
		t.Fatalf("The package's cluster did not start: %v", p.err)
	}
	return p.cluster
}

// Main runs the tests of the package and closes their clusters. Use it as TestMain of the package.
func (p *PackageCluster) Main(m *testing.M) {
	code := m.Run()
	closeAndExit(code, p.cluster, shared.cluster)
}
