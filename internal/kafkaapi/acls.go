// SPDX-License-Identifier: MPL-2.0

package kafkaapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/batching"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi/transport"
)

var (
	opDescribeACLs = api{name: "DescribeAcls", key: 29, newest: 2, acl: "DESCRIBE", onCluster: true}
	opCreateACLs   = api{name: "CreateAcls", key: 30, newest: 2, acl: "ALTER", onCluster: true, forwarded: true}
	opDeleteACLs   = api{name: "DeleteAcls", key: 31, newest: 2, acl: "ALTER", onCluster: true, forwarded: true}
)

// ACL is one access control entry. Kafka identifies it by all seven fields: two that differ in any
// one of them are two ACLs.
type ACL struct {
	// Principal is a type and a name, such as "User:alice". Kafka compares it byte for byte.
	Principal string
	Host      string
	// Operation, Permission, ResourceType and Pattern are names from the lists below, or the number
	// of a value that only a newer Kafka has a name for.
	Operation    string
	Permission   string
	ResourceType string
	ResourceName string
	Pattern      string
}

// String returns the seven fields in the order of the import id, separated by "|".
func (a ACL) String() string {
	return strings.Join([]string{a.Principal, a.Host, a.Operation, a.Permission, a.ResourceType, a.ResourceName, a.Pattern}, "|")
}

// Names of the values in the order of their numbers in Kafka's protocol. The empty ones are
// "unknown", "any" and "match", which a filter can have and a stored ACL cannot.
var (
	aclOperations = []string{
		"", "", "All", "Read", "Write", "Create", "Delete", "Alter", "Describe", "ClusterAction", "DescribeConfigs", "AlterConfigs",
		"IdempotentWrite", "CreateTokens", "DescribeTokens", "TwoPhaseCommit",
	}
	aclPermissions   = []string{"", "", "Deny", "Allow"}
	aclResourceTypes = []string{"", "", "Topic", "Group", "Cluster", "TransactionalID", "DelegationToken", "User"}
	aclPatterns      = []string{"", "", "", "Literal", "Prefixed"}
)

// aclAny is the number that matches every value in a filter.
const aclAny = 1

// ACLOperations returns the names of all operations.
func ACLOperations() []string { return named(aclOperations) }

// ACLPermissions returns the names of all permission types.
func ACLPermissions() []string { return named(aclPermissions) }

// ACLResourceTypes returns the names of all resource types.
func ACLResourceTypes() []string { return named(aclResourceTypes) }

// ACLPatterns returns the names of all pattern types.
func ACLPatterns() []string { return named(aclPatterns) }

func named(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == "" })
}

// aclNumber returns the protocol's number of a name, aclName the name of a number.
// An invalid name is 0, "unknown", which brokers reject.
func aclNumber(names []string, name string) int8 {
	if i := slices.Index(names, name); name != "" && i >= 0 {
		return int8(i)
	}
	number, _ := strconv.ParseInt(name, 10, 8)
	return int8(number)
}

func aclName(names []string, number int8) string {
	if number >= 0 && int(number) < len(names) && names[number] != "" {
		return names[number]
	}
	return strconv.Itoa(int(number))
}

// HasACL reports whether the ACL exists. All callers of a refresh share one DescribeAcls.
func (c *Client) HasACL(ctx context.Context, acl ACL) (bool, error) {
	_, exists, err := c.acls.get(ctx, acl)
	return exists, err
}

// CanReadACL returns the error of a search for the ACL, for example that the brokers have no authorizer.
func (c *Client) CanReadACL(ctx context.Context, acl ACL) error {
	_, err := c.describeACLs(ctx, transport.Target{}, nil, &acl.ResourceName)
	return err
}

// AllACLs returns all ACLs that one broker lists, in the order of their fields. It shares the request
// of HasACL.
func (c *Client) AllACLs(ctx context.Context) ([]ACL, error) {
	listed, err := c.acls.one.Get(ctx, listingMaxAge)
	all := slices.SortedFunc(maps.Keys(listed), compareACLs)
	return slices.DeleteFunc(all, func(acl ACL) bool { return !listed[acl] }), err // without second spellings
}

