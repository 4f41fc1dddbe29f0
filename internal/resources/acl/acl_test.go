// SPDX-License-Identifier: MPL-2.0

package acl_test

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const kafkaACL = "kafka_acl"

type values = acctest.Values

// allow is a configuration for a user of the test's own, so that tests do not see each other's ACLs.
func allow(t testing.TB, changes values) values {
	config := values{
		"acl_principal": "User:" + t.Name(), "acl_operation": "Read", "acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": "orders",
	}
	maps.Copy(config, changes)
	return config
}

// stored returns the ACLs of the test's user on every broker, in the notation of the import id
// without the user. It fails the test if the brokers differ.
func stored(t testing.TB, h *acctest.Harness) []string {
	t.Helper()
	all, err := agreed(t, h)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// agreed is stored for a change that may not have reached all brokers. It returns an error until then.
func agreed(t testing.TB, h *acctest.Harness) ([]string, error) {
	t.Helper()
	var all []string
	for i, b := range h.Cluster.Brokers() {
		request := kmsg.NewPtrDescribeACLsRequest()
		principal := "User:" + t.Name()
		request.ResourceType, request.ResourcePatternType, request.Operation, request.PermissionType = 1, 1, 1, 1
		request.Principal = &principal
		response, err := request.RequestWith(t.Context(), h.Client.Broker(b.ID))
		if err != nil {
			t.Fatal(err)
		}
		var here []string
		for _, r := range response.Resources {
			for _, a := range r.ACLs {
				here = append(here, fmt.Sprintf("%s %s %s %s %s %s", a.PermissionType, a.Operation, r.ResourceType, r.ResourceName, r.ResourcePatternType, a.Host))
			}
		}
		slices.Sort(here)
		if i > 0 && !slices.Equal(here, all) {
			return nil, fmt.Errorf("broker %d lists %q, others %q", b.ID, here, all)
		}
		all = here
	}
	return all, nil
}

func expect(t testing.TB, h *acctest.Harness, want ...string) {
	t.Helper()
	if got := stored(t, h); !slices.Equal(got, want) {
		t.Fatalf("The cluster has %q, want %q", got, want)
	}
}

func TestLifeCycle(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	r := h.Resource(kafkaACL)
	h.Apply(r, allow(t, nil))
	expect(t, h, "ALLOW READ TOPIC orders LITERAL *")
	r.ExpectState(t, "id", "User:"+t.Name()+"|*|Read|Allow|Topic|orders|Literal")
	h.Empty(r, allow(t, nil))

	changed := allow(t, values{"acl_operation": "Write", "acl_host": "10.0.0.1", "resource_name": "orders-", "resource_pattern_type_filter": "Prefixed"})
	if p := h.Plan(r, changed); p.Action != acctest.Update {
		t.Fatalf("A change is planned as %s, want an update", p.Action)
	}
	h.Requests.Reset()
	h.Apply(r, changed)
	if writes := h.Requests.Writes(); len(writes) != 2 || writes[0].Key != int16(kmsg.CreateACLs) || writes[1].Key != int16(kmsg.DeleteACLs) {
		t.Errorf("An update does not create the new ACL before it deletes the old one:\n%s", h.Requests)
	}
	expect(t, h, "ALLOW WRITE TOPIC orders- PREFIXED 10.0.0.1")
	h.Empty(r, changed)

	imported := h.Resource(kafkaACL)
	h.Walk().Import(imported, r.State()["id"].(string)).NoErrors(t)
	h.Empty(imported, changed)

	h.Destroy(r)
	expect(t, h)
	if p := h.Plan(imported, changed); p.Action != acctest.Create {
		t.Fatalf("A deleted ACL is planned as %s, want a create", p.Action)
	}
}

func TestEachResourceTypeIsCreatedReadAndDeleted(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	for _, c := range []struct{ resourceType, name, operation string }{
		{"Topic", "orders-", "All"}, {"Group", "orders", "Read"}, {"Cluster", "kafka-cluster", "AlterConfigs"}, {"TransactionalID", "orders", "TwoPhaseCommit"},
		{"DelegationToken", "orders", "Describe"}, {"User", "User:other", "CreateTokens"},
	} {
		for _, permission := range []string{"Allow", "Deny"} {
			t.Run(c.resourceType+permission, func(t *testing.T) {
				if c.operation == "TwoPhaseCommit" {
					testbed.Needs(t, testbed.TwoPhaseCommit)
				}
				h := h.For(t)
				config := allow(t, values{"resource_type": c.resourceType, "resource_name": c.name, "acl_operation": c.operation, "acl_permission_type": permission})
				if permission == "Deny" && c.resourceType != "Cluster" {
					config["resource_pattern_type_filter"] = "Prefixed"
				}
				r, imported := h.Resource(kafkaACL), h.Resource(kafkaACL)
				h.Apply(r, config)
				h.Empty(r, config)
				h.Walk().Import(imported, r.State()["id"].(string)).None(t)
				h.Empty(imported, config)
				if n := len(stored(t, h)); n != 1 {
					t.Fatalf("%d ACLs, want 1", n)
				}
				h.Destroy(r)
				expect(t, h)
			})
		}
	}
}

func TestEveryDeclaredACLExistsAfterAnApply(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	h.Shift(kafkaACL, func(i int, _ bool) values { return allow(t, values{"resource_name": fmt.Sprint("topic-", i)}) }, func(i int, exists bool) {
		if got := slices.Contains(stored(t, h), fmt.Sprintf("ALLOW READ TOPIC topic-%d LITERAL *", i)); got != exists {
			t.Errorf("The ACL of topic-%d exists: %v, want %v", i, got, exists)
		}
	})
}

// Without a moved block, Terraform destroys one resource and creates another, in any order.
func TestRenamedResourceKeepsItsACL(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := allow(t, nil)
	former, renamed := h.Create(kafkaACL, config), h.Resource(kafkaACL)
	h.Requests.Reset()
	h.ApplyTogether([]*acctest.Resource{former, renamed}, []values{nil, config}, []int{1, 0}, []int{0, 1})
	for _, request := range h.Requests.Writes() {
		if request.Key == int16(kmsg.DeleteACLs) {
			t.Errorf("The ACL was deleted:\n%s", h.Requests)
		}
	}
	h.Empty(renamed, config)

	walk := h.Walk()
	walk.Refresh(renamed).None(t)
	walk.Plan(renamed, nil).Diagnostics.None(t)
	walk.Plan(former, config).Diagnostics.OneWarning(t).Expect(t, "for a short time", "moved block")
	h.Destroy(renamed)
}

// After an apply with -target, or one that failed halfway, two resources have one ACL in state. The
// next apply changes one of them, and the other one still declares the ACL.
func TestACLThatIsTwiceInStateIsKept(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	topic := func(i int) values { return allow(t, values{"resource_name": fmt.Sprint("topic-", i)}) }
	for _, planOrder := range [][]int{{0, 1}, {1, 0}} {
		for _, applyOrder := range [][]int{{0, 1}, {1, 0}} {
			all := []*acctest.Resource{h.Resource(kafkaACL), h.Resource(kafkaACL)}
			h.Apply(all[0], topic(0))
			h.Apply(all[1], topic(1))
			h.Apply(all[0], topic(1))
			expect(t, h, "ALLOW READ TOPIC topic-1 LITERAL *")
			h.ExpectTwiceInState(all, []values{topic(1), topic(2)})
			all[1] = h.Resource(kafkaACL) // terraform state rm

			h.ApplyTogether(all, []values{topic(1), topic(2)}, planOrder, applyOrder)
			expect(t, h, "ALLOW READ TOPIC topic-1 LITERAL *", "ALLOW READ TOPIC topic-2 LITERAL *")
			again := h.Walk()
			for i, r := range all {
				again.Refresh(r).None(t)
				if p := again.Plan(r, topic(i+1)); p.Action != acctest.NoOp {
					t.Errorf("Resource %d, planned in the order %v and applied in the order %v, has another %s", i, planOrder, applyOrder, p.Action)
				}
			}
			for _, r := range all {
				h.Destroy(r)
			}
			expect(t, h)
		}
	}
}

// Each of the seven fields makes another ACL. One that was deleted outside Terraform does not disturb the others.
func TestACLsThatDifferInOneFieldAreSeparate(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	name := "User:CN=" + t.Name() + ",OU=a, O=b|c" // a certificate, which Kafka compares exactly
	var configs []values
	for _, change := range []values{
		nil, {"acl_principal": name}, {"acl_host": "10.0.0.0/8"}, {"acl_operation": "Write"}, {"acl_permission_type": "Deny"},
		{"resource_type": "Group"}, {"resource_name": "*"}, {"resource_pattern_type_filter": "Prefixed"},
	} {
		configs = append(configs, allow(t, change))
	}
	var all []*acctest.Resource
	for _, config := range configs {
		all = append(all, h.Create(kafkaACL, config))
	}
	gone := kadm.NewACLs().Allow("User:" + t.Name()).AllowHosts("10.0.0.0/8").Topics("orders").Operations(kadm.OpRead)
	if deleted, err := kadm.NewClient(h.Client).DeleteACLs(t.Context(), gone); err != nil || len(deleted) != 1 || len(deleted[0].Deleted) != 1 {
		t.Fatalf("%v: %v", deleted, err)
	}
	h.WaitFor("the deletion", func(context.Context) error {
		left, err := agreed(t, h)
		if err == nil && len(left) != len(configs)-2 { // without the ACL of the other principal
			return fmt.Errorf("%d ACLs", len(left))
		}
		return err
	})
	w := h.Walk()
	for i, r := range all {
		w.Refresh(r).None(t)
		want := acctest.NoOp
		if configs[i]["acl_host"] != nil {
			want = acctest.Create
		}
		if p := w.Plan(r, configs[i]); p.Action != want {
			t.Errorf("%v is planned as %s, want %s", configs[i], p.Action, want)
		}
	}
	for _, r := range all {
		h.Destroy(r)
	}
}

func TestNeighboursSurviveADestroy(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	r := h.Resource(kafkaACL)
	h.Apply(r, allow(t, nil))
	neighbours := kadm.NewACLs().Allow("User:"+t.Name()).AllowHosts("*", "10.0.0.1").Topics("orders").Operations(kadm.OpWrite, kadm.OpDescribe)
	if err := neighbours.ValidateCreate(); err != nil {
		t.Fatal(err)
	}
	created, err := kadm.NewClient(h.Client).CreateACLs(t.Context(), neighbours)
	if err != nil || len(created) != 4 {
		t.Fatalf("%v: %v", created, err)
	}
	h.Destroy(r)
	h.WaitFor("only the neighbours", func(context.Context) error {
		left, err := agreed(t, h)
		if err == nil && (len(left) != 4 || slices.ContainsFunc(left, func(acl string) bool { return strings.Contains(acl, " READ ") })) {
			return fmt.Errorf("%q", left)
		}
		return err
	})
}

func TestTwoResourcesCannotDeclareOneACL(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	w := h.Walk()
	w.Plan(h.Resource(kafkaACL), allow(t, nil)).Diagnostics.None(t)
	w.Plan(h.Resource(kafkaACL), allow(t, nil)).Diagnostics.One(t).Expect(t, "User:"+t.Name()+"|*|Read|Allow|Topic|orders|Literal")
}

func TestRefreshOfManyACLsIsOneRequest(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	var all []*acctest.Resource
	plan, apply := h.Walk(), h.Walk()
	for i := range 20 {
		r := h.Resource(kafkaACL)
		apply.Apply(plan.Plan(r, allow(t, values{"resource_name": fmt.Sprint("topic-", i)})), nil).NoErrors(t)
		all = append(all, r)
	}
	h.Requests.Reset()
	w := h.Walk()
	for _, r := range all {
		w.Refresh(r).None(t)
	}
	if n := h.Requests.Count(int16(kmsg.DescribeACLs)); n != 1 {
		t.Errorf("%d DescribeAcls for %d ACLs, want 1", n, len(all))
	}
	h.ExpectNoWrites()
}

func TestValidationReportsACLsThatKafkaRejectsOrIgnores(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	for name, c := range map[string]struct {
		change    values
		attribute string
		warning   bool
	}{
		"user without a type":        {values{"acl_principal": "alice"}, "acl_principal", false},
		"operation in capitals":      {values{"acl_operation": "READ"}, "acl_operation", false},
		"name of the cluster":        {values{"resource_type": "Cluster", "resource_name": "cluster", "acl_operation": "Alter"}, "resource_name", false},
		"operation without effect":   {values{"resource_type": "Group", "acl_operation": "Write"}, "acl_operation", true},
		"asterisk is not a wildcard": {values{"resource_name": "orders-*"}, "resource_name", true},
	} {
		t.Run(name, func(t *testing.T) {
			diags := h.Start().Validate(kafkaACL, allow(t, c.change))
			if len(diags) != 1 || diags[0].Path != c.attribute || diags[0].Warning != c.warning {
				t.Errorf("Want one diagnostic on %s (warning: %v):\n%s", c.attribute, c.warning, diags)
			}
		})
	}
}

// The state of other providers, and of their versions before 2019, is read without a change.
func TestStateOfOtherProvidersIsRead(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := allow(t, nil)
	h.Apply(h.Resource(kafkaACL), config)
	id := "User:" + t.Name() + "|*|Read|Allow|Topic|orders|Literal"
	for version, fields := range map[int]string{0: "", 1: `, "resource_pattern_type_filter": "Literal"`} {
		r := h.Upgrade(kafkaACL, version, fmt.Sprintf(`{"id": %q, "acl_principal": %q, "acl_host": "*", "acl_operation": "Read", "acl_permission_type": "Allow",
			"resource_type": "Topic", "resource_name": "orders"%s}`, id, config["acl_principal"], fields))
		h.Empty(r, config)
		r.ExpectState(t, "id", id)
	}
}

// Not every broker knows a new ACL at once.
func TestACLThatOneBrokerDoesNotKnowStaysInState(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	r := h.Create(kafkaACL, allow(t, nil))
	h.Requests.Next(int16(kmsg.DescribeACLs), testbed.EditAnswer(func(response kmsg.Response) { response.(*kmsg.DescribeACLsResponse).Resources = nil }))
	h.Empty(r, allow(t, nil))
}

// The new ACL exists, and the former one could not be deleted. If the user undoes the change, the new one would stay.
func TestFailedDeletionNamesTheNewACL(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	r := h.Create(kafkaACL, allow(t, nil))
	p := h.Plan(r, allow(t, values{"resource_name": "payments"}))
	stop := h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		if q.Key == int16(kmsg.DeleteACLs) {
			return testbed.Answer(testbed.Rejection(q.Body, 1, kerr.ClusterAuthorizationFailed.Code, ""))
		}
		return testbed.Forward()
	})
	h.ApplyPlan(p).One(t).Expect(t, "Cannot remove the ACL", "orders", "has already written the ACL", "payments")
	r.ExpectState(t, "resource_name", "orders")
	stop()
	h.Apply(r, allow(t, values{"resource_name": "payments"}))
	expect(t, h, "ALLOW READ TOPIC payments LITERAL *")
}

