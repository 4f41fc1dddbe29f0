// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
)

// validForms returns valid configurations of each resource, one for each choice between attributes that conflict.
func validForms() map[string][]acctest.Values {
	type values = acctest.Values
	lists, racks := values{"0": []int32{1, 2}}, values{"racks": "spread"}
	rates, secret := values{"producer_byte_rate": 1024}, values{"a.password": "canary-a"}
	user := values{"username": "a", "scram_mechanism": "SCRAM-SHA-512"}

	return map[string][]values{
		"kafka_topic":            {{"name": "a", "assignment": lists}, {"name": "a", "placement": racks, "partitions": 2}},
		"kafka_topic_assignment": {{"topic": "a", "assignment": lists}, {"topic": "a", "placement": racks, "replication_factor": 2}},
		"kafka_topic_config":     {{"topic": "a"}, {"topic": "a", "sensitive_config_wo": secret, "sensitive_config_wo_version": 1}},
		"kafka_broker_config":    {{"broker_id": 1, "reload_trigger": "a", "sensitive_config": secret}, {"cluster_default": true}},
		"kafka_group_config":     {{"group": "a"}},
		"kafka_cluster_balance":  {{}, {"brokers_to_empty": []int32{1}}},
		"kafka_quota": {
			{"entity": values{"user": "a"}, "config": rates},
			{"entity": values{"ip": "127.0.0.1"}, "config": values{"connection_creation_rate": 5}},
			{"entity_type": "user", "entity_name": "a", "config": rates},
		},
		"kafka_acl": {{
			"acl_principal": "User:a", "acl_operation": "Read", "acl_permission_type": "Allow", "resource_type": "Topic", "resource_name": "a",
		}},
		"kafka_client_metrics_config": {{"name": "a", "config": values{"metrics": "*"}}},
		"kafka_user_scram_credential": {user.With("password", "canary-a"), user.With("password_wo", "canary-a")},
	}
}

// withEachAbsentUnknown returns a copy of a configuration for each optional attribute that it lacks, with that one unknown.
func withEachAbsentUnknown(config acctest.Values, attributes []*tfprotov6.SchemaAttribute) []acctest.Values {
	var all []acctest.Values
	for _, a := range attributes {
		if a.Optional && config[a.Name] == nil {
			all = append(all, config.With(a.Name, acctest.Unknown))
		}
		if nested, isSet := config[a.Name].(acctest.Values); isSet && a.NestedType != nil {
			for _, inner := range withEachAbsentUnknown(nested, a.NestedType.Attributes) {
				all = append(all, config.With(a.Name, inner))
			}
		}
	}
	return all
}

// Terraform validates with unknown variables, and each can turn out to be null.
func TestUnknownAttributeConflictsWithNoOther(t *testing.T) {
	schemas, err := provider.NewServer("test")().GetProviderSchema(t.Context(), &tfprotov6.GetProviderSchemaRequest{})
	if err != nil {
		t.Fatal(err)
	}
	w, forms := acctest.New(t, nil).Start(), validForms()

	for name, schema := range schemas.ResourceSchemas {
		if len(forms[name]) == 0 {
			t.Errorf("validForms has no configuration of %s", name)
		}
		for _, valid := range forms[name] {
			configs := append(withEachAbsentUnknown(valid, schema.Block.Attributes), valid)
			for _, block := range schema.Block.BlockTypes {
				for _, inner := range withEachAbsentUnknown(nil, block.Block.Attributes) {
					configs = append(configs, valid.With(block.TypeName, inner))
				}
			}
			for _, config := range configs {
				if errs := w.Validate(name, config).Errors(); len(errs) > 0 {
					t.Errorf("%s %v: %s", name, config, errs)
				}
			}
		}
	}
}

func TestConflictNeedsValuesThatCannotBeNull(t *testing.T) {
	w := acctest.New(t, nil).Start()

	topic := validForms()["kafka_topic"][0].With("placement", acctest.Values{"racks": acctest.Unknown})
	w.Validate("kafka_topic", topic).One(t).Expect(t, "conflicts with placement")

	known, unknown := acctest.Values{"flush.ms": "1"}, acctest.Values{"flush.ms": acctest.Unknown}
	twice := acctest.Values{"topic": "a", "config": known, "sensitive_config": known}
	w.Validate("kafka_topic_config", twice).One(t).Expect(t, "declared twice")
	w.Validate("kafka_topic_config", twice.With("config", unknown)).None(t)
	w.Validate("kafka_topic_config", twice.With("sensitive_config", unknown)).None(t)
}

func TestQuotaPlansItsDefaultNameOnlyForAKnownType(t *testing.T) {
	tf := acctest.New(t, acctest.Values{"bootstrap_servers": acctest.Unknown})
	quota := validForms()["kafka_quota"][0]
	plan := func(config acctest.Values) *acctest.Plan {
		w, _ := tf.ConfigurePlan()
		return w.Plan(tf.Resource("kafka_quota"), config)
	}

	plan(quota.With("entity_type", acctest.Unknown)).Expect(t, acctest.Create, "entity_name", acctest.Unknown)
	plan(quota).Expect(t, acctest.Create, "entity_name", nil)
	plan(quota.With("entity", nil).With("entity_type", "user")).Expect(t, acctest.Create, "entity_name", "")
}
