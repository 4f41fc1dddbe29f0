// SPDX-License-Identifier: MPL-2.0

package credentials

import (
	"bytes"
	"encoding/asn1"
	"errors"
)

// The limits of derivationCost. The guide "Limits" lists them.
const (
	maxIterations  = 10_000_000
	maxScryptBytes = 256 << 20
)

// derivationCost is the work that a keystore or an encrypted key demands to derive a key from its passphrase. The
// libraries do any work that a file declares, before they can tell that it is damaged.
type derivationCost struct {
	iterations int64
	// scryptBytes is the memory that scrypt fills, in all its rounds.
	scryptBytes float64
}

// check returns an error that completes a sentence about the file, if the cost is above a limit.
func (c derivationCost) check() error {
	switch {
	case c.scryptBytes > maxScryptBytes:
		return errors.New("declares more than 256 MiB of work for scrypt. Copy it again, or encrypt it with lower parameters")
	case c.iterations > maxIterations:
		return errors.New("declares more than 10,000,000 iterations. Copy it again, or encrypt it with fewer iterations")
	}
	return nil
}

// declaredCost returns the highest cost in the parts of a DER file that are not encrypted. The parameters of all
// derivations, also that of the MAC, are a sequence in which numbers follow the salt (RFC 7292, 7914 and 8018).
func declaredCost(der []byte) derivationCost {
	var cost derivationCost
	cost.search(der, false, 0)
	return cost
}

// maxDepth is enough for PKCS #12, where the parameters of a key are at a depth of 16.
const maxDepth = 20

// x509BagType is the OID that precedes a certificate in PKCS #12. Its extensions can look like parameters.
var x509BagType = []byte("\x06\x0a\x2a\x86\x48\x86\xf7\x0d\x01\x09\x16\x01")

func (c *derivationCost) search(elements []byte, inSequence bool, depth int) {
	for depth <= maxDepth && !bytes.HasPrefix(elements, x509BagType) {
		var element asn1.RawValue
		rest, err := asn1.Unmarshal(elements, &element)
		if err != nil {
			return
		}

		if inSequence && element.Tag == asn1.TagOctetString {
			c.addParameters(rest)
		}
		// PKCS #12 also nests DER in octet strings.
		c.search(element.Bytes, element.Tag == asn1.TagSequence, depth+1)
		elements = rest
	}
}

// addParameters reads the numbers after a salt: the iterations, or N, r and p of scrypt.
func (c *derivationCost) addParameters(der []byte) {
	var numbers [3]int64
	for i := range numbers {
		der, _ = asn1.Unmarshal(der, &numbers[i]) // A missing number stays 0.
	}
	c.iterations = max(c.iterations, numbers[0])
	c.scryptBytes = max(c.scryptBytes, 128*float64(numbers[0])*float64(numbers[1])*float64(numbers[2]))
}
