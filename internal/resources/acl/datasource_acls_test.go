// SPDX-License-Identifier: MPL-2.0

package acl_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

const kafkaACLs = "kafka_acls"

// asKafkaFilters returns the ids of the ACLs that a broker selects with its own filter.
func asKafkaFilters(t *testing.T, h *acctest.Harness, config values) []string {
	t.Helper()
	text := func(name string) *string {
		if value, set := config[name].(string); set {
			return &value
		}
		return nil
	}
	request := kmsg.NewPtrDescribeACLsRequest()
	request.Principal, request.Host, request.ResourceName = text("acl_principal"), text("acl_host"), text("resource_name")
	request.ResourceType, request.ResourcePatternType, request.Operation, request.PermissionType = 1, 1, 1, 1
	for name, parse := range map[string]func(string) error{
		"acl_operation":       func(s string) (err error) { request.Operation, err = kmsg.ParseACLOperation(s); return err },
		"acl_permission_type": func(s string) (err error) { request.PermissionType, err = kmsg.ParseACLPermissionType(s); return err },
		"resource_type":       func(s string) (err error) { request.ResourceType, err = kmsg.ParseACLResourceType(s); return err },
		"resource_pattern_type_filter": func(s string) (err error) {
			request.ResourcePatternType, err = kmsg.ParseACLResourcePatternType(s)
			return err
		},
	} {
		if value := text(name); value != nil {
			if err := parse(*value); err != nil {
				t.Fatal(err)
			}
		}
	}
	response, err := request.RequestWith(t.Context(), h.Client)
	if err != nil {
		t.Fatal(err)
	}
	ids := []string{}
	for _, r := range response.Resources {
		for _, a := range r.ACLs {
			ids = append(ids, plain(fmt.Sprintf("%s|%s|%s|%s|%s|%s|%s", a.Principal, a.Host, a.Operation, a.PermissionType, r.ResourceType, r.ResourceName, r.ResourcePatternType)))
		}
	}
	slices.Sort(ids)
	return ids
}

// plain removes the differences between the names of kmsg and those of the provider.
func plain(id string) string { return strings.ToLower(strings.ReplaceAll(id, "_", "")) }

func TestFiltersSelectTheSameACLsAsThoseOfKafka(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	for _, change := range []values{
		{}, {"resource_name": "ord", "resource_pattern_type_filter": "Prefixed"}, {"resource_name": "*"}, {"resource_name": "ord"}, {"acl_host": "10.0.0.1"},
		{"acl_principal": "User:other"}, {"acl_operation": "DescribeConfigs"}, {"acl_permission_type": "Deny"}, {"resource_type": "TransactionalID", "acl_operation": "Describe"},
		{"resource_type": "Group", "resource_name": "orders", "resource_pattern_type_filter": "Prefixed"},
	} {
		h.Apply(h.Resource(kafkaACL), allow(t, change))
	}
	for _, config := range []values{
		{}, {"acl_principal": "User:" + t.Name()}, {"acl_host": "10.0.0.1"}, {"acl_operation": "DescribeConfigs"}, {"acl_permission_type": "Deny"},
		{"resource_type": "TransactionalID"}, {"resource_name": "orders"}, {"resource_name": "orders", "resource_pattern_type_filter": "Literal"},
		{"resource_pattern_type_filter": "Prefixed"}, {"resource_name": "orders", "resource_pattern_type_filter": "Match"},
		{"resource_name": "or", "resource_pattern_type_filter": "Match"}, {"resource_pattern_type_filter": "Match"},
		{"resource_type": "Topic", "resource_name": "orders", "resource_pattern_type_filter": "Match", "acl_operation": "Read"},
	} {
		want, ids := asKafkaFilters(t, h, config), []string{}
		h.Requests.Reset()
		got := h.Read(kafkaACLs, config)
		for _, element := range got["acls"].([]any) {
			acl := element.(map[string]any)
			id := fmt.Sprintf("%s|%s|%s|%s|%s|%s|%s", acl["acl_principal"], acl["acl_host"], acl["acl_operation"], acl["acl_permission_type"],
				acl["resource_type"], acl["resource_name"], acl["resource_pattern_type_filter"])
			if acl["id"] != id {
				t.Errorf("The id is %v, want %s", acl["id"], id)
			}
			ids = append(ids, plain(id))
		}
		slices.Sort(ids)
		if !slices.Equal(ids, want) || got["id"] != fmt.Sprint(len(want)) || len(want) == 0 && config["resource_name"] != "or" {
			t.Errorf("%v selects\n%s, want\n%s", config, strings.Join(ids, "\n"), strings.Join(want, "\n"))
		}
		if n := h.Requests.Count(int16(kmsg.DescribeACLs)); n != 1 {
			t.Errorf("%d DescribeAcls", n)
		}
	}
}

func TestPrefixOfTheNameSelectsACLs(t *testing.T) {
	h := acctest.NewHarness(t, testbed.Shared(t))
	for _, name := range []string{"orders", "orders-eu", "or"} {
		h.Apply(h.Resource(kafkaACL), allow(t, values{"resource_name": name}))
	}
	var names []any
	for _, acl := range h.Read(kafkaACLs, values{"acl_principal": "User:" + t.Name(), "resource_name_prefix": "ord"})["acls"].([]any) {
		names = append(names, acl.(map[string]any)["resource_name"])
	}
	if fmt.Sprint(names) != "[orders orders-eu]" {
		t.Errorf("The prefix selects %v", names)
	}
}
