// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// Dialect has the ways in which versions of Kafka read ACLs differently.
type Dialect struct {
	// IgnoresRanges says that an address range matches no client, as before Kafka 4.4 (KIP-1276).
	IgnoresRanges bool
	// WildcardSkipsAsterisks says that an ACL on all groups does not apply to the group "*a". The StandardAuthorizer
	// of KRaft takes it for an ACL on another, shorter name.
	WildcardSkipsAsterisks bool
	// NeedsIdempotentWrite says that an idempotent producer needs that operation on the cluster, as before Kafka 2.8.
	NeedsIdempotentWrite bool
}

// resource returns the scope that has only the resource with this name.
func (d Dialect) resource(kind, name string) scope {
	if name == wildcard || strings.HasPrefix(name, wildcard) && !d.WildcardSkipsAsterisks {
		return scope{kind, single, name}
	}
	return scope{kind, literal, name}
}

// coversHost reports whether the host of an ACL includes an address or a range. Kafka compares addresses as text.
func (d Dialect) coversHost(host, other string) bool {
	if host == wildcard || !strings.Contains(host, "/") {
		return host == wildcard || host == other
	}

	outer := d.parseRange(host)
	if inner := d.parseRange(other); inner.IsValid() {
		return outer.Bits() <= inner.Bits() && outer.Contains(inner.Addr())
	}
	address, _ := netip.ParseAddr(other)
	return outer.Contains(address.WithZone(""))
}

// hasClients reports whether the host of an ACL can match a client. A name never does, nor does "::1".
func (d Dialect) hasClients(host string) bool {
	if host == wildcard || d.parseRange(host).IsValid() {
		return true
	}
	address, err := netip.ParseAddr(host)
	return err == nil && !address.IsUnspecified() && HostText(address) == host
}

// leadingZeros matches those of the numbers in an IPv4 range. Kafka ignores them, and netip rejects them.
var leadingZeros = regexp.MustCompile(`\b0+(\d)`)

// parseRange returns the zero value, which has no address, unless brokers read the host as a range.
func (d Dialect) parseRange(host string) netip.Prefix {
	if d.IgnoresRanges || !strings.Contains(host, "/") {
		return netip.Prefix{}
	}
	network, _ := netip.ParsePrefix(leadingZeros.ReplaceAllString(host, "$1"))
	return network
}

// HostText returns an address as Java's InetAddress.getHostAddress prints it. The authorizer compares that text.
func HostText(address netip.Addr) string {
	if address.Unmap().Is4() {
		return address.Unmap().String()
	}

	var groups []string
	for group := range slices.Chunk(address.AsSlice(), 2) {
		groups = append(groups, fmt.Sprintf("%x", binary.BigEndian.Uint16(group)))
	}
	return strings.TrimSuffix(strings.Join(groups, ":")+"%"+address.Zone(), "%")
}
