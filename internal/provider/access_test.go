// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

// accessOf returns an ACL, a quota and a credential of a user, by resource type.
func accessOf(user string) map[string]values {
	return map[string]values{
		"kafka_acl": {
			"acl_principal":       "User:" + user,
			"acl_operation":       "Read",
			"acl_permission_type": "Allow",
			"resource_type":       "Topic",
			"resource_name":       "orders",
		},
		"kafka_quota":                 {"entity_type": "user", "entity_name": user, "config": values{"producer_byte_rate": 1000}},
		"kafka_user_scram_credential": {"username": user, "scram_mechanism": "SCRAM-SHA-256", "password": "secret"},
	}
}

// acceptAndDrop responds to the write of one object of a user with a success. No broker gets the write.
func acceptAndDrop(user string) func(testbed.Request) testbed.Verdict {
	return func(q testbed.Request) testbed.Verdict {
		if q.Body == nil {
			return testbed.Forward()
		}

		response := q.Body.ResponseKind()
		switch r := response.(type) {
		case *kmsg.CreateACLsResponse:
			r.Results = make([]kmsg.CreateACLsResponseResult, 1)
		case *kmsg.DeleteACLsResponse:
			r.Results = make([]kmsg.DeleteACLsResponseResult, 1)
		case *kmsg.AlterClientQuotasResponse:
			entity := []kmsg.AlterClientQuotasResponseEntryEntity{{Type: "user", Name: &user}}
			r.Entries = []kmsg.AlterClientQuotasResponseEntry{{Entity: entity}}
		case *kmsg.AlterUserSCRAMCredentialsResponse:
			r.Results = []kmsg.AlterUserSCRAMCredentialsResponseResult{{User: user}}
		default:
			return testbed.Forward()
		}
		return testbed.Answer(response)
	}
}

func TestAccessWriteThatNeverShowsIsAnError(t *testing.T) {
	t.Parallel()
	var all sync.WaitGroup // the cases only wait, so -parallel should not limit them
	for typeName := range accessOf("") {
		for _, action := range []acctest.Action{acctest.Create, acctest.Delete} {
			all.Go(func() {
				t.Run(typeName+" "+string(action), func(t *testing.T) { expectNeverShown(t, typeName, action) })
			})
		}
	}
	all.Wait()
}

func expectNeverShown(t *testing.T, typeName string, action acctest.Action) {
	t.Helper()
	h, user := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	r, config := h.Resource(typeName), accessOf(user)[typeName]
	if action == acctest.Delete {
		h.SetUp(r, config)
		defer h.Destroy(r)
		config = nil
	}
	plan := h.Plan(r, config)

	stop := h.Requests.Intercept(acceptAndDrop(user))
	defer stop()
	h.ApplyPlan(plan).One(t).Expect(t, user, "no broker shows")
	if r.Exists() != (action == acctest.Delete) {
		t.Errorf("The state has changed to %v", r.State())
	}
}

// denial returns the response of a broker that denies a read of ACLs, quotas or credentials, or nil for other requests.
func denial(request kmsg.Request) kmsg.Response {
	code, response := kerr.ClusterAuthorizationFailed.Code, request.ResponseKind()
	switch r := response.(type) {
	case *kmsg.DescribeACLsResponse:
		r.ErrorCode = code
	case *kmsg.DescribeClientQuotasResponse:
		r.ErrorCode = code
	case *kmsg.DescribeUserSCRAMCredentialsResponse:
		r.ErrorCode = code
	default:
		return nil
	}
	return response
}

// A write can take Terraform's own access before a broker shows it. Here no broker gets the write, so that the first
// read is certain to lack it.
func TestAccessWriteStandsIfItsConfirmationIsDenied(t *testing.T) {
	t.Parallel()
	for typeName := range accessOf("") {
		for _, action := range []acctest.Action{acctest.Create, acctest.Delete} {
			t.Run(typeName+" "+string(action), func(t *testing.T) { expectDeniedWriteStands(t, typeName, action) })
		}
	}
}

