// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"slices"
	"strings"
)

// client is somebody who may send requests. User:* and the host * stand for all that no ACL names.
type client struct{ principal, host string }

// need is a permission without which a client fails.
type need struct {
	resource  scope
	operation string
}

func (d Dialect) applies(acl ACL, c client, resource scope) bool {
	return acl.scope().covers(resource) && acl.isFor(c.principal) && d.coversHost(acl.Host, c.host)
}

func (d Dialect) allows(acl ACL, c client, n need) bool {
	return acl.Permission == allow && d.applies(acl, c, n.resource) && acl.decides(n.operation)
}

// blocks reports whether the ACL is a Deny that stops an operation. Clients describe a resource before they use it,
// except for the cluster.
func (a ACL) blocks(operation string) bool {
	return a.Permission == deny && (a.decides(operation) || a.decides("Describe") && operation != idempotentWrite)
}

// Request is an operation of a client on one resource.
type Request struct{ Principal, Host, Operation, ResourceType, ResourceName string }

// Permits reports whether a client that is no super user can do an operation now according to the rules about
// applications. Tests compare that with the answers of brokers.
func (f ACLFacts) Permits(r Request) bool {
	now := access{Authorizer: f.Authorizer, isOpen: f.Unprotected == Open}
	return now.may(client{r.Principal, r.Host}, need{f.Dialect.resource(r.ResourceType, r.ResourceName), r.Operation})
}

// access compares the permissions of clients now with those that they keep during the whole apply.
type access struct {
	Authorizer
	changes *ACLChanges
	// isOpen is allow.everyone.if.no.acl.found.
	isOpen bool
}

// may reports whether a client has a permission now.
func (a access) may(c client, n need) bool {
	if a.isOpen && !a.protects(n.resource) {
		return true
	}

	allowed := false
	for acl := range a.of(c.principal) {
		if acl.blocks(n.operation) && a.Dialect.applies(acl, c, n.resource) {
			return false
		}
		allowed = allowed || a.Dialect.allows(acl, c, n)
	}
	return allowed
}

// causes returns the removed Allows and the new Denies that take a permission from a client that has it.
func (a access) causes(c client, n need) []ACL {
	var allows []ACL
	stays := false
	for acl := range a.of(c.principal) {
		if a.Dialect.allows(acl, c, n) {
			allows = append(allows, acl)
			stays = stays || a.changes.keeps(acl, func(successor ACL) bool { return a.Dialect.allows(successor, c, n) })
		}
	}

	// A resource is open again if it loses all its ACLs. With an ACL that the client does not use, the order would decide.
	isOpen := a.isOpen && !stays && !a.anyOn(n.resource, func(acl ACL) bool {
		return !slices.Contains(allows, acl) || a.changes.givenUp[acl].scope().covers(n.resource)
	})

	var causes []ACL
	for _, planned := range a.changes.denies {
		d := planned.widest()
		closes := isOpen && d.scope().covers(n.resource)
		if d.blocks(n.operation) && (closes || a.Dialect.applies(d, c, n.resource)) && !a.has(planned) {
			causes = append(causes, planned)
		}
	}

	if !stays && (!isOpen || len(causes) > 0) {
		causes = append(causes, allows...)
	}
	return causes
}

// lossOf returns whether a client has all permissions now, and the changes that take one of them.
func (a access) lossOf(c client, needs []need) (may bool, causes []ACL) {
	if slices.ContainsFunc(needs, func(n need) bool { return !a.may(c, n) }) {
		return false, nil
	}
	for _, n := range needs {
		causes = append(causes, a.causes(c, n)...)
	}
	return true, causes
}

// named returns one field of all present and planned ACLs on the resources, each value once, and a value for all others.
func (a access) named(needs []need, field func(ACL) string, others string) []string {
	var values []string
	for _, n := range needs {
		for acl := range a.on(n.resource) {
			successor, _ := a.changes.successor(acl)
			values = append(values, field(acl), field(successor))
		}
		for _, d := range a.changes.denies {
			if d.widest().scope().covers(n.resource) {
				values = append(values, field(d))
			}
		}
	}

	values = slices.DeleteFunc(values, func(value string) bool { return value == "" || value == others })
	slices.Sort(values)
	return append(slices.Compact(values), others)
}

// hosts returns the hosts from which clients may come, as far as ACLs tell them apart.
func (a access) hosts(needs []need) []string {
	hosts := a.named(needs, func(acl ACL) string { return acl.Host }, wildcard)
	return slices.DeleteFunc(hosts, func(host string) bool { return !a.Dialect.hasClients(host) })
}

// principals is hosts for principals. No client has the type "user", which is a misspelling.
func (a access) principals(needs []need) []string {
	principals := a.named(needs, func(acl ACL) string { return acl.Principal }, everyone)
	return slices.DeleteFunc(principals, func(principal string) bool {
		kind, _, _ := strings.Cut(principal, ":")
		return kind != "User" && strings.EqualFold(kind, "User")
	})
}

