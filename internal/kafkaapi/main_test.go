// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"io"
	"math/big"
	"net"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"go.uber.org/goleak"
	"pgregory.net/rapid"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestMain(m *testing.M) { testbed.Main(m) }

// newTestClient returns a client and checks that it leaves no goroutine.
func newTestClient(t *testing.T, opts Options) *Client {
	t.Helper()
	expectNoNewGoroutines(t)
	return plainClient(t, opts)
}

// expectNoNewGoroutines checks that none is left after the test, its subtests and the clean-ups that it adds later.
// It sees the whole process, so no other test may start goroutines at the same time.
func expectNoNewGoroutines(t *testing.T) {
	t.Helper()
	before := goleak.IgnoreCurrent()
	t.Cleanup(func() {
		goleak.VerifyNone(t, before,
			// A recorder that listens again outlives the client.
			goleak.IgnoreAnyFunction("github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed.(*brokerProxy).accept"))
	})
}

// plainClient returns a client without the check for goroutines, for tests that start other clients
// or servers.
func plainClient(t *testing.T, opts Options) *Client {
	t.Helper()
	c := NewClient(opts)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// sharedClient returns a client of the shared cluster.
func sharedClient(t *testing.T) (*Client, *testbed.Cluster) {
	t.Helper()
	cluster := testbed.Shared(t)
	return newTestClient(t, Options{BootstrapServers: cluster.BootstrapServers()}), cluster
}

// testContext returns a context that ends after five minutes.
func testContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

// newFake starts a fake cluster, for the protocol of old brokers.
func newFake(t *testing.T, options ...kfake.Opt) *kfake.Cluster {
	t.Helper()
	fake, err := kfake.NewCluster(options...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(fake.Close)
	return fake
}

func fakeClient(t *testing.T, options ...kfake.Opt) (*Client, *kfake.Cluster) {
	t.Helper()
	fake := newFake(t, options...)
	return newTestClient(t, Options{BootstrapServers: fake.ListenAddrs(), RequestTimeout: 5 * time.Second}), fake
}

func mustInt(t *testing.T, s string) int {
	t.Helper()
	n, err := strconv.Atoi(s)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

const (
	keyMetadata        = int16(kmsg.Metadata)
	keyCreateTopics    = int16(kmsg.CreateTopics)
	keyDescribeConfigs = int16(kmsg.DescribeConfigs)
	keyIncremental     = int16(kmsg.IncrementalAlterConfigs)
	keyDescribeCluster = int16(kmsg.DescribeCluster)
)

// recordedClient returns a client of the shared cluster whose requests are recorded and can be made
// to fail.
func recordedClient(t *testing.T, timeout time.Duration) (*Client, *testbed.Cluster, *testbed.Recorder) {
	t.Helper()
	cluster := testbed.Shared(t)
	recorder := testbed.Record(t, cluster)
	return newTestClient(t, Options{BootstrapServers: recorder.BootstrapServers(), RequestTimeout: timeout}), cluster, recorder
}

const (
	keyCreatePartitions = int16(kmsg.CreatePartitions)
	keyReassign         = int16(kmsg.AlterPartitionAssignments)
	keyListMoves        = int16(kmsg.ListPartitionReassignments)
	keyElectLeaders     = int16(kmsg.ElectLeaders)
)

func errText(err error) string {
	if err == nil {
		return "no error"
	}
	return err.Error()
}

// ownAnswer responds instead of the broker.
func ownAnswer[R kmsg.Response](fill func(R)) testbed.Verdict {
	response := reflect.New(reflect.TypeFor[R]().Elem()).Interface().(R)
	fill(response)
	return testbed.Answer(response)
}

// serve runs f for each connection until the test ends.
func serve(t testing.TB, config *tls.Config, f func(net.Conn)) string {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	if config != nil {
		listener = tls.NewListener(listener, config)
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			wg.Go(func() {
				defer func() { _ = conn.Close() }()
				f(conn)
			})
		}
	})
	t.Cleanup(func() { _ = listener.Close(); wg.Wait() })
	return address
}

// readAll reads until the other side closes the connection. For a TLS server, this includes the
// handshake.
func readAll(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) }

