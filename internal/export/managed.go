// SPDX-License-Identifier: MPL-2.0

package export

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/kafka-layout/terraform-provider-kafka/internal/inputfile"
)

// identity names an object of a kind. It has the attributes of all identity schemas, so the identity of a
// listed object decodes into it. Those of other kinds are empty.
type identity struct {
	Name   string `json:"name"`
	Group  string `json:"group"`
	Broker string `json:"broker"`
	aclIdentity
	quotaIdentity
	userIdentity
}

type aclIdentity struct {
	Principal    string `json:"acl_principal"`
	Host         string `json:"acl_host"`
	Operation    string `json:"acl_operation"`
	Permission   string `json:"acl_permission_type"`
	ResourceType string `json:"resource_type"`
	ResourceName string `json:"resource_name"`
	Pattern      string `json:"resource_pattern_type_filter"`
}

// quotaIdentity has a type and a name, which is empty for the default, or a user with a client id.
type quotaIdentity struct {
	EntityType string `json:"entity_type"`
	EntityName string `json:"entity_name"`
	User       string `json:"user"`
	ClientID   string `json:"client_id"`
}

type userIdentity struct {
	Username  string `json:"username"`
	Mechanism string `json:"scram_mechanism"`
}

// stored has the attributes of a resource in a state that name its object. The stored identity cannot replace
// them, because Mongey/kafka and older versions of Terraform write none. The id cannot either: it is ambiguous,
// and may contain a password.
type stored struct {
	identity
	Topic    string      `json:"topic"`
	BrokerID json.Number `json:"broker_id"`
	Entity   struct {
		User     string `json:"user"`
		ClientID string `json:"client_id"`
		IP       string `json:"ip"`
	} `json:"entity"`
}

func (s stored) topic() identity         { return identity{Name: cmp.Or(s.Name, s.Topic)} }
func (s stored) group() identity         { return identity{Group: s.Group} }
func (s stored) clientMetrics() identity { return identity{Name: s.Name} }
func (s stored) user() identity          { return identity{userIdentity: s.userIdentity} }
func (s stored) broker() identity        { return identity{Broker: cmp.Or(s.BrokerID.String(), "default")} }

func (s stored) acl() identity {
	acl := s.aclIdentity
	if acl.Principal != "" {
		acl.Pattern = cmp.Or(acl.Pattern, "Literal") // Mongey/kafka stored none before 0.2.1.
	}
	return identity{aclIdentity: acl}
}

func (s stored) quota() identity {
	quota := quotaIdentity{EntityType: s.EntityType, EntityName: s.EntityName}
	switch e := s.Entity; {
	case e.User != "" && e.ClientID != "":
		quota = quotaIdentity{User: e.User, ClientID: e.ClientID}
	case e.User != "":
		quota = quotaIdentity{EntityType: "user", EntityName: e.User}
	case e.ClientID != "":
		quota = quotaIdentity{EntityType: "client-id", EntityName: e.ClientID}
	case e.IP != "":
		quota = quotaIdentity{EntityType: "ip", EntityName: e.IP}
	}

	if quota.EntityName == "<default>" {
		quota.EntityName = ""
	}
	return identity{quotaIdentity: quota}
}

// object is an object in Kafka.
type object struct {
	kind string
	identity
}

// managed is the set of the objects that states manage.
type managed map[object]bool

// readManaged returns the objects of all states.
func readManaged(paths []string) (managed, error) {
	m := managed{}
	for _, path := range paths {
		if err := m.addState(path); err != nil {
			return nil, fmt.Errorf("cannot read the state %s: %w. %s", shellPath(path), err, stateRemedy(err))
		}
	}
	return m, nil
}

func stateRemedy(err error) string {
	const remedy = "Give -managed a file with the output of terraform state pull"

	if _, ok := errors.AsType[*inputfile.TooLargeError](err); ok {
		return "Check the path. If it is a state, split it and repeat -managed"
	}
	if errors.Is(err, errEmpty) {
		return remedy + ". If that prints nothing because there is no state yet, use terraform show -json"
	}
	return remedy
}

// kafkaProvider matches a provider with the name kafka in any namespace, so that forks of Mongey/kafka count. Its
// forms are provider["host/namespace/kafka"], host/namespace/kafka, and provider.kafka of Terraform 0.12.
var kafkaProvider = regexp.MustCompile(`/kafka("]|$)|(^|provider\.)kafka(\.[\w-]+)?$|^$`)

func (m managed) addState(path string) error {
	instances, err := readState(path)
	if err != nil {
		return err
	}

	all := kinds()
	for _, i := range instances {
		at := slices.IndexFunc(all, func(k kind) bool { return k.isManagedBy(i.typeName) })
		if at < 0 || i.mode != "managed" || !kafkaProvider.MatchString(i.provider) {
			continue
		}

		k := all[at]
		if i.attributes == nil || k.identify(*i.attributes) == (identity{}) {
			return fmt.Errorf("one of its %s lacks the attributes that name the object", k.name)
		}
		m[object{k.name, k.identify(*i.attributes)}] = true
	}
	return nil
}