func compareACLs(a, b ACL) int {
	return cmp.Or(
		cmp.Compare(a.Principal, b.Principal), cmp.Compare(a.Host, b.Host), cmp.Compare(a.Operation, b.Operation), cmp.Compare(a.Permission, b.Permission),
		cmp.Compare(a.ResourceType, b.ResourceType), cmp.Compare(a.ResourceName, b.ResourceName), cmp.Compare(a.Pattern, b.Pattern),
	)
}

// CreateACL stores an ACL and returns when all live brokers list it. An ACL that already exists is a
// success.
func (c *Client) CreateACL(ctx context.Context, acl ACL) error {
	err := cmp.Or(c.aclWrites.Do(ctx, aclWrite{ACL: acl}))
	if rejected, ok := errors.AsType[*Error](err); !ok || !slices.Contains(codesWithoutReason, rejected.CodeName) {
		return err
	}

	// The version only explains a failure, because a proxy may hide the request that shows it.
	if later, isLater := errors.AsType[LaterACLError](c.CheckACLNames(ctx, acl)); isLater {
		return fmt.Errorf("%w. Kafka says: %w", later, err)
	}
	if path := c.CheckACLPath(ctx, acl); errors.Is(path, ErrACLPath) {
		return fmt.Errorf("%w. Kafka says: %w", path, err)
	}
	return err
}

// DeleteACL deletes an ACL and returns when no live broker lists it. An ACL that does not exist is a
// success.
func (c *Client) DeleteACL(ctx context.Context, acl ACL) error {
	return cmp.Or(c.aclWrites.Do(ctx, aclWrite{ACL: acl, remove: true}))
}

// aclWrite is one ACL in a batch of CreateAcls or DeleteAcls.
type aclWrite struct {
	ACL
	remove bool
}

// writeACLs sends a batch, either of creations or of deletions.
func (c *Client) writeACLs(ctx context.Context, writes []aclWrite) []error {
	run := c.aclCreations().run
	if writes[0].remove {
		run = c.aclDeletions().run
	}
	errs := run(ctx, writes)
	(&confirmation[aclWrite]{client: c, read: c.readWrittenACLs}).run(ctx, writes, errs)
	// Now all brokers return the changes, so no older list can be cached any more.
	c.acls.forget()
	return errs
}

const (
	// longACLList is the length from which a list of all ACLs costs more than a search for each write of a batch.
	longACLList = 5000
	// maxACLSearches is the largest batch for which this holds.
	maxACLSearches = 20
)

// readWrittenACLs lists the ACLs with the narrowest filter that matches all writes. On a cluster with many ACLs, it
// searches for each write instead of listing all.
func (c *Client) readWrittenACLs(ctx context.Context, broker transport.Target, writes []aclWrite) (func(aclWrite) bool, error) {
	principal := common(writes, func(w aclWrite) string { return w.Principal })
	resource := common(writes, func(w aclWrite) string { return w.ResourceName })
	if principal == nil && resource == nil && c.hasManyACLs.Load() && len(writes) <= maxACLSearches {
		return c.searchWrittenACLs(ctx, broker, writes)
	}

	listed, err := c.listACLs(ctx, broker, principal, resource)
	if len(listed) >= longACLList {
		c.hasManyACLs.Store(true)
	}

	return func(w aclWrite) bool {
		_, exists := listed[w.ACL]
		return exists != w.remove
	}, err
}

// searchWrittenACLs sends one request for each write.
func (c *Client) searchWrittenACLs(ctx context.Context, broker transport.Target, writes []aclWrite) (func(aclWrite) bool, error) {
	isShown := make([]func(aclWrite) bool, len(writes))
	var searches errgroup.Group
	for i := range writes {
		searches.Go(func() (err error) {
			isShown[i], err = c.readWrittenACLs(ctx, broker, writes[i:i+1])
			return err
		})
	}
	return func(w aclWrite) bool { return isShown[slices.Index(writes, w)](w) }, searches.Wait()
}

// minACLVersion returns the oldest version of CreateAcls and DeleteAcls that can express the writes. Version 0 has
// no pattern types, so every ACL is literal (KIP-290, Kafka 2.0).
func minACLVersion(writes []aclWrite) int16 {
	if slices.ContainsFunc(writes, func(w aclWrite) bool { return w.Pattern != "Literal" }) {
		return 1
	}
	return 0
}