// Kafka before 4.4 stores an address range and never matches it.
func TestAddressRangeOnAnOlderClusterIsAWarning(t *testing.T) {
	testbed.Needs(t, testbed.AddressRanges)
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := allow(t, values{"acl_host": "10.0.0.0/8"})
	h.Plan(h.Resource(kafkaACL), config).Diagnostics.None(t)
	h.Requests.Intercept(func(q testbed.Request) testbed.Verdict {
		return testbed.EditAnswer(func(response kmsg.Response) {
			if versions, is := response.(*kmsg.ApiVersionsResponse); is {
				for i, feature := range versions.FinalizedFeatures {
					if feature.Name == "metadata.version" {
						versions.FinalizedFeatures[i].MaxVersionLevel = 25 // Kafka 4.0
					}
				}
			}
		})
	})
	got := h.Plan(h.Resource(kafkaACL), config).Diagnostics.OneWarning(t)
	if got.Expect(t, "10.0.0.0/8", "Kafka 4.4"); got.Path != "acl_host" {
		t.Errorf("The warning is on %q", got.Path)
	}
	h.Plan(h.Resource(kafkaACL), allow(t, nil)).Diagnostics.None(t)
}

func TestInvalidImportIDShowsTheForm(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	h.Walk().Import(h.Resource(kafkaACL), "orders").One(t).Expect(t, "User:alice|*|Read|Allow|Topic|orders|Literal")
}

