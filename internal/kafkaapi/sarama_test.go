// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/listeners"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/oauth"
)

// spy is a dialer that notes who writes the requests.
type spy struct {
	mu sync.Mutex
	// bySarama has the key of each request, and whether sarama has always written it.
	bySarama map[kmsg.Key]bool
	// partial counts writes that are not one whole request, early the reads before a request.
	partial, early int
}

func (s *spy) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
	return &spiedConn{Conn: conn, spy: s}, err
}

type spiedConn struct {
	net.Conn
	spy     *spy
	reading atomic.Bool
}

func (c *spiedConn) Read(p []byte) (int, error) {
	c.reading.Store(true)
	defer c.reading.Store(false)
	return c.Conn.Read(p)
}

func (c *spiedConn) Write(p []byte) (int, error) {
	s := c.spy
	s.mu.Lock()
	defer s.mu.Unlock()
	if int(binary.BigEndian.Uint32(p)) != len(p)-4 {
		s.partial++
	}
	if c.reading.Load() {
		s.early++
	}
	key := kmsg.Key(binary.BigEndian.Uint16(p[4:]))
	before, seen := s.bySarama[key]
	s.bySarama[key] = (before || !seen) && bytes.Contains(debug.Stack(), []byte("sarama.(*Broker)"))
	return c.Conn.Write(p)
}

// frames are the requests that sarama cannot express, each with the file that builds it.
var frames = map[kmsg.Key]string{
	kmsg.AlterPartitionAssignments:  "reassignments.go",
	kmsg.DeleteTopics:               "deletetopics.go",
	kmsg.DescribeLogDirs:            "logdirs.go",
	kmsg.DescribeQuorum:             "controllers.go",
	kmsg.DescribeShareGroupOffsets:  "sharegroups.go",
	kmsg.ListConfigResources:        "configresources.go",
	kmsg.ListPartitionReassignments: "reassignments.go",
	kmsg.ShareGroupDescribe:         "sharegroups.go",
	kmsg.StreamsGroupDescribe:       "streamsgroups.go",
	kmsg.UnregisterBroker:           "unregister.go",
}

// emptyBroker supports all requests, and returns nothing but itself.
func emptyBroker(t *testing.T) string {
	var port atomic.Int32
	address := rawBroker(t, func(key, version int16) []byte {
		switch kmsg.Key(key) {
		case kmsg.ApiVersions:
			return offeredAll(version)
		case kmsg.DescribeCluster, kmsg.DescribeConfigs:
			return wellFormed(key, version, port.Load())
		}
		return bytesOf(kmsg.ResponseForKey(key), version)
	})
	_, text, _ := net.SplitHostPort(address)
	port.Store(int32(mustInt(t, text)))
	return address
}

// The transport also relies on two things that sarama does not promise. It writes a request with one call,
// and reads only while it waits for a response.
func TestSaramaSendsAllRequestsButTheFrames(t *testing.T) {
	s := &spy{bySarama: map[kmsg.Key]bool{}}
	client := newTestClient(t, Options{BootstrapServers: []string{emptyBroker(t)}, Dialer: s})
	want := map[kmsg.Key]bool{kmsg.ApiVersions: true, kmsg.DescribeCluster: true}
	for key, send := range requests(client) {
		want[key] = frames[key] == ""
		if err := send(testContext(t)); errors.Is(err, ErrBrokerUnavailable) {
			t.Errorf("%s: %v", key.Name(), err)
		}
	}

	if !maps.Equal(s.bySarama, want) {
		t.Errorf("Written by sarama, by key:\ngot  %v\nwant %v", s.bySarama, want)
	}
	if s.partial+s.early > 0 {
		t.Errorf("%d writes were no whole request, and %d reads began before their request", s.partial, s.early)
	}
}

// This also finds a new request that the test above does not send.
func TestNoOtherRequestIsAFrame(t *testing.T) {
	want := map[string]string{
		"SASLHandshake": filepath.Join("transport", "diagnose.go"),
		"ListOffsets":   "lookups.go", // only the versions that sarama lacks
	}
	for key, file := range frames {
		want[key.Name()] = file
	}

	got := map[string]string{}
	request := regexp.MustCompile(`kmsg\.(?:NewPtr|New)?(\w+)Request[({]`)
	err := filepath.WalkDir(".", func(path string, _ os.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, match := range request.FindAllStringSubmatch(string(source), -1) {
			if got[match[1]] != path {
				got[match[1]] += path
			}
		}
		return err
	})
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("Requests of kmsg:\ngot  %v, %v\nwant %v", got, err, want)
	}
}

func TestBrokersGetAShorterTimeout(t *testing.T) {
	client, cluster, recorder := recordedClient(t, 40*time.Second)
	ctx, topic := testContext(t), testbed.UniqueName(t)
	_, created := client.CreateTopic(ctx, NewTopic{Name: topic, Assignment: [][]int32{{int32(cluster.Brokers()[0].ID)}}})
	_, elected := client.ElectPreferredLeaders(ctx, TopicPartitions{topic: {0}})
	added := client.AddPartitions(ctx, NewPartitions{Topic: topic, Count: 2}, false)
	if err := errors.Join(created, elected, added, client.DeleteTopic(ctx, topic, "")); err != nil {
		t.Fatal(err)
	}

	for _, key := range []kmsg.Key{kmsg.CreateTopics, kmsg.ElectLeaders, kmsg.CreatePartitions, kmsg.DeleteTopics} {
		if got := recorder.RequestsOf(key.Int16())[0].Body.(kmsg.TimeoutRequest).Timeout(); got != 30_000 {
			t.Errorf("%s has a timeout of %d ms", key.Name(), got)
		}
	}
}

// Sarama returns an error together with the response.
func TestARejectedACLIsNoLostWrite(t *testing.T) {
	client, _, recorder := recordedClient(t, 0)
	acl := ACL{Principal: "User:alice", Host: "*", Operation: "Read", Permission: "Allow", ResourceType: "Cluster", ResourceName: "other", Pattern: "Literal"}
	rejected, ok := errors.AsType[*Error](client.CreateACL(testContext(t), acl))
	if !ok || !strings.Contains(rejected.Message, "kafka-cluster") || recorder.Count(kmsg.CreateACLs.Int16()) != 1 {
		t.Errorf("got %v after:\n%s", rejected, recorder)
	}
}

// Sarama does not see frames, but the session is renewed if there are no other requests.
func framesRenewSessions(t *testing.T, d *listeners.Environment) {
	source, dialer := newTokens(issueToken(t, d, oauth.Claims{})), &countingDialer{}
	client := newTestClient(t, Options{
		BootstrapServers: d.Servers(t, listeners.SecureSASL)[:1],
		TLS:              trusting(d.Authority.Pool()),
		SASL:             &SASL{Mechanism: MechanismOAuthBearer, Tokens: source},
		Dialer:           dialer,
	})

	// Within this time, the cluster is not described again.
	ctx, cancel := context.WithTimeout(t.Context(), transport.MaxClusterAge)
	defer cancel()
	err := poll.Until(ctx, 200*time.Millisecond, 200*time.Millisecond, func() (bool, error) {
		_, err := client.AllReassignments(ctx)
		dialer.mu.Lock()
		defer dialer.mu.Unlock()
		return int(source.asked.Load()) > dialer.opened, err
	})
	if err != nil || dialer.opened > len(d.Brokers()) {
		t.Errorf("%d logins over %d connections: %v", source.asked.Load(), dialer.opened, err)
	}
}
