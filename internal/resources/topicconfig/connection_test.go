// SPDX-License-Identifier: MPL-2.0

package topicconfig_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// silent returns an address that accepts connections and never responds.
func silent(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener.Addr().String() // the system accepts connections, but nothing reads from them
}

// speaksTLS returns the address of a server that requires TLS.
func speaksTLS(t *testing.T) string {
	t.Helper()
	server := httptest.NewUnstartedServer(nil)
	server.TLS = &tls.Config{MinVersion: tls.VersionTLS12}
	server.Config.ErrorLog = quietLog()
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// greets returns the address of a server that sends a text first, as SSH does.
func greets(t *testing.T, text string) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			t.Cleanup(func() { _ = conn.Close() })
			_, _ = conn.Write([]byte(text))
		}
	}()
	return listener.Addr().String()
}

// The error names the wrong address and the cause.
func TestConnectionErrorNamesTheWrongAddress(t *testing.T) {
	t.Parallel()
	hung, secure, foreign := silent(t), speaksTLS(t), greets(t, "SSH-2.0-OpenSSH_9.9 ready\r\n")
	for name, c := range map[string]struct {
		servers []string
		details []string
	}{
		"connection refused": {[]string{"127.0.0.1:1"}, []string{"127.0.0.1:1: connection refused"}},
		"no such name":       {[]string{"no-such-host.invalid:9092"}, []string{`no-such-host.invalid:9092: no such host "no-such-host.invalid"`}},
		"hangs":              {[]string{hung}, []string{hung + ": no answer to ApiVersions within 5s"}},
		"TLS":                {[]string{secure}, []string{secure + ": the listener requires TLS (certificate of O=Acme Co for example.com", "but TLS is off"}},
		"not a broker":       {[]string{foreign}, []string{foreign + ": the server at this address is not a Kafka broker"}},
		"each of three":      {[]string{"127.0.0.1:1", hung, secure}, []string{"127.0.0.1:1: connection refused; " + hung + ": no answer", "; " + secure + ": the listener requires TLS"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			timeout := "30s"
			if slices.Contains(c.servers, hung) {
				timeout = "5s"
			}
			tf := acctest.New(t, values{"bootstrap_servers": c.servers, "request_timeout": timeout})
			got := tf.Plan(tf.Resource(typeName), declare("orders", configs{})).Diagnostics.One(t)
			wayOut := " Correct bootstrap_servers."
			if name == "connection refused" {
				wayOut = " can be reached from here. If the address is wrong, correct bootstrap_servers."
			}
			if name == "TLS" || name == "each of three" {
				wayOut = " Set tls = {}, or KAFKA_ENABLE_TLS=true for the environment variables of Mongey/kafka."
			}
			if !strings.HasPrefix(got.Summary, "Cannot connect to Kafka: ") || !strings.HasSuffix(got.Detail, wayOut) {
				t.Errorf("%s", got)
			}
			for _, text := range c.details {
				if !strings.Contains(got.Detail, text) {
					t.Errorf("%q is not in %s", text, got)
				}
			}
		})
	}
}

// The provider skips bootstrap servers that it cannot reach. It connects again after a failure.
func TestUnreachableBootstrapServersAreSkipped(t *testing.T) {
	b := newBench(t, nil)
	servers := []string{"127.0.0.1:1", "no-such-host.invalid:9092", silent(t), b.cluster.BootstrapServers()[0]}
	tf := acctest.New(t, values{"bootstrap_servers": servers, "request_timeout": "3s"})
	config := b.declare(configs{"segment.ms": "3600000"})
	tf.Apply(b.resource, config).None(t)
	tf.Empty(b.resource, config)

	for _, broker := range b.cluster.Brokers() {
		if err := b.rec.Refuse(broker.ID); err != nil {
			t.Fatal(err)
		}
	}
	w := b.tf.Walk()
	w.Plan(b.resource, config.With("config", configs{})).Diagnostics.One(t)
	for _, broker := range b.cluster.Brokers() {
		if err := b.rec.Heal(broker.ID); err != nil {
			t.Fatal(err)
		}
	}
	w.Refresh(b.resource).None(t)
}