func (c *Client) aclCreations() writer[aclWrite, *sarama.CreateAclsResponse] {
	return writer[aclWrite, *sarama.CreateAclsResponse]{
		client: c,
		request: func(todo []aclWrite) transport.Request[*sarama.CreateAclsResponse] {
			r := &sarama.CreateAclsRequest{AclCreations: convert(todo, aclWrite.creation)}
			return transport.Request[*sarama.CreateAclsResponse]{
				Message: createACLsMessage(r), MinVersion: minACLVersion(todo), Entities: len(todo),
				Write: true, Spread: c.spreadsWrites(),
			}
		},
		errorOf: func(w aclWrite, i int, response *sarama.CreateAclsResponse) error {
			if i >= len(response.AclCreationResponses) {
				return ErrWriteIgnored
			}
			r := response.AclCreationResponses[i]
			return outcome(opCreateACLs, w.ACL, true, r.Err, r.ErrMsg)
		},
	}
}

func (c *Client) aclDeletions() writer[aclWrite, *sarama.DeleteAclsResponse] {
	return writer[aclWrite, *sarama.DeleteAclsResponse]{
		client: c,
		request: func(todo []aclWrite) transport.Request[*sarama.DeleteAclsResponse] {
			r := &sarama.DeleteAclsRequest{Filters: convert(todo, aclWrite.filter)}
			return transport.Request[*sarama.DeleteAclsResponse]{
				Message: deleteACLsMessage(r), MinVersion: minACLVersion(todo), Entities: len(todo),
				Write: true, Spread: c.spreadsWrites(),
			}
		},
		errorOf: func(w aclWrite, i int, response *sarama.DeleteAclsResponse) error {
			if i >= len(response.FilterResponses) {
				return ErrWriteIgnored
			}
			r := response.FilterResponses[i]
			err := outcome(opDeleteACLs, w.ACL, true, r.Err, r.ErrMsg)
			for _, deleted := range r.MatchingAcls {
				err = cmp.Or(err, outcome(opDeleteACLs, w.ACL, true, deleted.Err, deleted.ErrMsg))
			}
			return err
		},
	}
}

// ACLDialect has the ways in which versions of Kafka read ACLs differently. risk.Dialect describes the fields.
type ACLDialect struct{ IgnoresRanges, WildcardSkipsAsterisks, NeedsIdempotentWrite bool }

// ACLDialect returns how the brokers read ACLs. Other platforms than Apache Kafka are not known to have any of its
// traits. Call it after a request has succeeded.
//
// An address range counts only from metadata.version 4.4-IV1 on (KIP-1276), although brokers of Kafka 4.4 match a
// stored one before that upgrade.
func (c *Client) ACLDialect() ACLDialect {
	zooKeeper, kRaft := c.Abilities().HasZooKeeper, c.Abilities().AssignsToFenced

	return ACLDialect{
		IgnoresRanges:          (zooKeeper || kRaft) && c.transport.Features()["metadata.version"] < version4dot4IV1,
		WildcardSkipsAsterisks: kRaft,
		NeedsIdempotentWrite:   zooKeeper && !c.transport.Offers(apiDescribeCluster, 0), // both changed in Kafka 2.8
	}
}

// IgnoresACLRanges reports whether the cluster stores address ranges in ACLs and never matches them.
func (c *Client) IgnoresACLRanges(ctx context.Context) bool {
	_, err := c.Cluster(ctx)
	return err == nil && c.ACLDialect().IgnoresRanges
}

// describeACLs returns the ACLs of a principal on resources of one name, in the spelling of the broker.
func (c *Client) describeACLs(ctx context.Context, to transport.Target, principal, resource *string) (map[ACL]bool, error) {
	r := &sarama.DescribeAclsRequest{
		ResourceType: aclAny, ResourcePatternTypeFilter: aclAny, Operation: aclAny, PermissionType: aclAny,
	}
	r.Principal, r.ResourceName = principal, resource
	response, err := c.transport.Send(ctx, transport.Request[*sarama.DescribeAclsResponse]{
		Message: describeACLsMessage(r), To: to,
	})
	if err == nil {
		err = outcome(opDescribeACLs, Entity{}, true, response.Err, response.ErrMsg)
	}
	if err != nil {
		return nil, err
	}
	acls := map[ACL]bool{}
	for _, r := range response.ResourceAcls {
		if response.Version == 0 { // It has no pattern types.
			r.ResourcePatternType = sarama.AclPatternLiteral
		}
		for _, a := range r.Acls {
			acls[aclOf(r.Resource, *a)] = true
		}
	}
	return acls, nil
}

