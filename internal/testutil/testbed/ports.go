// SPDX-License-Identifier: MPL-2.0

package testbed

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"sync"

	"github.com/gofrs/flock"
)

const (
	loopback       = "127.0.0.1"
	firstPort      = 10000
	ephemeralPorts = 32768 // default start of the range for outgoing connections in Linux
	portsInBlock   = 500
)

// ownPorts has the ports of this process.
var ownPorts portBlocks

// freePort returns a free local port that no other process of the test bed will use, because the port of a
// stopped broker looks free. It is below the range for outgoing connections. Programs that do not belong to
// the test bed may still take it, so callers must retry with another port.
func freePort() (int, error) { return ownPorts.take() }

// portBlocks gives out ports one after the other. It locks blocks of them for this process.
type portBlocks struct {
	mu sync.Mutex
	// next to end are the ports that are left in the last block.
	next, end int
	// locks keeps the garbage collector from closing their files.
	locks []*flock.Flock
}

func (p *portBlocks) take() (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for {
		for p.next < p.end {
			p.next++
			if isFree(p.next - 1) {
				return p.next - 1, nil
			}
		}
		if err := p.lockBlock(); err != nil {
			return 0, err
		}
	}
}

// lockBlock locks a block that no process has. The lock ends with this process.
func (p *portBlocks) lockBlock() error {
	dir, err := cacheDir()
	if err != nil {
		return err
	}
	for _, block := range rand.Perm((ephemeralStart() - firstPort) / portsInBlock) {
		first := firstPort + block*portsInBlock
		file := flock.New(filepath.Join(dir, fmt.Sprintf("ports-%d.lock", first)))
		locked, err := file.TryLock()
		if err != nil {
			return err
		}
		if locked {
			p.next, p.end, p.locks = first, first+portsInBlock, append(p.locks, file)
			return nil
		}
	}
	return errors.New("no free port on " + loopback)
}

// listenWhenFree calls listen until it succeeds. A port can be in use for a moment after its listener
// was closed, because a child process has copies of all sockets until it runs its program.
func listenWhenFree(listen func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), visibleTimeout)
	defer cancel()
	return poll(ctx, func() error { return listen(ctx) })
}

func isFree(port int) bool {
	listener, err := net.Listen("tcp", fmt.Sprintf("%s:%d", loopback, port))
	if err != nil {
		return false
	}
	return listener.Close() == nil
}

func ephemeralStart() int {
	var first int
	content, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range")
	if err != nil {
		return ephemeralPorts
	}
	if _, err := fmt.Sscan(string(content), &first); err != nil || first < firstPort+1000 {
		return ephemeralPorts
	}
	return first
}