func expectDeniedWriteStands(t *testing.T, typeName string, action acctest.Action) {
	t.Helper()
	h, user := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	r, config := h.Resource(typeName), accessOf(user)[typeName]
	defer func() {
		h.Provider["accept_risks"] = []string{"overwrite:credential/" + user} // Kafka has not got the deletion
		h.Destroy(h.Create(typeName, accessOf(user)[typeName]))
	}()
	if action == acctest.Delete {
		h.SetUp(r, config)
		config = nil
	}
	plan := h.Plan(r, config)

	var isWritten atomic.Bool
	var reads atomic.Int32
	earlyReads := int32(len(h.Cluster.BootstrapServers()))
	stop := h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		switch kmsg.Key(q.Key) {
		case kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials:
			isWritten.Store(true)
		default:
			if q.Body == nil || !isWritten.Load() {
				break
			}
			if denied := denial(q.Body); denied != nil && reads.Add(1) > earlyReads {
				return testbed.Answer(denied)
			}
		}
		return acceptAndDrop(user)(q)
	})
	defer stop()

	h.ApplyPlan(plan).None(t)
	if r.Exists() != (action == acctest.Create) || reads.Load() == 0 {
		t.Errorf("After %d reads, the state is %v", reads.Load(), r.State())
	}
}

// Brokers can lose a credential that the controller has accepted.
func TestCredentialThatNeverShowsIsWrittenAgain(t *testing.T) {
	t.Parallel()
	const typeName = "kafka_user_scram_credential"
	h, user := acctest.NewHarness(t, testbed.Shared(t)), testbed.UniqueName(t)
	r, config := h.Resource(typeName), accessOf(user)[typeName]
	plan := h.Plan(r, config)

	var isDropped atomic.Bool
	stop := h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == int16(kmsg.AlterUserSCRAMCredentials) && !isDropped.Swap(true) {
			return acceptAndDrop(user)(q)
		}
		return testbed.Forward()
	})
	defer stop()

	h.ApplyPlan(plan).NoErrors(t)
	h.Empty(r, config)
	h.Destroy(r)
}

// A cluster that describes objects may still lack the requests that write them.
func TestAccessWriteWithoutItsRequestFailsInThePlan(t *testing.T) {
	for typeName, config := range accessOf(testbed.UniqueName(t)) {
		t.Run(typeName, func(t *testing.T) {
			h := acctest.NewHarness(t, testbed.Shared(t))
			r := h.Create(typeName, config)
			defer h.Destroy(r)

			stop := h.Requests.Intercept(func(testbed.Request) testbed.Verdict { return testbed.EditAnswer(withoutAccessWrites) })
			defer stop()
			h.Empty(r, config)

			other := accessOf(testbed.UniqueName(t))[typeName]
			h.Plan(h.Resource(typeName), other).Diagnostics.One(t).Expect(t, "Cannot write", "own tool")
			h.Plan(r, other).Diagnostics.One(t).Expect(t, "Cannot write", "own tool")
			h.Plan(r, nil).Diagnostics.One(t).Expect(t, "Cannot remove", "own tool")
		})
	}
}

func withoutAccessWrites(response kmsg.Response) {
	writes := []kmsg.Key{kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials}
	if versions, ok := response.(*kmsg.ApiVersionsResponse); ok {
		versions.ApiKeys = slices.DeleteFunc(versions.ApiKeys, func(api kmsg.ApiVersionsResponseApiKey) bool {
			return slices.Contains(writes, kmsg.Key(api.ApiKey))
		})
	}
}

func TestAccessMessagesEscapeNames(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	access := accessOf(testbed.UniqueName(t) + "${x}\x1b\n")
	credential, quota := access["kafka_user_scram_credential"], access["kafka_quota"]
	defer h.Destroy(h.Create("kafka_user_scram_credential", credential))
	defer h.Destroy(h.Create("kafka_quota", quota))

	h.Plan(h.Resource("kafka_user_scram_credential"), credential).Diagnostics.One(t).
		Expect(t, `$${x}\u001b\n|SCRAM-SHA-256"`)
	h.Plan(h.Resource("kafka_quota"), quota.With("config", values{"consumer_byte_rate": 1000})).Diagnostics.One(t).
		Expect(t, `${x}\x1b\n"`)
	h.Plan(h.Resource("kafka_quota"), quota.With("config", values{"rate\x1b": int64(1<<53 + 1)})).Diagnostics.One(t).
		Expect(t, `rate\x1b`)
}
