// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"crypto/x509"
	"slices"
	"time"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

// Cluster returns the cluster's id and its live brokers (DescribeCluster 60, else Metadata 3). The
// response may be up to a minute old, unless a broker has failed since.
func (c *Client) Cluster(ctx context.Context) (Cluster, error) {
	info, err := c.transport.Cluster(ctx, transport.MaxClusterAge)
	return info.Cluster, err
}

// AnyBroker returns the id of the broker that would get a request that any broker can process.
func (c *Client) AnyBroker(ctx context.Context) (int32, error) { return c.transport.AnyBroker(ctx) }

// CachedBrokers is RegisteredBrokers for a refresh: the response may be up to a minute old.
func (c *Client) CachedBrokers(ctx context.Context) (all []Broker, complete bool, err error) {
	return c.registeredBrokers(ctx, transport.MaxClusterAge)
}

// RegisteredBrokers returns all brokers in order of their ids, including those that are down. The
// response may be up to a second old. complete is false if the cluster lists only live brokers
// (before Kafka 4.0).
func (c *Client) RegisteredBrokers(ctx context.Context) (all []Broker, complete bool, err error) {
	return c.registeredBrokers(ctx, transport.MinClusterAge)
}

func (c *Client) registeredBrokers(ctx context.Context, maxAge time.Duration) (all []Broker, complete bool, err error) {
	info, err := c.transport.Cluster(ctx, maxAge)
	return slices.Clone(info.Registered), info.ListsFenced, err
}

// ServedCertificate returns the certificate that a TLS listener shows, without a login. It connects like any other
// request, so it uses the proxy. If the handshake fails after the certificate, it returns that with the error.
func (c *Client) ServedCertificate(ctx context.Context, address string) (*x509.Certificate, error) {
	return c.transport.ServedCertificate(ctx, address)
}

// MayAlterCluster reports whether the principal may reassign replicas and elect leaders: ALTER on
// Cluster (KIP-430). It is false for a principal without DESCRIBE on Cluster, because Kafka then
// returns no operation at all. Before Kafka 2.8 it returns ErrUnsupported.
func (c *Client) MayAlterCluster(ctx context.Context) (bool, error) {
	return c.transport.MayAlterCluster(ctx)
}

// FeatureEligibleLeaderReplicas is the feature with which Kafka itself sets min.insync.replicas for
// the whole cluster (KIP-966).
const FeatureEligibleLeaderReplicas = "eligible.leader.replicas.version"

// Features returns the levels of the cluster's finalized features by name (ApiVersions v3, KIP-584).
// There are none before Kafka 2.7.
func (c *Client) Features(ctx context.Context) (map[string]int16, error) {
	_, err := c.Cluster(ctx) // each new connection returns the features
	return c.transport.Features(), err
}

// spreadsWrites reports whether writes to topics may go to several brokers: only with KRaft.
//
// A KRaft broker forwards writes to the controller over one connection, one at a time. Each takes
// about 30 ms, because the controller stores it before it responds. Two writes to one broker wait
// for each other, two writes to two brokers do not.
//
// A ZooKeeper broker reads the configs of a topic, changes them and stores all of them. Two of these
// brokers could undo each other's writes to one topic.
func (c *Client) spreadsWrites() bool { return c.transport.IsKRaft() }
