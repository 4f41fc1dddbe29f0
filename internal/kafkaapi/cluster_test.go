// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestConnectErrorsSayWhatWasFound(t *testing.T) {
	certificate := selfSigned(t)
	oneWay := &tls.Config{Certificates: []tls.Certificate{certificate}}
	mutual := &tls.Config{Certificates: []tls.Certificate{certificate}, ClientAuth: tls.RequireAnyClientCert}
	tlsWords := "the listener requires TLS (certificate of CN=kafka-1.example for kafka-1.example, kafka.example, 127.0.0.1), but TLS is off"
	tests := map[string]struct {
		address func(*testing.T) string
		want    string
	}{
		"name not resolvable": {func(*testing.T) string { return "kafka.invalid:9092" }, `no such host "kafka.invalid"`},
		"refused":             {freeAddress, "connection refused"},
		"no port":             {func(*testing.T) string { return "localhost" }, "address localhost: missing port in address"},
		"silent": {func(t *testing.T) string { return serve(t, nil, readAll) },
			"no answer to ApiVersions within 1s"},
		"TLS":        {func(t *testing.T) string { return serve(t, oneWay, readAll) }, tlsWords},
		"mutual TLS": {func(t *testing.T) string { return serve(t, mutual, readAll) }, tlsWords},
		"HTTP": {func(t *testing.T) string {
			return serve(t, nil, func(c net.Conn) {
				_, _ = c.Read(make([]byte, 1))
				_, _ = io.WriteString(c, "HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n")
				readAll(c)
			})
		}, "the server at this address is not a Kafka broker"},
		"closes": {func(t *testing.T) string { return serve(t, nil, func(net.Conn) {}) },
			"the connection was closed before ApiVersions was answered"},
		"requires SASL": {func(t *testing.T) string {
			fake := newFake(t, kfake.NumBrokers(1), kfake.EnableSASL(), kfake.Superuser("PLAIN", "admin", "secret"))
			return fake.ListenAddrs()[0]
		}, "the listener requires SASL authentication (PLAIN, SCRAM-SHA-256, SCRAM-SHA-512), but SASL is off"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			address := tt.address(t)
			client := newTestClient(t, Options{BootstrapServers: []string{address}, RequestTimeout: timeoutFor(tt.want)})
			_, err := client.Cluster(testContext(t))
			var failed *ConnectError
			if !errors.As(err, &failed) || !errors.Is(err, ErrConnect) || len(failed.Found) != 1 {
				t.Fatalf("got %v", err)
			}
			if got := failed.Found[0]; got != address+": "+tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
			// A server that answered has other settings than the provider; else the address is
			// wrong or the network.
			answered := strings.Contains(tt.want, ", but ")
			remedy := "Correct bootstrap_servers."
			if name == "refused" || name == "no port" {
				remedy = "Check that the brokers are running and can be reached from here. If the address is wrong, correct bootstrap_servers."
			}
			if fix := Remedy(err); errors.Is(err, ErrSettings) != answered || !answered && fix != remedy {
				t.Errorf("the remedy is %q, a server answered: %t", fix, !answered)
			}
		})
	}
}

func TestDeadBootstrapServersArePassedOver(t *testing.T) {
	// The other servers are tried before the timeout of the first one.
	cluster := testbed.Shared(t)
	servers := append([]string{serve(t, nil, readAll), freeAddress(t), "kafka.invalid:9092"}, cluster.BootstrapServers()...)
	client := newTestClient(t, Options{BootstrapServers: servers})

	got, err := client.Cluster(testContext(t))

	if err != nil || got.ID != cluster.ClusterID() || len(got.Brokers) != 3 {
		t.Fatalf("got %+v, %v", got, err)
	}
	for i, b := range cluster.Brokers() {
		if want := (Broker{ID: int32(b.ID), Address: b.Address, Rack: b.Rack}); got.Brokers[i] != want {
			t.Errorf("broker is %+v, want %+v", got.Brokers[i], want)
		}
	}
}

// failingDialer returns an error for the first connections.
type failingDialer struct{ left atomic.Int32 }