// impact is what the plan does to the clients that may have a Use.
type impact struct {
	// causes is empty if the plan takes nothing from them.
	causes []ACL
	// keeper is a principal that the clients may have, and from which the changes so far take nothing.
	keeper string
	// administrators are the principals that would be keepers, but only through an ACL on all resources of a type.
	administrators []string
}

func (i impact) isTotal() bool { return len(i.causes) > 0 && i.keeper == "" }

// isCause reports whether a changed ACL takes a permission from a client that may have a use.
func (a access) isCause(changed ACL, use Use) bool {
	needs := use.needs(a.Dialect)
	hosts := use.Hosts
	if len(hosts) == 0 {
		hosts = a.hosts(needs)
	}

	// A topic can have a thousand readers, and most changes concern one of them. A Deny can close an open one to all.
	principals := []string{changed.widest().Principal}
	if principals[0] == everyone || a.isOpen && changed.Permission != allow {
		principals = a.principals(needs)
	}

	return slices.ContainsFunc(principals, func(principal string) bool {
		causes, _ := a.outcome(principal, hosts, needs)
		return slices.Contains(causes, changed)
	})
}

// impactOf returns the impact of all changes so far.
func (a access) impactOf(use Use) impact {
	needs := use.needs(a.Dialect)

	var worst impact
	for _, hosts := range a.hostSets(use, needs) {
		if found := a.impactAt(needs, hosts); len(worst.causes) == 0 || found.isTotal() {
			worst = found
		}
	}

	// The topic of a transactional ID is a guess. Its loss alone proves nothing, and the topic has a use of its own.
	takesID := func(acl ACL) bool { return acl.ResourceType == "TransactionalID" }
	if use.TransactionalID != "" && !slices.ContainsFunc(worst.causes, takesID) {
		return impact{}
	}
	if use.TransactionalID != "" && use.Topic != "" && a.isIDOfAnother(use, worst.causes) {
		return impact{}
	}
	return worst
}

// hostSets returns the possible hosts of each client of a use. Each known host has a client. Otherwise it is on one
// of the hosts, and all of them must lose.
func (a access) hostSets(use Use, needs []need) [][]string {
	if len(use.Hosts) == 0 {
		return [][]string{a.hosts(needs)}
	}
	return slices.Collect(slices.Chunk(use.Hosts, 1))
}

// isIDOfAnother reports whether only an ACL on all transactional IDs is lost, and another principal keeps the ID. An
// administrator may be the only one with both the ID of one application and the topic of another, and runs neither.
func (a access) isIDOfAnother(use Use, causes []ACL) bool {
	namesID := func(acl ACL) bool { return acl.ResourceType == "TransactionalID" && !acl.scope().isAll() }
	return !slices.ContainsFunc(causes, namesID) && a.impactOf(Use{TransactionalID: use.TransactionalID}).keeper != ""
}

func (a access) impactAt(needs []need, hosts []string) impact {
	var found impact
	var keepers []client
	hasLoser := false
	for _, principal := range a.principals(needs) {
		causes, keeps := a.outcome(principal, hosts, needs)
		found.causes, keepers = append(found.causes, causes...), append(keepers, keeps...)
		hasLoser = hasLoser || len(causes) > 0 && len(keeps) == 0
	}
	slices.SortFunc(found.causes, compareACLs)
	found.causes = slices.Compact(found.causes)

	for _, c := range keepers {
		if !hasLoser || !a.isAdministrator(c, needs, found.causes) {
			return impact{causes: found.causes, keeper: c.principal}
		}
		found.administrators = append(found.administrators, c.principal)
	}
	found.administrators = slices.Compact(found.administrators)
	return found
}

// outcome returns the changes that take the permissions from a principal at some of the hosts, and its clients at the
// hosts that keep them.
func (a access) outcome(principal string, hosts []string, needs []need) (causes []ACL, keeps []client) {
	for _, host := range hosts {
		c := client{principal, host}
		may, lost := a.lossOf(c, needs)
		if may && len(lost) == 0 {
			keeps = append(keeps, c)
		}
		causes = append(causes, lost...)
	}
	return causes, keeps
}

// isAdministrator reports whether a client is unlikely to be the application that the causes hit. Administrators, user
// interfaces and mirrors have ACLs on all topics or all groups, so nearly every cluster has such a principal.
//
// It is one if all its permissions come from such ACLs. It is also one if a cause names a resource that it may use only
// through such an ACL: "audit" may read "orders" in every group, and "billing" loses its ACL on the group "billing".
func (a access) isAdministrator(c client, needs []need, causes []ACL) bool {
	all := true
	for _, n := range needs {
		isGeneral := a.protects(n.resource)
		for acl := range a.of(c.principal) {
			isSpecific := acl.Principal == everyone || !acl.scope().isAll()
			isGeneral = isGeneral && (!isSpecific || !a.Dialect.allows(acl, c, n))
		}
		names := func(cause ACL) bool { return !cause.scope().isAll() && cause.scope().covers(n.resource) }
		if isGeneral && slices.ContainsFunc(causes, names) {
			return true
		}
		all = all && (isGeneral || n.resource == clusterScope)
	}
	return all
}