// If cluster_id does not match, the provider rejects the cluster before it reads or writes
// anything. The error of every operation names both ids.
func TestWrongClusterIsRejectedBeforeAnyReadOrWrite(t *testing.T) {
	b := newBench(t, nil)
	config := b.declare(configs{"segment.ms": "3600000"})
	b.tf.Provider["cluster_id"] = b.cluster.ClusterID()
	b.tf.Apply(b.resource, config).None(t)
	right := *b.tf
	create, update, destroy := b.tf.Plan(b.tf.Resource(typeName), config), b.tf.Plan(b.resource, b.declare(configs{"segment.ms": "7200000"})), b.tf.Plan(b.resource, nil)
	wrong := acctest.New(t, values{"bootstrap_servers": b.rec.BootstrapServers(), "cluster_id": "5L6g3nShT-eMCtK--X86sw"})
	b.rec.Reset()
	for name, diags := range map[string]acctest.Diagnostics{
		"plan of a create":  wrong.ApplyWalk().Plan(wrong.Resource(typeName), config).Diagnostics,
		"plan of an update": wrong.ApplyWalk().Plan(b.resource.Copy(), b.declare(configs{})).Diagnostics,
		"plan of a destroy": wrong.ApplyWalk().Plan(b.resource.Copy(), nil).Diagnostics,
		"refresh":           wrong.ApplyWalk().Refresh(b.resource.Copy()),
		"import":            wrong.ApplyWalk().Import(wrong.Resource(typeName), b.topic),
		"create":            wrong.ApplyPlan(create),
		"update":            wrong.ApplyPlan(update),
		"destroy":           wrong.ApplyPlan(destroy),
	} {
		got := diags.One(t)
		want := fmt.Sprintf("the bootstrap servers belong to cluster %q, not to cluster %q. Nothing was read or written. "+
			"Correct bootstrap_servers or cluster_id of the provider.", b.cluster.ClusterID(), "5L6g3nShT-eMCtK--X86sw")
		if !strings.HasPrefix(got.Detail, want) {
			t.Errorf("%s: %s\nwant %s", name, got, want)
		}
	}
	for _, q := range b.rec.Requests() {
		if q.Key != int16(kmsg.ApiVersions) && q.Key != int16(kmsg.DescribeCluster) {
			t.Errorf("The wrong cluster got a request: %s", q)
		}
	}
	b.has(configs{"segment.ms": "3600000"})
	right.Empty(b.resource, config)
}

// With one of three brokers down, plan and apply of a topic's configs succeed.
func TestPlanAndApplySucceedWithOneBrokerDown(t *testing.T) {
	for _, way := range []string{"refuses", "hangs"} {
		for id := 1; id <= 3; id++ {
			t.Run(fmt.Sprintf("broker %d %s", id, way), func(t *testing.T) {
				b := newBench(t, nil)
				b.tf.Provider["request_timeout"] = "2s"
				b.tf.Apply(b.resource, b.declare(configs{"segment.ms": "3600000"}))
				var err error
				if way == "hangs" {
					err = b.rec.Hang(id)
				} else {
					err = b.rec.Refuse(id)
				}
				if err != nil {
					t.Fatal(err)
				}
				next := b.declare(configs{"segment.ms": "7200000"})
				said := b.tf.Apply(b.resource, next)
				for _, d := range said {
					// The other brokers still list it as live, so a warning says that it did not
					// confirm the write.
					if !strings.Contains(d.Summary, fmt.Sprintf("Broker %d did not confirm", id)) {
						t.Errorf("%s", d)
					}
				}
				// The apply could not wait for the broker that it does not reach.
				b.cluster.EachBroker(t, "the change", func(ctx context.Context, broker *kgo.Broker) error {
					if got, err := ownAt(ctx, broker, b.topic); err != nil || got["segment.ms"] != "7200000" {
						return fmt.Errorf("it shows %v (%w)", got, err)
					}
					return nil
				})
				b.has(configs{"segment.ms": "7200000"})
				b.tf.Empty(b.resource, next)
			})
		}
	}
}

// A broker that never responds costs one request_timeout. If no other broker can respond, the error
// names the broker and the request.
func TestHangingBrokersFailAfterRequestTimeout(t *testing.T) {
	b := newBench(t, nil)
	b.tf.Provider["request_timeout"] = "1s"
	config := b.declare(configs{"segment.ms": "3600000"})
	b.tf.Apply(b.resource, config)
	p := b.tf.Plan(b.resource, b.declare(configs{"segment.ms": "7200000"}))
	for _, key := range []kmsg.Key{kmsg.DescribeConfigs, kmsg.IncrementalAlterConfigs} {
		stop := b.rec.Intercept(func(q testbed.Request) testbed.Verdict {
			if q.Key == int16(key) {
				return testbed.NoAnswer()
			}
			return testbed.Forward()
		})
		begin := time.Now()
		var got acctest.Diagnostic
		if key == kmsg.DescribeConfigs {
			got = b.tf.Plan(b.resource, config).Diagnostics.One(t)
		} else {
			got = b.tf.ApplyPlan(p).One(t)
		}
		// This does not measure the time. It only proves that request_timeout applies, and not the
		// minutes of a timeouts block.
		if took := time.Since(begin); took > time.Minute {
			t.Errorf("It took %s", took)
		}
		if !strings.Contains(got.Detail, "did not answer "+key.Name()+" within 1s") || !strings.Contains(got.Detail, "broker ") {
			t.Errorf("%s", got)
		}
		stop()
	}
	b.has(configs{"segment.ms": "3600000"})
	b.tf.Empty(b.resource, config)
}
