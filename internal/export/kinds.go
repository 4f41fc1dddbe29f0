// SPDX-License-Identifier: MPL-2.0

package export

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/zclconf/go-cty/cty"
)

// kind is one kind of objects. Each has a file of its own.
type kind struct {
	name, typeName string
	// partTypes are the resource types that manage a part of such an object.
	partTypes []string
	// identify returns the object of a resource in a state.
	identify func(s stored) identity
	// attributes are written in this order, unless they are null or have the default.
	attributes []string
	defaults   map[string]cty.Value
	// about is the comment at the beginning of the file.
	about string
	// label returns the text that the name of the resource is made of.
	label func(r resource) string
	// names returns the names that -name-regex and -exclude-regex are compared with.
	names func(r resource) []string
	// prepare changes a listed resource. It may be nil.
	prepare func(r resource)
	// onlyConfigs: an object without configs is left out.
	onlyConfigs bool
}

// kinds returns all kinds in the order in which they are exported.
func kinds() []kind {
	byID := func(r resource) string { return r.text("id") }
	onlyID := func(r resource) []string { return []string{r.text("id")} }
	return []kind{{
		name: "topics", typeName: "kafka_topic", label: byID, names: onlyID, identify: stored.topic,
		partTypes:  []string{"kafka_topic_config", "kafka_topic_assignment"},
		attributes: []string{"name", "partitions", "replication_factor", "config"},
		about:      "Terraform manages the configs of topics that have config. To manage those of another topic, add config = {}.",
	}, {
		name: "acls", typeName: "kafka_acl", label: labelACL, identify: stored.acl,
		names: func(r resource) []string { return []string{r.text("resource_name"), userOf(r)} },
		attributes: []string{
			"acl_principal", "acl_host", "acl_operation", "acl_permission_type", "resource_type", "resource_name", "resource_pattern_type_filter",
		},
		defaults: map[string]cty.Value{"acl_host": cty.StringVal("*"), "resource_pattern_type_filter": cty.StringVal("Literal")},
	}, {
		name: "quotas", typeName: "kafka_quota", label: byID, names: entityNames, prepare: joinEntity, identify: stored.quota,
		attributes: []string{"entity", "config"},
	}, {
		name: "users", typeName: "kafka_user_scram_credential", identify: stored.user,
		label: func(r resource) string {
			return r.text("username") + strings.TrimPrefix(r.text("scram_mechanism"), "SCRAM")
		},
		names:      func(r resource) []string { return []string{r.text("username")} },
		attributes: []string{"username", "scram_mechanism", "scram_iterations"},
		defaults:   map[string]cty.Value{"scram_iterations": cty.NumberIntVal(4096)},
		about:      "Kafka does not return passwords. To change one, set password_wo and password_wo_version.",
	}, {
		name: "broker_configs", typeName: "kafka_broker_config", names: onlyID, onlyConfigs: true, identify: stored.broker,
		label: func(r resource) string {
			if r.text("id") == "default" {
				return "default"
			}
			return "broker_" + r.text("id")
		},
		attributes: []string{"broker_id", "cluster_default", "config", "unmanaged_keys"},
		about: "Terraform resets dynamic configs that are set on a broker and missing here, " +
			"except for the cluster default's min.insync.replicas if Kafka cannot reset it.",
	}, {
		name: "group_configs", typeName: "kafka_group_config", label: byID, names: onlyID, onlyConfigs: true,
		identify:   stored.group,
		attributes: []string{"group", "config"},
	}, {
		name: "client_metrics", typeName: "kafka_client_metrics_config", label: byID, names: onlyID, onlyConfigs: true,
		identify:   stored.clientMetrics,
		attributes: []string{"name", "config"},
	}}
}

// isManagedBy reports whether resources of a type manage objects of this kind.
func (k kind) isManagedBy(typeName string) bool {
	return typeName == k.typeName || slices.Contains(k.partTypes, typeName)
}

// written returns the attributes of the resource block.
func (k kind) written(r resource) resource {
	written := resource{}
	for _, name := range k.attributes {
		if value, ok := r[name]; ok && !value.IsNull() && !value.RawEquals(k.defaults[name]) {
			written[name] = value
		}
	}
	return written
}

// userOf returns the name in the principal of an ACL, without its type.
func userOf(r resource) string {
	_, name, _ := strings.Cut(r.text("acl_principal"), ":")
	return name
}

// labelACL returns the parts of an ACL that differ from the usual ones: "alice read topic orders".
func labelACL(r resource) string {
	words := []string{userOf(r), r.text("acl_operation"), r.text("resource_type"), r.text("resource_name")}
	if r.text("resource_type") == "Cluster" {
		words = words[:3] // its name is always the same
	}
	if r.text("acl_permission_type") == "Deny" {
		words = append([]string{"deny"}, words...)
	}
	if r.text("resource_pattern_type_filter") == "Prefixed" {
		words = append(words, "prefix")
	}
	if host := r.text("acl_host"); host != "*" {
		words = append(words, "from", host)
	}
	for i, word := range words {
		if word == "*" {
			words[i] = "all"
		}
	}
	return strings.Join(words, " ")
}

// joinEntity gives quotas the attribute entity. In a list, only those of a user with a client id have it. The
// others have the attributes of other providers.
func joinEntity(r resource) {
	entity := map[string]cty.Value{}
	if entityType := r.text("entity_type"); entityType != "" {
		name := cmp.Or(r.text("entity_name"), "<default>")
		entity[strings.ReplaceAll(entityType, "-", "_")] = cty.StringVal(name)
		r["id"] = cty.StringVal(entityType + "=" + name)
	} else {
		entity = r["entity"].AsValueMap()
		maps.DeleteFunc(entity, func(_ string, name cty.Value) bool { return name.IsNull() })
	}
	r["entity"] = cty.ObjectVal(entity)
}

func entityNames(r resource) []string {
	var names []string
	for _, name := range r["entity"].AsValueMap() {
		names = append(names, name.AsString())
	}
	return names
}
