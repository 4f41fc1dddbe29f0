// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

const (
	testListeners = "PLAIN://:9092,TLS://0.0.0.0:9093,LOGIN://:9094"
	threadsOfTLS  = "listener.name.tls.num.network.threads"
)

// staticConfigs are those of a KRaft broker without the controller role.
var staticConfigs = map[string]string{
	keyRoles: "broker", keyListeners: testListeners, keyAdvertised: "",
	"listener.security.protocol.map":   "PLAIN:PLAINTEXT,TLS:SSL,LOGIN:SASL_SSL,CONTROLLER:SSL,NEW:SSL",
	"controller.listener.names":        "CONTROLLER",
	"controller.quorum.voters":         "1@a:1",
	"connections.max.idle.ms":          "600000",
	"log.cleaner.enable":               "true",
	"log.cleaner.threads":              "1",
	"log.flush.interval.ms":            "",
	"log.flush.scheduler.interval.ms":  "9223372036854775807",
	"log.local.retention.ms":           "-2",
	"log.retention.ms":                 "",
	"max.connections":                  "2147483647",
	"num.io.threads":                   "8",
	"num.network.threads":              "3",
	"principal.builder.class":          "Default",
	"remote.log.storage.system.enable": "false",
	"sasl.jaas.config":                 "",
	"ssl.client.auth":                  "none",
	"ssl.key.password":                 "",
	"ssl.keystore.location":            "/etc/keys.p12",
	"ssl.keystore.password":            "",
	"ssl.truststore.location":          "",
	"unclean.leader.election.enable":   "false",
}

// pairs parses "a=1 b=2".
func pairs(text string) map[string]string {
	all := map[string]string{}
	for pair := range strings.FieldsSeq(text) {
		key, value, _ := strings.Cut(pair, "=")
		all[key] = value
	}
	return all
}

// situation is a change of a broker. Its fields have the form of pairs.
type situation struct {
	// static adds to staticConfigs. stored are dynamic configs of the broker, and used their effective values if those differ.
	static, stored, used string
	set, reset           string
	ofDefault            bool
}

// broker returns the configs as Kafka describes them.
func (s situation) broker() kafkaapi.EntityConfigs {
	static, stored := maps.Clone(staticConfigs), pairs(s.stored)
	maps.Copy(static, pairs(s.static))
	effective := maps.Clone(static)
	maps.Copy(effective, stored)
	maps.Copy(effective, pairs(s.used))

	broker := kafkaapi.EntityConfigs{Entity: kafkaapi.BrokerEntity(1)}
	for _, key := range slices.Sorted(maps.Keys(effective)) {
		c := kafkaapi.Config{Name: key, Value: effective[key], Stored: effective[key], Type: kafkaapi.TypeString}
		if value, found := stored[key]; found {
			c.Stored = value
			c.Synonyms = append(c.Synonyms, kafkaapi.Synonym{Name: key, Value: value, Source: kafkaapi.SourceDynamicBroker})
		}
		_, general := configset.CutListener(key, nil)
		for _, name := range slices.Compact([]string{key, general}) {
			if value, found := static[name]; found {
				c.Synonyms = append(c.Synonyms, kafkaapi.Synonym{Name: name, Value: value, Source: kafkaapi.SourceStaticBroker})
			}
		}
		c.Source = c.Synonyms[0].Source
		broker.Configs = append(broker.Configs, c)
	}
	return broker
}

func (s situation) plan() (configs.Planned, []plannedBroker) {
	planned := configs.Planned{
		Entity:     kafkaapi.BrokerEntity(1),
		Change:     configset.Change{Set: pairs(s.set), Delete: strings.Fields(s.reset)},
		Validation: runstate.ValidationError,
	}
	if s.ofDefault {
		planned.Entity = kafkaapi.ClusterDefault()
	}
	return planned, described{s.broker()}.concernedBy(planned)
}

// expect fails the test unless there is one diagnostic with the text, or none for an empty text.
func expect(t *testing.T, of any, diags diag.Diagnostics, want string) {
	t.Helper()
	if want == "" && len(diags) == 0 {
		return
	}
	if want == "" || len(diags) != 1 || !strings.Contains(diags[0].Severity().String()+" "+diags[0].Detail(), want) {
		t.Errorf("%+v: %v, want %q", of, diags, want)
	}
}