func (d *failingDialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	if d.left.Add(-1) >= 0 {
		return nil, &net.DNSError{Err: "server misbehaving", Name: address, IsTemporary: true}
	}
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

// Many clusters have one bootstrap address, so there is no other one to try.
func TestAnAddressThatFailedIsTriedAgain(t *testing.T) {
	dialer := &failingDialer{}
	dialer.left.Store(2)
	client := newTestClient(t, Options{BootstrapServers: newFake(t).ListenAddrs()[:1], Dialer: dialer})
	if _, err := client.Cluster(testContext(t)); err != nil {
		t.Error(err)
	}
}

// Amazon MSK limits new connections and rejects the others with the error code of wrong credentials.
func TestRejectedConnectionsAreNoWrongCredentials(t *testing.T) {
	for _, message := range []string{"Too many connects", "Session too short"} {
		fake := newFake(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "admin", "canary-secret"))
		fake.ControlKey(int16(kmsg.SASLAuthenticate), func(request kmsg.Request) (kmsg.Response, error, bool) {
			response := request.ResponseKind()
			testbed.SetCode(response, 0, kerr.SaslAuthenticationFailed.Code, "[7d0ab893-9b16-4371-a8b2-1ae9b5ce73a5]: "+message)
			return response, nil, true
		})
		client := newTestClient(t, Options{BootstrapServers: fake.ListenAddrs(), SASL: password(MechanismPlain, "admin", "canary-secret")})
		if _, err := client.Cluster(testContext(t)); err != nil {
			t.Errorf("no other broker was tried: %v", err)
		}
	}
}

// A plug-in of the broker can put anything into its text.
func TestRejectedLoginHidesThePassword(t *testing.T) {
	fake := newFake(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "admin", "other"))
	fake.ControlKey(int16(kmsg.SASLAuthenticate), func(request kmsg.Request) (kmsg.Response, error, bool) {
		response := request.ResponseKind()
		testbed.SetCode(response, 0, kerr.SaslAuthenticationFailed.Code, "no entry for canary-a  b")
		return response, nil, true
	})

	client := newTestClient(t, Options{BootstrapServers: fake.ListenAddrs()[:1], SASL: password(MechanismPlain, "admin", "canary-a  b")})
	if _, err := client.Cluster(testContext(t)); !strings.Contains(errText(err), "no entry for (sensitive value)") {
		t.Error(err)
	}
}

// Since version 1.0, Kafka sends an error if it rejects credentials. A connection that is only closed says nothing
// about them.
func TestAClosedConnectionIsNoWrongPassword(t *testing.T) {
	fake := newFake(t, kfake.EnableSASL(), kfake.Superuser("PLAIN", "admin", "canary-secret"))
	var closed atomic.Int32
	fake.ControlKey(int16(kmsg.SASLAuthenticate), func(kmsg.Request) (kmsg.Response, error, bool) {
		closed.Add(1)
		return nil, io.EOF, true
	})
	client := newTestClient(t, Options{BootstrapServers: fake.ListenAddrs()[:1], SASL: password(MechanismPlain, "admin", "canary-secret")})
	if _, err := client.Cluster(testContext(t)); err != nil || closed.Load() != 1 {
		t.Errorf("%d connections were closed: %v", closed.Load(), err)
	}
}

// timeoutFor returns a second if the error is a timeout, and otherwise a time that suffices on a busy machine.
func timeoutFor(wanted string) time.Duration {
	if strings.Contains(wanted, "within 1s") {
		return time.Second
	}
	return 30 * time.Second
}

// A plan of a thousand topics waits for one timeout of a silent server, not for one in each ten
// topics.
func TestASlowFailureIsNotRepeatedAtOnce(t *testing.T) {
	var connections atomic.Int32
	address := serve(t, nil, func(c net.Conn) { connections.Add(1); readAll(c) })
	client := newTestClient(t, Options{BootstrapServers: []string{address}, RequestTimeout: time.Second})
	for range 5 {
		if _, err := client.Cluster(testContext(t)); !errors.Is(err, ErrConnect) {
			t.Errorf("got %v", err)
		}
	}
	if got := connections.Load(); got != 1 {
		t.Errorf("%d connections", got)
	}
}

func TestNoBootstrapServers(t *testing.T) {
	for _, servers := range [][]string{nil, {}, {""}, {":"}, {"::::"}, {"localhost:99999"}} {
		client := newTestClient(t, Options{BootstrapServers: servers})
		if _, err := client.Cluster(testContext(t)); !errors.Is(err, ErrConnect) {
			t.Errorf("%q: got %v", servers, err)
		}
	}
}

