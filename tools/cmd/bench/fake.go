// SPDX-License-Identifier: MPL-2.0

package main

import (
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
)

// startFake simulates a cluster that is too large for one machine. Its topics have six partitions.
func startFake(brokers, topics int, latency time.Duration) (*kfake.Cluster, error) {
	names := make([]string, topics)
	for i := range names {
		names[i] = name(i)
	}

	listen := func(network, address string) (net.Listener, error) {
		listener, err := net.Listen(network, address)
		return distantListener{listener, latency}, err
	}
	return kfake.NewCluster(kfake.NumBrokers(brokers), kfake.SeedTopics(6, names...), kfake.ListenFn(listen))
}

// distantListener delays all responses.
type distantListener struct {
	net.Listener
	latency time.Duration
}

func (l distantListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	return distantConn{conn, l.latency}, err
}

type distantConn struct {
	net.Conn
	latency time.Duration
}

func (c distantConn) Write(response []byte) (int, error) {
	time.Sleep(c.latency) //nolint:forbidigo // the delay is the purpose
	return c.Conn.Write(response)
}
