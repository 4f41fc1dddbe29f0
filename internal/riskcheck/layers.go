// SPDX-License-Identifier: MPL-2.0

package riskcheck

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-layout/terraform-provider-kafka/internal/configset"
	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Configs is a planned change of the configs of a topic, of a broker or of the cluster default.
type Configs struct {
	Entity kafkaapi.Entity
	// Change may have the value risk.Unknown.
	Change configset.Change
	// Reported are the resets that the resource itself reports as risk.Overwrite.
	Reported []string
	// Last and IsTainted are those of risk.Edit. Last has the names of the entity.
	Last      map[string]*string
	IsTainted bool
	// Assumed counts as made before Change, and is not judged. Only an apply has it.
	Assumed configset.Change
	// Written has the earlier writes of the apply. It is nil in a plan.
	Written *Written
	// Hidden are the keys whose old and new values must not be shown, and Secrets are the declared values of these keys.
	Hidden, Secrets []string
	// Request tells this request to plan a resource from all others.
	Request string
}

// Object returns the name of an entity in accept_risks.
func Object(entity kafkaapi.Entity) string {
	switch entity.Type {
	case kafkaapi.EntityTopic:
		return entity.Name
	case kafkaapi.EntityGroup:
		return "group/" + entity.Name
	case kafkaapi.EntityClientMetrics:
		return "client-metrics/" + entity.Name
	default:
		return "broker/" + cmp.Or(entity.Name, "default")
	}
}

// concerns reports whether a rule about one of the risks runs for a changed config.
func (c Configs) concerns(names ...risk.Name) bool {
	return slices.ContainsFunc(names, func(name risk.Name) bool { return risk.Concerns(name, c.Change.Keys()) })
}

func (c Configs) explain(err error) risk.Reason {
	return ReasonOf(err, diagnostics.Explain(err, "", c.Secrets...))
}

// edit returns the change as that of one level.
func (c Configs) edit() risk.Edit {
	edit := risk.Edit{Set: risk.Values{}, Last: map[string]*string{}, IsTainted: c.IsTainted, Request: c.Request}
	if id, isNamed := c.Entity.BrokerID(); isNamed {
		edit.Level, edit.Broker = risk.BrokerLevel, id
	} else if c.Entity == kafkaapi.ClusterDefault() {
		edit.Level = risk.DefaultLevel
	}

	for _, name := range c.Change.Keys() {
		key, hasEffect := layerKey(c.Entity, name)
		switch value, isSet := c.Change.Set[name]; {
		case !hasEffect:
		case !isSet:
			edit.Reset = append(edit.Reset, key)
		case edit.Level != risk.TopicLevel && strings.Contains(value, "${"):
			edit.Set[key] = risk.Unknown // only the broker knows the value of a config provider
		default:
			edit.Set[key] = configset.Trim(value)
		}
	}

	for _, name := range c.Hidden {
		key, _ := layerKey(c.Entity, name)
		edit.Hidden = append(edit.Hidden, key)
	}
	for _, name := range c.Reported {
		key, _ := layerKey(c.Entity, name)
		edit.Reported = append(edit.Reported, key)
	}
	for name, value := range c.Last {
		if key, hasEffect := layerKey(c.Entity, name); hasEffect {
			edit.Last[key] = value
		}
	}
	return edit
}

// assumed is edit for Assumed.
func (c Configs) assumed() risk.Edit { return Configs{Entity: c.Entity, Change: c.Assumed}.edit() }

// layerKey returns the name that a config of a topic or a broker has in risk.Layers, and false if it has none.
func layerKey(entity kafkaapi.Entity, name string) (string, bool) {
	if entity.Type == kafkaapi.EntityBroker {
		return risk.LayerKey(name)
	}
	return name, true
}

// layersOf returns the values of a described topic or broker by level. The synonyms show those that are overridden.
func layersOf(described kafkaapi.EntityConfigs) risk.Layers {
	layers, effective := risk.Layers{{}, {}, {}, {}}, valuesOf(described.Configs)
	add := func(source kafkaapi.Source, key, value string) {
		if _, isSet := layers[levelOf(source)][key]; !isSet {
			layers[levelOf(source)][key] = value
		}
	}

	for _, config := range described.Configs {
		key, hasEffect := layerKey(described.Entity, config.Name)
		if !hasEffect {
			continue
		}

		add(config.Source, key, effective[config.Name])
		for _, synonym := range config.Synonyms {
			add(synonym.Source, key, milliseconds(synonym.Name, synonym.Value))
		}
		if value, isOfTopics := risk.TieringDefault(key); isOfTopics {
			add(kafkaapi.SourceDefault, key, value)
		}
	}
	for key, value := range risk.TieringSwitches() { // a broker does not describe them for itself
		add(kafkaapi.SourceDefault, key, value)
	}

	maps.DeleteFunc(layers[risk.BrokerLevel], func(key, _ string) bool { return risk.IsIgnoredOnBroker(key, effective) })
	return layers
}

func levelOf(source kafkaapi.Source) risk.Level {
	switch source {
	case kafkaapi.SourceDynamicTopic:
		return risk.TopicLevel
	case kafkaapi.SourceDynamicBroker:
		return risk.BrokerLevel
	case kafkaapi.SourceDynamicDefaultBroker:
		return risk.DefaultLevel
	default:
		return risk.StaticLevel
	}
}

// valuesOf returns the effective values. A broker reports no log.retention.ms if it has only log.retention.hours.
func valuesOf(described []kafkaapi.Config) risk.Values {
	values := make(risk.Values, len(described))
	for _, config := range described {
		values[config.Name] = config.Value
	}

	for _, unit := range []string{".minutes", ".hours"} { // the first one wins
		for _, config := range described {
			if base, ok := strings.CutSuffix(config.Name, unit); ok && values[base+".ms"] == "" {
				values[base+".ms"] = milliseconds(config.Name, config.Value)
			}
		}
	}
	return values
}

// milliseconds converts the value of a broker config in minutes or hours, and returns any other as it is.
func milliseconds(key, value string) string {
	n, isNumber := configset.Integer(value)
	switch {
	case !isNumber || n < 0:
		return value
	case strings.HasSuffix(key, ".minutes"):
		return strconv.FormatInt(n*60_000, 10)
	case strings.HasSuffix(key, ".hours"):
		return strconv.FormatInt(n*3_600_000, 10)
	default:
		return value
	}
}
