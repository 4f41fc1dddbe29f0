// SPDX-License-Identifier: MPL-2.0

package acctest

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/poll"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// Harness is the usual set-up of a test: a cluster of real brokers, a Terraform whose provider
// connects to it, and a recorder of all requests between them. A test reads as a list of steps:
//
//	h := acctest.NewHarness(t, testbed.Shared(t))
//	r := h.Create("kafka_topic_config", config)                          // terraform apply
//	h.ChangeConfigs(acctest.Topic("orders"), acctest.Change{"flush.ms": "9000"}) // outside Terraform
//	h.Apply(r, config)
//	h.ExpectWrite(acctest.Topic("orders"), acctest.Change{"flush.ms": nil})
//	h.ExpectConfigs(acctest.Topic("orders"), map[string]string{"retention.ms": "1"})
type Harness struct {
	*Terraform
	Cluster *testbed.Cluster
	// Requests are the provider's requests since the last Reset.
	Requests *testbed.Recorder
	// Client is a client of the test. Its requests are not recorded.
	Client *kgo.Client
	// CompleteSets is set for brokers without IncrementalAlterConfigs (before Kafka 2.3). A change
	// of configs then sends all configs of the entity.
	CompleteSets bool
}

// NewHarness returns a harness for the cluster. The provider has only bootstrap_servers set.
func NewHarness(t testing.TB, cluster *testbed.Cluster) *Harness {
	t.Helper()
	recorder := testbed.Record(t, cluster)
	return &Harness{
		Terraform: New(t, Values{"bootstrap_servers": recorder.BootstrapServers()}),
		Cluster:   cluster, Requests: recorder, Client: cluster.Client(t),
	}
}

// For returns the harness for a subtest.
func (h *Harness) For(t testing.TB) *Harness {
	other := *h
	other.Terraform = h.Terraform.For(t)
	return &other
}

// Create applies a configuration to a new resource, as [Harness.SetUp] does.
func (h *Harness) Create(typeName string, config Values) *Resource {
	h.t.Helper()
	r := h.Resource(typeName)
	h.SetUp(r, config)
	return r
}

// SetUp applies a configuration that the test starts from, and forgets the requests. Brokers do not
// validate the plan, which saves time.
func (h *Harness) SetUp(r *Resource, config Values) {
	h.t.Helper()
	unchecked := h.Terraform.For(h.t)
	unchecked.Provider["plan_validation"] = "off"
	unchecked.Apply(r, config)
	h.Requests.Reset()
}

// ExpectNoWrites fails the test if the provider has sent a write or a validation.
func (h *Harness) ExpectNoWrites() {
	h.t.Helper()
	if n := len(h.Requests.Writes()) + len(h.Requests.Validations()); n > 0 {
		h.t.Fatalf("%d writes and validations, want none:\n%s", n, h.Requests)
	}
}

// WaitFor calls check until it returns nil, and fails the test after a minute.
func (h *Harness) WaitFor(what string, check func(context.Context) error) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), time.Minute)
	defer cancel()
	var last error
	err := poll.Until(ctx, 10*time.Millisecond, 100*time.Millisecond, func() (bool, error) {
		last = check(ctx)
		return last == nil, nil
	})
	if err != nil {
		h.t.Fatalf("Waiting for %s: %v: %v", what, err, last)
	}
}

// UnregisterBroker removes a stopped broker from the cluster, and returns when the other brokers
// show it.
func (h *Harness) UnregisterBroker(id int32) {
	h.t.Helper()
	request := kmsg.NewPtrUnregisterBrokerRequest()
	request.BrokerID = id
	response, err := request.RequestWith(h.t.Context(), h.Client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		h.t.Fatalf("Unregister broker %d: %v", id, err)
	}
	for _, broker := range h.Cluster.RunningBrokers() {
		h.WaitFor(fmt.Sprintf("broker %d to show that broker %d is gone", broker.ID, id), func(ctx context.Context) error {
			describe := kmsg.NewPtrDescribeClusterRequest()
			describe.IncludeFencedBrokers = true
			response, err := describe.RequestWith(ctx, h.Client.Broker(broker.ID))
			if err != nil {
				return err
			}
			for _, b := range response.Brokers {
				if b.NodeID == id {
					return errors.New("it is registered")
				}
			}
			return nil
		})
	}
}

// Expect fails the test unless the plan has the action, no errors, and this value for an attribute.
func (p *Plan) Expect(t testing.TB, action Action, attribute string, want any) {
	t.Helper()
	p.Diagnostics.NoErrors(t)
	if got := p.After[attribute]; p.Action != action || !reflect.DeepEqual(got, readBack(want)) {
		t.Fatalf("The plan is a %s with %s = %v, want a %s with %v", p.Action, attribute, got, action, want)
	}
}

// ExpectState fails the test unless the state has this value for an attribute.
func (r *Resource) ExpectState(t testing.TB, attribute string, want any) {
	t.Helper()
	if got := r.State()[attribute]; !reflect.DeepEqual(got, readBack(want)) {
		t.Fatalf("The state has %s = %v, want %v", attribute, got, want)
	}
}

// readBack returns a value of a configuration as a plan or a state returns it.
func readBack(value any) any {
	switch v := value.(type) {
	case map[string]string:
		return anyMap(v)
	case Values:
		return map[string]any(v)
	case []string:
		return anySlice(v)
	case int:
		return int64(v)
	default:
		return value
	}
}

// Contains reports whether the summary or the detail contains the text.
func (d Diagnostic) Contains(text string) bool {
	return strings.Contains(d.Summary+"\n"+d.Detail, text)
}

// Expect fails the test unless the diagnostic contains all of the texts.
func (d Diagnostic) Expect(t testing.TB, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !d.Contains(text) {
			t.Errorf("The message does not contain %q: %s", text, d)
		}
	}
}

// Expect fails the test unless the diagnostics contain all of the texts.
func (d Diagnostics) Expect(t testing.TB, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(d.String(), text) {
			t.Errorf("The messages do not contain %q:\n%s", text, d)
		}
	}
}

// Warning returns the warning whose summary begins with the text, and fails the test if there is
// none.
func (d Diagnostics) Warning(t testing.TB, summary string) Diagnostic {
	t.Helper()
	for _, warning := range d.Warnings() {
		if strings.HasPrefix(warning.Summary, summary) {
			return warning
		}
	}
	t.Fatalf("No warning %q:\n%s", summary, d)
	return Diagnostic{}
}

// deref returns the text, or "" for nil.
func deref(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// describeError adds the broker's message to an error.
func describeError(err error, message *string) error {
	if err != nil && deref(message) != "" {
		return fmt.Errorf("%w: %s", err, *message)
	}
	return err
}
