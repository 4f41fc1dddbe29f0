// SPDX-License-Identifier: MPL-2.0

package brokerconfig

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/configs"
	"github.com/kafka-layout/terraform-provider-kafka/internal/runstate"
)

// The responses of brokers show which configs they know. Since Kafka 2.6 they contain types.
func TestKnownConfigsAndTheirTypes(t *testing.T) {
	const unknown = configset.Type(-1)
	for name, tt := range map[string]struct {
		config kafkaapi.Config
		want   configset.Type
	}{
		"typed":                             {kafkaapi.Config{Type: kafkaapi.TypeLong, Source: kafkaapi.SourceDefault}, configset.Long},
		"a secret":                          {kafkaapi.Config{Type: kafkaapi.TypePassword, Sensitive: true, Source: kafkaapi.SourceDynamicBroker}, configset.Password},
		"stored and unknown":                {kafkaapi.Config{Sensitive: true, Source: kafkaapi.SourceDynamicBroker}, unknown},
		"stored at the default":             {kafkaapi.Config{Sensitive: true, Source: kafkaapi.SourceDynamicDefaultBroker}, unknown},
		"of a plug-in in the broker's file": {kafkaapi.Config{Sensitive: true, Source: kafkaapi.SourceStaticBroker}, configset.Password},
		"before 2.6":                        {kafkaapi.Config{Source: kafkaapi.SourceDefault}, configset.Unknown},
		"before 2.6, set":                   {kafkaapi.Config{Source: kafkaapi.SourceDynamicBroker}, configset.Unknown},
		"before 2.6, a secret":              {kafkaapi.Config{Sensitive: true, Source: kafkaapi.SourceDefault}, configset.Password},
	} {
		tt.config.Name = "k"
		types := described{{Entity: kafkaapi.BrokerEntity(1), Configs: []kafkaapi.Config{tt.config}}}.types()
		got, known := types["k"]
		if known != (tt.want != unknown) || known && got != tt.want {
			t.Errorf("%s: %d, %t", name, got, known)
		}
	}
	// Old brokers hide throttle rates, which are no secrets.
	rate := kafkaapi.Config{Name: "leader.replication.throttled.rate", Sensitive: true, Source: kafkaapi.SourceDefault}
	types := described{{Configs: []kafkaapi.Config{rate}}}.types()
	if got, known := configset.BrokerKeyType(rate.Name, types); got != configset.Long || !known {
		t.Errorf("A throttle rate is of type %d", got)
	}
}

// An effective value that differs from the topmost layer is reported. Hidden values, references and
// other spellings are not.
func TestStoredValueThatIsNotInEffectIsReported(t *testing.T) {
	layers := func(stored string) []kafkaapi.Synonym {
		return []kafkaapi.Synonym{{Name: "k", Value: stored, Source: kafkaapi.SourceDynamicDefaultBroker}}
	}
	brokers := described{{Entity: kafkaapi.BrokerEntity(2), Configs: []kafkaapi.Config{
		{Name: "old", Value: "4", Type: kafkaapi.TypeInt, Synonyms: layers("16")},
		{Name: "spelled", Value: "16", Type: kafkaapi.TypeInt, Synonyms: layers(" 016")},
		{Name: "referenced", Value: "4", Type: kafkaapi.TypeInt, Synonyms: layers("${file:/f:k}")},
		{Name: "hidden", Sensitive: true, Synonyms: layers("")},
		{Name: "bare", Value: "4"},
		{Name: "other", Value: "4", Type: kafkaapi.TypeInt, Synonyms: layers("5")},
	}}}
	change := configset.Change{Set: map[string]string{"old": "16", "spelled": "16", "referenced": "1", "hidden": "x", "bare": "4"}, Delete: []string{"gone"}}
	stale := notInForce(change, brokers)
	if len(stale) != 1 || !strings.Contains(stale[0], "old: broker 2") {
		t.Errorf("%q", stale)
	}
}

// Each broker has exactly one valid id.
func TestParseID(t *testing.T) {
	for id, want := range map[string]kafkaapi.Entity{"0": kafkaapi.BrokerEntity(0), "2147483647": kafkaapi.BrokerEntity(2147483647), "default": kafkaapi.ClusterDefault()} {
		if got, err := parseID(id); err != nil || got != want {
			t.Errorf("%q: %v, %v", id, got, err)
		}
	}
	for _, id := range []string{"", "-1", "01", "+1", "1 ", "1.0", "2147483648", "Default", "\u0661"} {
		if got, err := parseID(id); err == nil || got != (kafkaapi.Entity{}) {
			t.Errorf("%q is %v", id, got)
		}
	}
}