func TestImportOfAMissingACLNamesIt(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	id := "User:" + t.Name() + "|*|Read|Allow|Topic|orders|Literal"
	h.Walk().Import(h.Resource(kafkaACL), id).One(t).Expect(t, "Cannot import the ACL \""+id+"\"", "kafka-acls.sh --list")
}

func TestNameWithASeparatorIsImportedByIdentity(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	config := allow(t, values{"resource_type": "Group", "resource_name": "a|b"})
	h.Apply(h.Resource(kafkaACL), config)
	imported := h.Resource(kafkaACL)
	h.Walk().ImportIdentity(imported, values{
		"acl_principal": config["acl_principal"], "acl_host": "*", "acl_operation": "Read", "acl_permission_type": "Allow",
		"resource_type": "Group", "resource_name": "a|b", "resource_pattern_type_filter": "Literal",
	}).NoErrors(t)
	h.Empty(imported, config)
}

func TestClusterWithoutAuthorizer(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Own(t, testbed.Options{Brokers: 1}))
	walk := h.Walk()
	walk.Plan(h.Resource(kafkaACL), allow(t, nil)).Diagnostics.One(t).Expect(t, "Cannot write the ACL", "authorizer.class.name")
	walk.Plan(h.Resource(kafkaACL), allow(t, values{"acl_operation": "Write"})).Diagnostics.None(t) // one error is enough
	h.Provider["plan_validation"] = "off"
	p := h.Plan(h.Resource(kafkaACL), allow(t, nil))
	p.Diagnostics.None(t)
	h.ApplyPlan(p).One(t).Expect(t, "authorizer.class.name")

	_, diags := h.Walk().Read(kafkaACLs, nil)
	diags.One(t).Expect(t, "Cannot read the ACLs", "authorizer.class.name")

	// An ACL in state stays there until the authorizer is back.
	r := h.Upgrade(kafkaACL, 1, `{"id": "User:a|*|Read|Allow|Topic|orders|Literal", "acl_principal": "User:a", "acl_host": "*", "acl_operation": "Read",
		"acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": "orders", "resource_pattern_type_filter": "Literal"}`)
	h.Walk().Refresh(r).One(t).Expect(t, "authorizer.class.name")
	if !r.Exists() {
		t.Error("The ACL is gone from the state")
	}
}

