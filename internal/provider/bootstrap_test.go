// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func TestBootstrapServersAsPlatformsPrintThem(t *testing.T) {
	servers := testbed.Shared(t).BootstrapServers()
	for _, text := range []string{strings.Join(servers, ", "), servers[0] + ",", " " + servers[0] + "\n", "PLAINTEXT://" + servers[0]} {
		acctest.New(t, values{"bootstrap_servers": []string{text}}).Read("kafka_cluster", nil)
	}
}

func TestBootstrapPrefixMustMatchTheSettings(t *testing.T) {
	clearEnvironment(t)
	login := values{"mechanism": "PLAIN", "username": "u", "password": "p"}
	for _, c := range []struct {
		prefix string
		block  values
		want   string
	}{
		{"SASL_SSL", values{}, "Set tls = {}. Set sasl.mechanism"},
		{"ssl", values{}, "Set tls = {}."},
		{"SSL", values{"tls": values{}, "sasl": login}, "Remove sasl."},
		{"SASL_PLAINTEXT", values{"tls": values{}, "sasl": login}, "Remove tls."},
		{"SSL", values{"tls_enabled": false}, "Set tls_enabled = true."},
		{"PLAINTEXT", values{"timeout": 10}, "Set tls_enabled = false."},
	} {
		_, diags := acctest.New(t, c.block.With("bootstrap_servers", []string{c.prefix + "://127.0.0.1:1"})).Configure()
		diags.One(t).Expect(t, c.want)
	}
}

func TestBootstrapServersAreNeededOnlyByResources(t *testing.T) {
	clearEnvironment(t)
	for _, servers := range []any{nil, []string{}, []string{""}} {
		acctest.New(t, values{"bootstrap_servers": servers, "tls": values{"ca_certificate": "no/such/file"}}).Walk()
	}

	tf := acctest.New(t, values{})
	for typeName, config := range map[string]values{
		"kafka_topic":                 {"name": "orders", "partitions": 1, "replication_factor": 1},
		"kafka_quota":                 {"entity": values{"user": "u"}, "config": values{"request_percentage": 50}},
		"kafka_user_scram_credential": {"username": "u", "scram_mechanism": "SCRAM-SHA-256", "password": "canary-p"},
		"kafka_acl": {
			"acl_principal": "User:u", "acl_operation": "Read", "acl_permission_type": "Allow",
			"resource_type": "Topic", "resource_name": "orders",
		},
	} {
		t.Run(typeName, func(t *testing.T) {
			tf.For(t).Plan(tf.Resource(typeName), config).Diagnostics.One(t).Expect(t, "no bootstrap server", "KAFKA_BOOTSTRAP_SERVERS")
		})
	}
}
