// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"slices"
	"strings"
)

// ACL is an access control entry, with the fields of kafkaapi.ACL. A field is empty if the plan does not know it.
type ACL struct {
	Principal, Host, Operation, Permission, ResourceType, ResourceName, Pattern string
}

const (
	everyone = "User:*"
	wildcard = "*"

	allow, deny       = "Allow", "Deny"
	literal, prefixed = "Literal", "Prefixed"
)

func (a ACL) scope() scope { return scope{a.ResourceType, a.Pattern, a.ResourceName} }

func (a ACL) isFor(principal string) bool { return a.Principal == principal || a.Principal == everyone }

// decides reports whether the ACL applies to an operation. Only an Allow implies other operations.
func (a ACL) decides(operation string) bool {
	switch {
	case a.Operation == operation || a.Operation == "All":
		return true
	case a.Permission != allow:
		return false
	case operation == "Describe":
		return slices.Contains([]string{"Read", "Write", "Delete", "Alter"}, a.Operation)
	default:
		return operation == "DescribeConfigs" && a.Operation == "AlterConfigs"
	}
}

// grants reports whether the ACL allows a principal an operation on all resources of another ACL, from its hosts.
func (a ACL) grants(principal, operation string, other ACL) bool {
	return a.Permission == allow && a.isFor(principal) && a.decides(operation) &&
		a.scope().covers(other.scope()) && (a.Host == wildcard || a.Host == other.Host)
}

// scope is the set of resources that an ACL applies to.
type scope struct{ kind, pattern, name string }

var clusterScope = scope{"Cluster", literal, "kafka-cluster"}

func (s scope) isAll() bool { return s.pattern == literal && s.name == wildcard }

func (s scope) isKnown() bool { return s.kind != "" && s.pattern != "" && s.name != "" }

func (s scope) covers(other scope) bool {
	return s == other || s.kind == other.kind && (s.isAll() || s.pattern == prefixed && strings.HasPrefix(other.name, s.name))
}

func (s scope) String() string {
	switch {
	case s == clusterScope:
		return "the cluster"
	case s.isAll():
		return "every " + s.kind
	case s.pattern == prefixed:
		return fmt.Sprintf("every %s that begins with %q", s.kind, s.name)
	default:
		return fmt.Sprintf("%s %q", s.kind, s.name)
	}
}

// object returns the name of the scope in accept_risks.
func (s scope) object() string {
	if !s.isKnown() {
		return "unknown"
	}
	return strings.ToLower(s.kind) + "/" + s.name
}

// Authorizer has the ACLs of a cluster, and reads them as Kafka's StandardAuthorizer does.
type Authorizer struct {
	byScope map[scope][]ACL
	self    Self
	// principal is that of Terraform, empty if it is unknown.
	principal string
}

// NewAuthorizer indexes the ACLs that Terraform has listed. Of the names that brokers may give Terraform, it takes
// the first one that has an Allow. A Deny does not explain its access, and may be meant for another user.
func NewAuthorizer(acls []ACL, self Self) Authorizer {
	a := Authorizer{byScope: map[scope][]ACL{}, self: self}
	for _, acl := range acls {
		a.byScope[acl.scope()] = append(a.byScope[acl.scope()], acl)
	}

	hasAllow := func(name string) bool {
		principal := "User:" + name
		return slices.ContainsFunc(acls, func(acl ACL) bool { return acl.Principal == principal && acl.Permission == allow })
	}
	if len(self.Names) > 0 {
		a.principal = "User:" + self.Names[max(0, slices.IndexFunc(self.Names, hasAllow))]
	}
	return a
}

// anyOn reports whether one of the ACLs that apply to the whole scope matches.
func (a Authorizer) anyOn(s scope, matches func(ACL) bool) bool {
	has := func(s scope) bool { return slices.ContainsFunc(a.byScope[s], matches) }

	for length := range len(s.name) {
		if has(scope{s.kind, prefixed, s.name[:length+1]}) {
			return true
		}
	}
	return has(s) || has(scope{s.kind, literal, wildcard})
}

func (a Authorizer) protects(s scope) bool { return a.anyOn(s, func(ACL) bool { return true }) }

// ProtectsTopic reports whether an ACL applies to a topic.
func (a Authorizer) ProtectsTopic(name string) bool { return a.protects(scope{"Topic", literal, name}) }

// mayListACLs reports whether the principal could have listed the ACLs without being a super user. Brokers hide
// super.users, so this is the only sign of one.
func (a Authorizer) mayListACLs(principal string, unprotected Unprotected) bool {
	if !a.protects(clusterScope) {
		return unprotected != Closed
	}
	return a.anyOn(clusterScope, func(acl ACL) bool {
		return acl.Permission == allow && acl.isFor(principal) && acl.decides("Describe")
	})
}

// Unprotected says who may use a resource that has no ACL: allow.everyone.if.no.acl.found.
type Unprotected int

// The states of that config.
const (
	// Closed is Kafka's default: only super users.
	Closed Unprotected = iota
	Open
	// MaybeOpen means that the config is set, and that its value could not be found out.
	MaybeOpen
	// Unreadable means that nothing is known.
	Unreadable
)
