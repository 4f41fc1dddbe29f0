// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"net/netip"
	"strings"
)

// Self is Terraform as a client of the cluster. kafkaapi.Identity describes the fields.
type Self struct {
	Names          []string
	OutsideACLs    bool
	ClientID       string
	Protocol       string
	Mechanism      string
	HasCertificate bool
	Address        string
}

// CredentialChange is a planned change of the SCRAM credential with which Terraform logs in.
type CredentialChange int

// The changes of a credential.
const (
	KeepsPassword CredentialChange = iota
	OtherPassword
	UnknownPassword
	DeletesCredential
)

// OwnCredential judges a change of Terraform's own credential. Open connections stay valid, so the apply often
// succeeds, and only the next plan fails.
func OwnCredential(user, mechanism string, change CredentialChange) []Finding {
	object := "credential/" + user
	connects := fmt.Sprintf("Terraform connects as %q with %s. ", user, mechanism)

	switch change {
	case DeletesCredential:
		return []Finding{Harm(Lockout, object, "Terraform will delete its own credential", connects+
			"After this change it cannot log in. Manage the credential in a configuration that connects as another user.")}
	case OtherPassword:
		return []Finding{Harm(Lockout, object, "Terraform will change its own password", connects+
			"After this change it cannot open new connections. Apply this change alone, then give the provider the new password.")}
	case UnknownPassword:
		return []Finding{NotChecked(Lockout, object, "whether Terraform changes its own password", connects+
			"The planned password is not known until the apply.")}
	default:
		return nil
	}
}

// matchesHost reports whether an IP address or a range has the address.
func matchesHost(host, address string) bool {
	own, err := netip.ParseAddr(address)
	single, _ := netip.ParseAddr(strings.Trim(host, "[]"))
	network, _ := netip.ParsePrefix(host)

	return err == nil && (single == own || network.Contains(own))
}
