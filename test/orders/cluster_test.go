// SPDX-License-Identifier: MPL-2.0

package orders_test

import (
	"net"
	"slices"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// cluster responds to a write, and shows it, only as the test says. It deletes no record, and completes a
// reassignment and its election at once.
type cluster struct {
	addresses []string
	received  chan receivedWrite

	mu     sync.Mutex
	shown  [liveBrokers]world
	topics layout
	// lost has the entities whose last write got no response.
	lost map[acctest.Entity]bool
}

// receivedWrite changes configs or replicas, and waits for its reply.
type receivedWrite struct {
	change values
	moves  moves
	reply  chan<- reply
}

type reply int

const (
	accept reply = iota
	reject
	// disconnect loses the response. If the provider repeats the write, the cluster rejects it.
	disconnect
)

func startCluster(t *testing.T, s *scenario) *cluster {
	// The fake has the newest requests and the features of Kafka 4.0. Later versions enable eligible leader replicas,
	// with which Kafka rejects a reset of the default min.insync.replicas (KIP-966).
	versions := kversion.V4_0_0()
	kversion.Tip().EachMaxKeyVersion(versions.SetMaxKeyVersion)

	fake, err := kfake.NewCluster(kfake.NumBrokers(liveBrokers), kfake.MaxVersions(versions))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)

	c := &cluster{addresses: fake.ListenAddrs(), topics: s.topics, received: make(chan receivedWrite, len(s.resources))}
	c.lost = map[acctest.Entity]bool{}
	for id := range c.shown {
		c.shown[id] = s.start
	}

	fake.Control(func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		switch write := request.(type) {
		case *kmsg.IncrementalAlterConfigsRequest:
			response, err := c.alterConfigs(fake, write)
			return response, err, true
		case *kmsg.AlterPartitionAssignmentsRequest:
			return c.reassign(fake, write), nil, true
		default:
			response := c.respond(fake.CurrentNode(), request)
			return response, nil, response != nil
		}
	})
	return c
}

// show makes some brokers describe a change.
func (c *cluster) show(e acctest.Entity, change values, at func(broker int) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for id, w := range c.shown {
		if at(id) {
			c.shown[id] = w.with(e, change)
		}
	}
}

func allBrokers(int) bool { return true }

// respond returns nil for the requests that the fake answers itself.
func (c *cluster) respond(broker int32, request kmsg.Request) kmsg.Response {
	c.mu.Lock()
	defer c.mu.Unlock()

	switch request := request.(type) {
	case *kmsg.MetadataRequest:
		return c.metadata(request)
	case *kmsg.DescribeConfigsRequest:
		return c.describeConfigs(broker, request)
	case *kmsg.ListOffsetsRequest:
		return c.listOffsets(request)
	case *kmsg.DescribeLogDirsRequest:
		return c.describeLogDirs(broker, request)
	default:
		return nil
	}
}

func (c *cluster) describeConfigs(broker int32, request *kmsg.DescribeConfigsRequest) kmsg.Response {
	response := request.ResponseKind().(*kmsg.DescribeConfigsResponse)
	for _, asked := range request.Resources {
		e := acctest.Entity{Type: asked.ResourceType, Name: asked.ResourceName}
		described := kmsg.DescribeConfigsResponseResource{ResourceType: e.Type, ResourceName: e.Name}

		for _, config := range configs {
			all := c.synonyms(broker, e, config)
			if len(all) == 0 || len(asked.ConfigNames) > 0 && !slices.Contains(asked.ConfigNames, config.nameAt(e)) {
				continue
			}

			entry := kmsg.DescribeConfigsResponseResourceConfig{Name: config.nameAt(e), Value: all[0].Value, Source: all[0].Source, ConfigType: config.kind}
			if request.IncludeSynonyms {
				entry.ConfigSynonyms = all
			}
			described.Configs = append(described.Configs, entry)
		}
		response.Resources = append(response.Resources, described)
	}
	return response
}

type synonym = kmsg.DescribeConfigsResponseResourceConfigConfigSynonym

// synonyms returns the values of an entity and of the levels below it. The cluster default has only its own.
func (c *cluster) synonyms(broker int32, e acctest.Entity, config *config) (all []synonym) {
	levels := []acctest.Entity{acctest.Topic(e.Name), acctest.Broker(int(broker)), acctest.ClusterDefault}
	for _, level := range levels[slices.Index(levels, e):] {
		if value, isSet := c.shown[broker][level][config]; isSet {
			all = append(all, synonym{Name: config.nameAt(level), Value: &value, Source: level.Source()})
		}
	}

	if e == acctest.ClusterDefault {
		return all
	}
	if value, isSet := c.shown[broker][serverProperties(broker)][config]; isSet {
		all = append(all, synonym{Name: config.ofBroker, Value: &value, Source: kmsg.ConfigSourceStaticBrokerConfig})
	}
	return append(all, synonym{Name: config.ofBroker, Value: &config.builtIn, Source: kmsg.ConfigSourceDefaultConfig})
}

// alterConfigs returns an error to close the connection.
func (c *cluster) alterConfigs(fake *kfake.Cluster, request *kmsg.IncrementalAlterConfigsRequest) (kmsg.Response, error) {
	response := request.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
	for _, asked := range request.Resources {
		e, change := acctest.Entity{Type: asked.ResourceType, Name: asked.ResourceName}, values{}
		for _, entry := range asked.Configs {
			changed := configs[slices.IndexFunc(configs, func(c *config) bool { return c.nameAt(e) == entry.Name })]
			change[changed] = ""
			if entry.Op == kmsg.IncrementalAlterConfigOpSet {
				change[changed] = *entry.Value
			}
		}

		given := reject
		if !c.setLost(e, false) {
			given = c.receive(fake, receivedWrite{change: change})
		}

		result := kmsg.IncrementalAlterConfigsResponseResource{ResourceType: e.Type, ResourceName: e.Name}
		switch given {
		case accept:
		case reject:
			result.ErrorCode = kerr.PolicyViolation.Code
		case disconnect:
			c.setLost(e, true)
			return nil, net.ErrClosed
		}
		response.Resources = append(response.Resources, result)
	}
	return response, nil
}

// receive passes a write to the test, and waits for its reply.
func (c *cluster) receive(fake *kfake.Cluster, w receivedWrite) (given reply) {
	replies := make(chan reply, 1)
	w.reply = replies
	c.received <- w

	fake.SleepControl(func() { given = <-replies })
	return given
}

// setLost records whether the last write of an entity got no response, and returns what was recorded before.
func (c *cluster) setLost(e acctest.Entity, isLost bool) (wasLost bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	wasLost, c.lost[e] = c.lost[e], isLost
	return wasLost
}