// freeAddress returns an address without a server.
func freeAddress(t *testing.T) string {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(context.Background(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	return listener.Addr().String()
}

func selfSigned(t *testing.T) tls.Certificate {
	t.Helper()
	return selfSignedFor(t, []string{"kafka-1.example", "kafka.example"}, []net.IP{net.IPv4(127, 0, 0, 1)})
}

func selfSignedFor(t *testing.T, names []string, addresses []net.IP) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "kafka-1.example"},
		DNSNames: names, IPAddresses: addresses,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
}

// countingDialer counts connections and bytes.
type countingDialer struct {
	net.Dialer
	mu sync.Mutex
	// open is how many connections are open, most how many were open at the same time, opened how
	// many there have been. received is in bytes.
	open, most, opened int
	received           int64
}

func (d *countingDialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := d.Dialer.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.open++
	d.opened++
	d.most = max(d.most, d.open)
	return &countedConn{Conn: conn, dialer: d}, nil
}

type countedConn struct {
	net.Conn
	dialer *countingDialer
	closed sync.Once
}

func (c *countedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.dialer.mu.Lock()
	defer c.dialer.mu.Unlock()
	c.dialer.received += int64(n)
	return n, err
}

func (c *countedConn) Close() error {
	c.closed.Do(func() {
		c.dialer.mu.Lock()
		defer c.dialer.mu.Unlock()
		c.dialer.open--
	})
	return c.Conn.Close()
}

// hangingDialer behaves like a firewall that drops packets.
type hangingDialer struct{}

func (hangingDialer) DialContext(ctx context.Context, _, _ string) (net.Conn, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

var (
	anyName   = rapid.SampledFrom([]string{"", "orders", "payments", "1", "x\x00y", "ä"})
	anyCode   = rapid.SampledFrom([]int16{0, 0, 0, -1, 3, 29, 42, 136, 999, -32768})
	anyType   = rapid.SampledFrom([]sarama.ConfigResourceType{2, 4, 8, 16, 32, 0, -1, 127})
	anyText   = rapid.StringN(0, 20, 40)
	anyEntity = rapid.Custom(func(t *rapid.T) Entity {
		return Entity{Type: EntityType(anyType.Draw(t, "type")), Name: anyName.Draw(t, "name")}
	})
	anyConfig = rapid.Custom(func(t *rapid.T) *sarama.ConfigEntry {
		value := rapid.Ptr(anyText, true).Draw(t, "value")
		return &sarama.ConfigEntry{
			Name: anyName.Draw(t, "key"), Value: orZero(value), Documentation: value, Source: sarama.ConfigSource(rapid.Int8().Draw(t, "source")),
			Type: sarama.ConfigType(rapid.Int8().Draw(t, "config type")), Sensitive: rapid.Bool().Draw(t, "sensitive"),
			Default: rapid.Bool().Draw(t, "default"), ReadOnly: rapid.Bool().Draw(t, "read only"),
			Synonyms: slices.Repeat([]*sarama.ConfigSynonym{{}}, rapid.IntRange(0, 2).Draw(t, "synonyms")),
		}
	})
)

func createMany(ctx context.Context, t *testing.T, admin *kadm.Client, names []string) {
	t.Helper()
	for part := range slices.Chunk(names, 500) {
		if _, err := admin.CreateTopics(ctx, 1, 1, nil, part...); err != nil {
			t.Fatal(err)
		}
	}
}

// waitTopics waits until all topics exist.
func waitTopics(ctx context.Context, t *testing.T, c *Client, names []string) (found []TopicDescription) {
	t.Helper()
	err := poll.Until(ctx, 100*time.Millisecond, time.Second, func() (bool, error) {
		found = c.DescribeTopics(ctx, names)
		return !slices.ContainsFunc(found, func(d TopicDescription) bool { return d.Err != nil }), nil
	})
	if err != nil {
		t.Fatalf("topics %v: %v", found, err)
	}
	return found
}

// side calls f for each name, with this many calls at the same time.
func side(parallelism int, names []string, f func(name string)) {
	queue := make(chan string)
	var wg sync.WaitGroup
	for range parallelism {
		wg.Go(func() {
			for name := range queue {
				f(name)
			}
		})
	}
	for _, name := range names {
		queue <- name
	}
	close(queue)
	wg.Wait()
}