// If the first element of a list is removed and only the first instance is applied, two instances have
// one ACL in state.
func TestAccACL_countAfterTarget(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	w := cli.New(t)
	write := func(topics string) {
		w.Write("main.tf", cli.ProviderBlock(h.Cluster.BootstrapServers())+fmt.Sprintf(`
locals { topics = [%s] }
resource "kafka_acl" "read" {
  count               = length(local.topics)
  acl_principal       = "User:%s"
  acl_operation       = "Read"
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = local.topics[count.index]
}
`, topics, t.Name()))
	}
	write(`"a", "b", "c"`)
	w.Run("apply", "-auto-approve").Succeeds()
	write(`"b", "c"`)
	w.Run("apply", "-auto-approve", "-target=kafka_acl.read[0]").Succeeds()
	w.Run("apply", "-auto-approve").Exits(cli.Failed).Says("State has the ACL", "terraform state rm")
	w.Run("state", "rm", "kafka_acl.read[1]").Succeeds()
	w.Run("apply", "-auto-approve").Succeeds()
	expect(t, h, "ALLOW READ TOPIC b LITERAL *", "ALLOW READ TOPIC c LITERAL *")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	w.Run("destroy", "-auto-approve").Succeeds()
	expect(t, h)
}

func TestNamesInAnImportIDMayContainItsSeparator(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	r := h.Create(kafkaACL, allow(t, values{"acl_principal": "User:" + t.Name() + "|a", "resource_type": "Group", "resource_name": "a|*|Read|b"}))
	imported := h.Resource(kafkaACL)
	h.Walk().Import(imported, r.State()["id"].(string)).NoErrors(t)
	if !reflect.DeepEqual(imported.State(), r.State()) {
		t.Errorf("%v was imported as %v", r.State(), imported.State())
	}
}

// A list has the ACLs that the filter selects. Each of them is as an import gives it.
func TestListedACLsAreAsImported(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	one := h.Create(kafkaACL, allow(t, values{"resource_name": "billing"}))
	h.Create(kafkaACL, allow(t, values{"resource_type": "Group", "acl_host": "10.0.0.1"}))
	for _, filter := range []values{{"resource_type": "Topic"}, {"resource_name_prefix": "bill"}} {
		found := h.List(kafkaACL, filter.With("acl_principal", "User:"+t.Name()), true)
		if len(found) != 1 || found[0].Name != "Allow User:"+t.Name()+" Read Topic billing (Literal) from *" || !reflect.DeepEqual(found[0].Resource, one.State()) {
			t.Errorf("%v: the list has %v, want %v", filter, found, one.State())
		}
	}
	if found := h.List(kafkaACL, values{"acl_principal": "User:" + t.Name()}, false); len(found) != 2 {
		t.Errorf("The list of all ACLs of the user has %v", found)
	}
}
