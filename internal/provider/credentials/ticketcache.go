// SPDX-License-Identifier: MPL-2.0

package credentials

import "encoding/binary"

// isWholeTicketCache reports whether a file has all the bytes that its lengths and counts declare. The Kerberos
// library allocates up to 64 GiB for a count before it reads the elements. The format is described in
// https://web.mit.edu/kerberos/krb5-latest/doc/formats/ccache_file_format.html.
func isWholeTicketCache(content []byte) bool {
	if len(content) < 2 || content[0] != 5 {
		return false
	}
	c := cacheCursor{rest: content[2:], version: content[1], order: binary.BigEndian}
	if c.version <= 2 {
		c.order = binary.NativeEndian
	}

	if c.version == 4 {
		const fieldSize = 12 // of the time offset, which is the only field that the library accepts
		size := c.order.Uint16(c.take(2))
		if size%fieldSize != 0 {
			return false
		}
		c.take(uint32(size))
	}

	c.skipPrincipal()
	for len(c.rest) > 0 {
		c.skipCredential()
	}
	return !c.isCut
}

// cacheCursor walks through a ticket cache.
type cacheCursor struct {
	rest    []byte
	version byte
	order   binary.ByteOrder
	// isCut says that the file has ended within a value.
	isCut bool
}

// take returns the next bytes. After the end of the file, it returns zeros for one number.
func (c *cacheCursor) take(n uint32) []byte {
	if uint64(n) > uint64(len(c.rest)) {
		c.rest, c.isCut = nil, true
		return make([]byte, 4)
	}

	taken := c.rest[:n]
	c.rest = c.rest[n:]
	return taken
}

func (c *cacheCursor) number() uint32 { return c.order.Uint32(c.take(4)) }

func (c *cacheCursor) skipData() { c.take(c.number()) }

// skipTypedData skips a count and its elements, each of which has a type and data.
func (c *cacheCursor) skipTypedData() {
	for n := c.number(); n > 0 && !c.isCut; n-- {
		c.take(2)
		c.skipData()
	}
}

func (c *cacheCursor) skipPrincipal() {
	if c.version > 1 {
		c.take(4) // the type of the name
	}

	names := c.number()
	c.skipData() // the realm, which version 1 counts as a name
	if c.version == 1 && names > 0 {
		names--
	}
	for ; names > 0 && !c.isCut; names-- {
		c.skipData()
	}
}

func (c *cacheCursor) skipCredential() {
	c.skipPrincipal() // the client
	c.skipPrincipal() // the server

	c.take(2) // the type of the key, which version 3 repeats
	if c.version == 3 {
		c.take(2)
	}
	c.skipData() // the key

	c.take(4*4 + 1 + 4) // four times, is_skey and the flags
	c.skipTypedData()   // the addresses
	c.skipTypedData()   // the authorization data
	c.skipData()        // the ticket
	c.skipData()        // the second ticket
}
