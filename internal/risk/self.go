// SPDX-License-Identifier: MPL-2.0

package risk

import (
	"fmt"
	"net/netip"
	"slices"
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

	// Protected has the provider's protected_principals, with an empty one if the plan does not know them all.
	Protected []string
}

// Users returns the names that Terraform may have, in this plan and as one of protected_principals.
func (s Self) Users() []string {
	users := slices.Clone(s.Names)
	for _, principal := range s.Protected {
		if name, isUser := strings.CutPrefix(principal, "User:"); isUser {
			users = append(users, name)
		}
	}
	return users
}

// CheckProtected returns an error unless the text is one principal, as super.users would have it.
func CheckProtected(text string) error {
	kind, name, _ := strings.Cut(text, ":")

	switch {
	case kind == "" || name == "" || kind != "User" && strings.EqualFold(kind, "User"):
		return fmt.Errorf("%q is not a principal. Write its type and its name, such as User:terraform-apply", text)
	case name == wildcard:
		return fmt.Errorf("%q is not one principal. Name the user that applies", text)
	case strings.Contains(strings.ReplaceAll(name, " ", ""), ",User:") || strings.Contains(name, ";User:"):
		return fmt.Errorf("%q has several principals. In the attribute, give each its own element. "+
			"In the environment variable, separate them with semicolons", text)
	default:
		return nil
	}
}

// CredentialChange is a planned change of a SCRAM credential.
type CredentialChange int

// The changes of a credential.
const (
	KeepsPassword CredentialChange = iota
	OtherPassword
	UnknownPassword
	DeletesCredential
	// RewritesPassword writes the password that Terraform wrote last. Kafka may have got another one since.
	RewritesPassword
)

const keepCredential = "To keep the credential, run terraform state rm ADDRESS for only this instance, and review the next plan."

// OwnCredential judges a change of Terraform's own credential. Open connections stay valid, so the apply often
// succeeds, and only the next plan fails.
func OwnCredential(user, mechanism string, change CredentialChange) []Finding {
	object := "credential/" + user
	connects := fmt.Sprintf("Terraform connects as %q with %s. ", user, mechanism)

	switch change {
	case DeletesCredential:
		return []Finding{Harm(Lockout, object, "Terraform will delete its own credential", connects+
			"After this change it cannot log in. "+keepCredential)}
	case OtherPassword:
		return []Finding{Harm(Lockout, object, "Terraform will change its own password", connects+
			"After this change it cannot open new connections. Apply this change alone, then give the provider the new password.")}
	case UnknownPassword:
		return []Finding{NotChecked(Lockout, object, "whether Terraform changes its own password",
			Reason{Text: connects + "The planned password is not known until the apply."})}
	default:
		return nil
	}
}

// ProtectedCredential judges a deleted credential or a new password of one of protected_principals.
func ProtectedCredential(user, mechanism string, change CredentialChange) []Finding {
	object := "credential/" + user
	names := fmt.Sprintf("protected_principals names %q. ", "User:"+user)

	if change == DeletesCredential {
		return []Finding{Harm(Lockout, object, fmt.Sprintf("Protected user %q will lose its credential", user), names+
			"After this change it cannot log in with "+mechanism+". "+keepCredential)}
	}
	return []Finding{Harm(Lockout, object, fmt.Sprintf("Protected user %q will get a new password", user), names+
		"After this change it cannot open new connections with its present password for "+mechanism+
		". Apply this change alone, then give its jobs the new password.")}
}

// UnlistedCredential is the finding about a credential that the apply writes, and that Kafka may have already.
func UnlistedCredential(user, mechanism string, reason Reason) Finding {
	return NotChecked(Lockout, "credential/"+user, fmt.Sprintf("whether user %q has a password for %s that the apply replaces", user, mechanism), reason)
}

// matchesHost reports whether an IP address or a range has the address.
func matchesHost(host, address string) bool {
	own, err := netip.ParseAddr(address)
	single, _ := netip.ParseAddr(strings.Trim(host, "[]"))
	network, _ := netip.ParsePrefix(host)

	return err == nil && (single == own || network.Contains(own))
}