func aclOf(r sarama.Resource, a sarama.Acl) ACL {
	return ACL{
		Principal: a.Principal, Host: a.Host, Operation: aclName(aclOperations, int8(a.Operation)), Permission: aclName(aclPermissions, int8(a.PermissionType)),
		ResourceType: aclName(aclResourceTypes, int8(r.ResourceType)), ResourceName: r.ResourceName, Pattern: aclName(aclPatterns, int8(r.ResourcePatternType)),
	}
}

func (a ACL) creation() *sarama.AclCreation {
	f := a.filter()
	return &sarama.AclCreation{
		ResourceType: f.ResourceType, ResourceName: a.ResourceName, ResourcePatternType: f.ResourcePatternTypeFilter,
		Principal: a.Principal, Host: a.Host, Operation: f.Operation, PermissionType: f.PermissionType,
	}
}

// filter matches this ACL and no other: all seven fields are set.
func (a ACL) filter() *sarama.AclFilter {
	return &sarama.AclFilter{
		ResourceType:              sarama.AclResourceType(aclNumber(aclResourceTypes, a.ResourceType)),
		ResourceName:              &a.ResourceName,
		ResourcePatternTypeFilter: sarama.AclResourcePatternType(aclNumber(aclPatterns, a.Pattern)),
		Principal:                 &a.Principal,
		Host:                      &a.Host,
		Operation:                 sarama.AclOperation(aclNumber(aclOperations, a.Operation)),
		PermissionType:            sarama.AclPermissionType(aclNumber(aclPermissions, a.Permission)),
	}
}

func describeACLsMessage(r *sarama.DescribeAclsRequest) transport.Message[*sarama.DescribeAclsResponse] {
	send := func(call transport.Call) (*sarama.DescribeAclsResponse, error) {
		r.Version = int(call.Version)
		return call.Broker.DescribeAcls(r)
	}
	throttle := func(r *sarama.DescribeAclsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opDescribeACLs, send, throttle)
}

func createACLsMessage(r *sarama.CreateAclsRequest) transport.Message[*sarama.CreateAclsResponse] {
	send := func(call transport.Call) (*sarama.CreateAclsResponse, error) {
		r.Version = call.Version
		response, err := call.Broker.CreateAcls(r)
		if errors.Is(err, sarama.ErrCreateACLs) {
			return response, nil // It has the error of each ACL. An error here would count as a lost response.
		}
		return response, err
	}
	throttle := func(r *sarama.CreateAclsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opCreateACLs, send, throttle)
}

func deleteACLsMessage(r *sarama.DeleteAclsRequest) transport.Message[*sarama.DeleteAclsResponse] {
	send := func(call transport.Call) (*sarama.DeleteAclsResponse, error) {
		r.Version = int(call.Version)
		return call.Broker.DeleteAcls(r)
	}
	throttle := func(r *sarama.DeleteAclsResponse) time.Duration { return r.ThrottleTime }
	return newMessage(opDeleteACLs, send, throttle)
}

func (c *Client) newACLListing() *listing[ACL, bool] {
	list := func(ctx context.Context, to transport.Target) (map[ACL]bool, error) {
		return c.listACLs(ctx, to, nil, nil)
	}
	return c.newListing("listing the ACLs of the Kafka cluster", list)
}

func (c *Client) newACLBatcher() *batching.Batcher[aclWrite, error] {
	b := c.newBatcher(opCreateACLs, c.writeACLs)
	b.Doing = func(aclWrite) string { return "waiting for a broker to answer CreateAcls or DeleteAcls" }
	b.Kind = func(w aclWrite) any { return w.remove }
	b.Key = func(w aclWrite) any { return w.ACL }

	// For each request, brokers copy all ACLs of the cluster, and search them to list one. With 80,000 ACLs
	// this costs three brokers 100 ms of CPU, whether the request has one ACL or ten. They also search them for
	// each deletion, so a request with 1000 would time out.
	b.Slow = 150 * time.Millisecond
	b.Fit = atMost[aclWrite](maxEntities)
	return b
}
