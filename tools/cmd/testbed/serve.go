// SPDX-License-Identifier: MPL-2.0

package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const (
	// serveCommand is the background process that up starts. Do not call it yourself.
	serveCommand = "serve"
	// readyFile is the file descriptor to which serve writes when the cluster is ready.
	readyFile = 3
	ready     = "ready"
)

// preferredPorts are the ports in compose.yaml.
var preferredPorts = []int{19092, 29092, 39092}

// serve starts a cluster, writes to readyFile, and stops the cluster after a signal.
func serve(ctx context.Context, o testbed.Options) (int, error) {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	dir, err := stateDir()
	if err != nil {
		return exitFailed, err
	}
	release, taken, err := tryLock(dir)
	if err != nil {
		return exitFailed, err
	}
	if !taken {
		return exitFailed, errors.New("another cluster was started at the same time")
	}
	defer release()
	o.Ports = choosePorts()
	o.Authorizer = o.Supports(testbed.ACLs)
	cluster, err := testbed.StartShared(ctx, o)
	if err != nil {
		return exitFailed, err
	}
	if err := announce(dir, o, cluster); err != nil {
		return exitFailed, errors.Join(err, cluster.Close())
	}
	<-ctx.Done()
	err = errors.Join(os.Remove(filepath.Join(dir, "state.json")), cluster.Close())
	if err != nil {
		return exitFailed, err
	}
	return exitOK, nil
}

func announce(dir string, o testbed.Options, c *testbed.Cluster) error {
	s := state{
		Pid:              os.Getpid(),
		Version:          o.Version,
		ClusterID:        c.ClusterID(),
		BootstrapServers: c.BootstrapServers(),
		Brokers:          c.Brokers(),
		Logs:             map[int]string{},
	}
	for _, b := range c.RunningBrokers() {
		s.Logs[b.ID] = c.LogDir(b.ID)
	}
	if err := writeState(dir, s); err != nil {
		return err
	}
	pipe := os.NewFile(readyFile, "ready")
	defer func() { _ = pipe.Close() }()
	_, err := fmt.Fprintln(pipe, ready)
	return err
}

// choosePorts returns the preferred ports that are free, and 0 (any free port) for the others.
func choosePorts() []int {
	ports := make([]int, len(preferredPorts))
	for i, port := range preferredPorts {
		listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err == nil {
			ports[i] = port
			_ = listener.Close()
		}
	}
	return ports
}