// plan_validation decides on the diagnostics about new keys of the plain map. Keys that do not
// change or are in another map have none.
func TestUnknownAndSecretKeysOfThePlainMapAreReported(t *testing.T) {
	brokers := described{{Entity: kafkaapi.BrokerEntity(1), Configs: []kafkaapi.Config{
		{Name: "num.io.threads", Type: kafkaapi.TypeInt}, {Name: "ssl.keystore.password", Type: kafkaapi.TypePassword, Sensitive: true}, {Name: "sasl.jaas.config", Type: kafkaapi.TypePassword, Sensitive: true},
	}}}
	for key, want := range map[string]map[runstate.PlanValidation]string{
		"num.io.threads":                                 {"error": "", "warn": "", "off": ""},
		"num.io.thread":                                  {"error": "Error", "warn": "Warning", "off": ""},
		"listener.name.a.ssl.keystore.password":          {"error": "Error", "warn": "Error", "off": "Error"},
		"listener.name.a.scram-sha-256.sasl.jaas.config": {"error": "Error", "warn": "Error", "off": "Error"},
		"listener.name.a.plain.ssl.keystore.password":    {"error": "Error", "warn": "Warning", "off": ""},
		"leader.replication.throttled.rate":              {"error": "", "warn": "", "off": ""},
		"listener.name.a.b.num.io.threads":               {"error": "Error", "warn": "Warning", "off": ""},
		"replica.alter.log.dirs.io.max.bytes.per.second": {"error": "", "warn": "", "off": ""},
	} {
		for _, validation := range slices.Sorted(maps.Keys(want)) {
			planned := configs.Planned{Entity: kafkaapi.BrokerEntity(1), Plain: []string{key}, Validation: validation}
			severity := ""
			for _, d := range judgeKeys(planned, brokers) {
				severity += d.Severity().String()
			}
			if severity != want[validation] {
				t.Errorf("%s, %s: %q, want %q", key, validation, severity, want[validation])
			}
		}
	}
	if diags := judgeKeys(configs.Planned{Entity: kafkaapi.BrokerEntity(1), Change: configset.Change{Set: map[string]string{"x.y": "1"}}, Validation: "error"}, brokers); len(diags) != 0 {
		t.Errorf("%v", diags)
	}
}

// Brokers hide each name in their file that they do not know, like the password of a plug-in.
func TestNameOfATopicConfigInTheFileIsNoSecret(t *testing.T) {
	known := []kafkaapi.Config{
		{Name: "log.retention.ms", Type: kafkaapi.TypeLong},
		{Name: "message.max.bytes", Type: kafkaapi.TypeInt},
		{Name: "compression.type"}, // before Kafka 2.6
		{Name: "log.shipper.token", Sensitive: true, Source: kafkaapi.SourceStaticBroker},
	}
	const secret = "Declare it in sensitive_config"

	for key, want := range map[string]string{
		"retention.ms":         `Did you mean "log.retention.ms"?`,
		"max.message.bytes":    `Did you mean "message.max.bytes"?`,
		"log.compression.type": `Did you mean "compression.type"?`,
		"my.plugin.password":   secret,
		"shipper.token":        secret,
	} {
		inFile := kafkaapi.Config{Name: key, Sensitive: true, Source: kafkaapi.SourceStaticBroker}
		brokers := described{{Entity: kafkaapi.BrokerEntity(1), Configs: append([]kafkaapi.Config{inFile}, known...)}}

		for _, validation := range []runstate.PlanValidation{"error", "warn", "off"} {
			got := judgeKeys(configs.Planned{Entity: kafkaapi.ClusterDefault(), Plain: []string{key}, Validation: validation}, brokers)
			if len(got) != 1 || !got.HasError() {
				t.Fatalf("%s, %s: not one error: %v", key, validation, got)
			}
			if detail := got[0].Detail(); !strings.Contains(detail, want) || strings.Contains(detail, "sensitive") != (want == secret) {
				t.Errorf("%s, %s: %s", key, validation, detail)
			}
		}
	}
}

func TestBrokerThatIsDownIsNotBlamedOnTheChange(t *testing.T) {
	planned := configs.Planned{Entity: kafkaapi.BrokerEntity(2)}
	detail := notInspected(planned, &kafkaapi.BrokerError{Broker: 2, Live: []int32{1}}).Detail()

	if !strings.Contains(detail, "not among the live brokers") || !strings.HasSuffix(detail, "wait until it is back, and then repeat the command.") {
		t.Errorf("The error must name the state, and end with the advice to wait: %s", detail)
	}
}

func TestOnlyAnotherValueOverridesTheDefault(t *testing.T) {
	for name, tt := range map[string]struct {
		key, own, planned string
		isHidden          bool
		warns, cautions   bool
	}{
		"equal":             {key: "log.cleaner.threads", own: "2", planned: "2"},
		"another spelling":  {key: "log.retention.ms", own: "1000", planned: "01000"},
		"hidden":            {key: "ssl.key.password", isHidden: true, warns: true},
		"other threads":     {key: "log.cleaner.threads", own: "3", planned: "2", warns: true},
		"another retention": {key: "log.retention.ms", own: "2000", planned: "1000", warns: true, cautions: true},
	} {
		own := kafkaapi.Config{Name: tt.key, Value: tt.own, Stored: tt.own, Sensitive: tt.isHidden, Type: kafkaapi.TypeLong, Source: kafkaapi.SourceDynamicBroker}
		planned := configs.Planned{Entity: kafkaapi.ClusterDefault(), Change: configset.Change{Set: map[string]string{tt.key: tt.planned}}}

		got := shadows(planned, described{{Entity: kafkaapi.BrokerEntity(1), Configs: []kafkaapi.Config{own}}})
		if warns := len(got) > 0; warns != tt.warns || warns && strings.Contains(got[0].Detail(), "records") != tt.cautions {
			t.Errorf("%s: %v", name, got)
		}
	}
}