func TestAFailedFirstConnectionIsNotRemembered(t *testing.T) {
	cluster := testbed.Shared(t)
	recorder := testbed.Record(t, cluster)
	for _, b := range cluster.Brokers() {
		if err := recorder.Refuse(b.ID); err != nil {
			t.Fatal(err)
		}
	}
	client := newTestClient(t, Options{BootstrapServers: recorder.BootstrapServers()})
	_, err := client.Cluster(testContext(t))
	var failed *ConnectError
	if !errors.As(err, &failed) || len(failed.Found) != 3 {
		t.Fatalf("got %v", err)
	}
	if err := recorder.Heal(2); err != nil {
		t.Fatal(err)
	}
	if got, err := client.Cluster(testContext(t)); err != nil || got.ID != cluster.ClusterID() {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestOtherClusterIsAnError(t *testing.T) {
	cluster := testbed.Shared(t)
	client := newTestClient(t, Options{BootstrapServers: cluster.BootstrapServers(), ClusterID: "5L6g3nShT-eMCtK--X86sw"})
	for range 2 {
		err := client.AlterConfigs(testContext(t), []Alteration{{Entity: ClusterDefault(), Set: map[string]string{"a": "b"}}}, true)[0].Err
		want := fmt.Sprintf(`belong to cluster %q, not to cluster "5L6g3nShT-eMCtK--X86sw"`, cluster.ClusterID())
		if !errors.Is(err, ErrWrongCluster) || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("got %v", err)
		}
	}
	right := newTestClient(t, Options{BootstrapServers: cluster.BootstrapServers(), ClusterID: cluster.ClusterID()})
	if _, err := right.Cluster(testContext(t)); err != nil {
		t.Error(err)
	}
}

func TestAdvertisedAddressOutOfReach(t *testing.T) {
	fake := newFake(t, kfake.NumBrokers(2))
	dead := freeAddress(t)
	_, port, _ := net.SplitHostPort(dead)
	fake.ControlKey(int16(kmsg.DescribeCluster), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		response := request.ResponseKind().(*kmsg.DescribeClusterResponse)
		for id := range int32(2) {
			b := kmsg.NewDescribeClusterResponseBroker()
			b.NodeID, b.Host, b.Port = id, "127.0.0.1", int32(mustInt(t, port))
			response.Brokers = append(response.Brokers, b)
		}
		return response, nil, true
	})
	bootstrap := fake.ListenAddrs()[0]
	client := newTestClient(t, Options{BootstrapServers: []string{bootstrap}, RequestTimeout: 5 * time.Second})

	found := client.DescribeConfigs(testContext(t), []Entity{Topic("orders"), BrokerEntity(1)}, DescribeConfigsOptions{})

	words := dead + ": connection refused (the broker advertises this address; the cluster was found through " + bootstrap + ")"
	var failed *ConnectError
	if !errors.As(found[0].Err, &failed) || len(failed.Found) != 2 || failed.Found[0] != "broker 0 at "+words {
		t.Errorf("got %v", found[0].Err)
	}
	var unavailable *BrokerError
	if !errors.As(found[1].Err, &unavailable) || !strings.Contains(unavailable.Error(), "the cluster was found through "+bootstrap) {
		t.Errorf("got %v", found[1].Err)
	}
}

// An address that cannot be reached is not reported as a broker that does not respond to a request.
func TestConnectionTimedOut(t *testing.T) {
	client := newTestClient(t, Options{BootstrapServers: []string{"kafka:9092"}, RequestTimeout: 50 * time.Millisecond, Dialer: hangingDialer{}})
	_, err := client.Cluster(testContext(t))
	if want := "cannot connect to Kafka: connection timed out: kafka:9092: connection timed out after 50ms"; err == nil || err.Error() != want {
		t.Errorf("got  %v\nwant %s", err, want)
	}
}

func TestBrokersWithoutDescribeCluster(t *testing.T) {
	client, fake := fakeClient(t, kfake.MaxVersions(kversion.V2_2_0()), kfake.SeedTopics(1, "orders"))
	fake.ControlKey(int16(kmsg.Metadata), func(request kmsg.Request) (kmsg.Response, error, bool) {
		fake.KeepControl()
		metadata := request.(*kmsg.MetadataRequest)
		if metadata.AllowAutoTopicCreation || metadata.Topics == nil || len(metadata.Topics) > 0 {
			t.Errorf("Metadata of the topics %v, auto creation %t", metadata.Topics, metadata.AllowAutoTopicCreation)
		}
		return nil, nil, false
	})
	got, err := client.Cluster(testContext(t))
	if err != nil || len(got.Brokers) != 3 || got.ID == "" || got.Brokers[0].Rack != "krack" {
		t.Fatalf("got %+v, %v", got, err)
	}
}
