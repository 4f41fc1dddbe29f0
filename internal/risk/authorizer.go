// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"cmp"
	"fmt"
	"iter"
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
	// single is the pattern of a scope that has one resource, and whose asterisks mean nothing.
	single = "single"
)

func (a ACL) scope() scope { return scope{a.ResourceType, a.Pattern, a.ResourceName} }

// Covers reports whether the ACL may apply to the resource of its type with this name.
func (a ACL) Covers(name string) bool { return a.scope().covers(scope{a.ResourceType, single, name}) }

// IsPattern reports whether the ACL applies to more than one name.
func (a ACL) IsPattern() bool { return a.Pattern == prefixed || a.ResourceName == wildcard }

func (a ACL) isKnown() bool {
	return a.scope().isKnown() && a.Principal != "" && a.Host != "" && a.Operation != "" && a.Permission != ""
}

// widest returns the ACL with the most harmful value for each field that the plan does not know.
func (a ACL) widest() ACL {
	if !a.scope().isKnown() {
		a.ResourceType, a.Pattern, a.ResourceName = cmp.Or(a.ResourceType, "Topic"), literal, wildcard
	}
	a.Principal, a.Host = cmp.Or(a.Principal, everyone), cmp.Or(a.Host, wildcard)
	a.Operation, a.Permission = cmp.Or(a.Operation, "All"), cmp.Or(a.Permission, deny)
	return a
}

// effect completes "the ACL that": `allows "User:alice" Read on Topic "orders"`.
func (a ACL) effect() string {
	verb := "allows"
	if a.Permission == deny {
		verb = "denies"
	}

	text := fmt.Sprintf("%s %q %s on %s", verb, a.Principal, a.Operation, a.scope())
	if a.Host != wildcard {
		text += fmt.Sprintf(" from %q", a.Host)
	}
	return text
}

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

// covers reports whether an ACL on the scope applies to all resources of another scope.
func (s scope) covers(other scope) bool {
	switch {
	case s.kind != other.kind:
		return false
	case s.isAll(): // see Dialect.WildcardSkipsAsterisks
		return other.isAll() || other.pattern == single || !strings.HasPrefix(other.name, wildcard)
	case s.pattern == prefixed: // the prefix "*" is no wildcard
		return !other.isAll() && strings.HasPrefix(other.name, s.name)
	default:
		return other.pattern != prefixed && other.name == s.name
	}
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

// Authorizer has the ACLs of a cluster, and reads them as its brokers do.
type Authorizer struct {
	Dialect Dialect

	byScope     map[scope][]ACL
	byPrincipal map[string][]ACL
	self        Self
	// principal is that of Terraform, empty if it is unknown.
	principal string
}

// NewAuthorizer indexes the ACLs that Terraform has listed. Of the names that brokers may give Terraform, it takes
// the first one that has an Allow. A Deny does not explain its access, and may be meant for another user.
func NewAuthorizer(acls []ACL, self Self) Authorizer {
	a := Authorizer{byScope: map[scope][]ACL{}, byPrincipal: map[string][]ACL{}, self: self}
	for _, acl := range acls {
		a.byScope[acl.scope()] = append(a.byScope[acl.scope()], acl)
		a.byPrincipal[acl.Principal] = append(a.byPrincipal[acl.Principal], acl)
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

func (a Authorizer) has(acl ACL) bool { return slices.Contains(a.byScope[acl.scope()], acl) }

// on returns the ACLs that apply to the whole scope.
func (a Authorizer) on(s scope) iter.Seq[ACL] {
	return func(yield func(ACL) bool) {
		stops := func(candidate scope) bool {
			return candidate.covers(s) && slices.ContainsFunc(a.byScope[candidate], func(acl ACL) bool { return !yield(acl) })
		}

		for length := range len(s.name) {
			if stops(scope{s.kind, prefixed, s.name[:length+1]}) {
				return
			}
		}
		if s.name != wildcard && stops(scope{s.kind, literal, s.name}) {
			return
		}
		stops(scope{s.kind, literal, wildcard})
	}
}

// anyOn reports whether one of the ACLs that apply to the whole scope matches.
func (a Authorizer) anyOn(s scope, matches func(ACL) bool) bool {
	for acl := range a.on(s) {
		if matches(acl) {
			return true
		}
	}
	return false
}

// of returns the ACLs that apply to a principal: its own, and those of User:*.
func (a Authorizer) of(principal string) iter.Seq[ACL] {
	return func(yield func(ACL) bool) {
		stops := func(principal string) bool {
			return slices.ContainsFunc(a.byPrincipal[principal], func(acl ACL) bool { return !yield(acl) })
		}
		if !stops(principal) && principal != everyone {
			stops(everyone)
		}
	}
}

// Allows returns the ACLs that allow a principal an operation on some resource of a type. For User:*, it returns those of
// all principals.
func (a Authorizer) Allows(principal, resourceType, operation string) []ACL {
	var allows []ACL
	for holder, acls := range a.byPrincipal {
		if holder != principal && holder != everyone && principal != everyone {
			continue
		}
		for _, acl := range acls {
			if acl.Permission == allow && acl.ResourceType == resourceType && acl.decides(operation) {
				allows = append(allows, acl)
			}
		}
	}
	slices.SortFunc(allows, compareACLs)
	return allows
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
