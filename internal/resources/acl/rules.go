// SPDX-License-Identifier: MPL-2.0

package acl

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/diagnostics"
	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/resources/shared"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// Brokers do not validate ACLs at plan, so the provider applies their rules itself. An ACL
// that Kafka rejects is an error. One that Kafka stores although it has no effect is a warning.

// whyNoMatch returns the details of the warnings which show that a Deny can match nothing, or "". It skips unknown
// values. An asterisk shows that only in a topic, because all other names can contain one.
func whyNoMatch(a kafkaapi.ACL, ignoresRange bool) string {
	if a.Permission != "Deny" {
		return ""
	}

	var warnings diag.Diagnostics
	kind, name, ok := strings.Cut(a.Principal, ":")
	if ok && (principalSpelling(kind, name) != a.Principal || isSpacedCertificate(kind, name) || unnamedAttribute(kind, name) != "") {
		warnings.Append(checkPrincipal(path.Empty(), a.Principal))
	}
	if a.Host != "" {
		warnings.Append(checkHost(path.Empty(), a.Host))
	}
	if ignoresRange {
		warnings.Append(rangeHasNoEffect(a.Host))
	}
	if a.ResourceName != "" && (a.ResourceType == "Topic" || trim(a.ResourceName) != a.ResourceName) {
		warnings.Append(checkResource(a))
	}
	if a.ResourceType == "Cluster" {
		warnings.Append(checkOperation(a))
	}

	var details []string
	for _, warning := range warnings {
		details = append(details, warning.Detail())
	}
	return strings.Join(details, " ")
}

// checkPrincipal returns an error for a principal without a type. Kafka 4.4 rejects it; older
// brokers store it, and their authorizer then fails whenever it reads the ACL.
func checkPrincipal(at path.Path, principal string) diag.Diagnostic {
	kind, name, ok := strings.Cut(principal, ":")
	switch {
	case !ok || kind == "" || name == "":
		return diag.NewAttributeErrorDiagnostic(at, "Invalid principal", fmt.Sprintf(
			"A principal has a type and a name, separated by a colon, such as %s. Got %q.",
			diagnostics.QuoteHCL("User:"+strings.Trim(principal, ":")), principal))
	case isSpacedCertificate(kind, name): // it proposes no name, because the order and the quotes of a copied one can differ too
		return diag.NewAttributeWarningDiagnostic(at, "Spaces in the name of a certificate", fmt.Sprintf(
			"Kafka names the user of a certificate without spaces around the commas and equals signs, "+
				"so only a mapping rule or a login can have the spelling %q. "+
				"The command below prints the name after subject=. Kafka has another spelling for rare attributes, such as an email address, "+
				"so check with the client that the ACL works.%s\n\n  openssl x509 -noout -subject -nameopt RFC2253,-esc_msb -in CERTIFICATE",
			principal, emailAdvice(name)))
	case principalSpelling(kind, name) != principal:
		return misspelled(at, principal, principalSpelling(kind, name))
	case unnamedAttribute(kind, name) != "":
		return diag.NewAttributeWarningDiagnostic(at, "Kafka spells an attribute of this certificate differently", fmt.Sprintf(
			"Kafka does not write the attribute %q in this way, so only a mapping rule or a login can have the spelling %q.%s "+
				"Write %s in upper case, and ST in place of S. "+
				"For any other attribute, copy OID=#HEX from the output of the command below, in lower case. "+
				"Then check with the client that the ACL works.\n\n  openssl x509 -noout -subject -nameopt RFC2253,oid,dump_all -in CERTIFICATE",
			unnamedAttribute(kind, name), principal, emailAdvice(name), strings.Join(kafkaapi.AttributeKeywords(), ", ")))
	case strings.Contains(wildcardCertificate.ReplaceAllString(name, ""), "*") && name != "*":
		return diag.NewAttributeWarningDiagnostic(at, "Principal contains an asterisk", fmt.Sprintf(
			"Kafka compares principals exactly, so %q matches no other user. Only %q is a wildcard: it matches every user.", principal, kind+":*"))
	}
	return nil
}

// wildcardCertificate matches the asterisk that is a part of a certificate's name.
var wildcardCertificate = regexp.MustCompile(`(?i)\bCN=\*\.`)

var (
	// escapedOrQuoted matches the parts of a certificate's name in which commas, equals signs and spaces belong to a value.
	escapedOrQuoted = regexp.MustCompile(`\\.|"(\\.|[^"\\])*"`)
	// certificateName matches a name that begins with an attribute, and has one of the usual attributes of certificates.
	certificateName = regexp.MustCompile(`(?i)^([\w.]+ *=(.*,)? *)?(CN|OU|O|L|ST|C|DC|UID) *=`)
	// spacedSeparator matches a space beside the comma before an attribute, or beside the equals sign after it.
	spacedSeparator = regexp.MustCompile(`( ,|, ) *[\w.]+ *=|(^|,)[\w.]+( +=|= )`)
	// attribute matches a part of a certificate's name. Its groups are the type and the value.
	attribute = regexp.MustCompile(`(?:^|[,+]) *([\w.-]+) *= *((?:` + escapedOrQuoted.String() + `|[^,+])*)`)
	// encodedAttribute matches the form in which Kafka writes an attribute that it does not name.
	encodedAttribute = regexp.MustCompile(`^[\d.]+=#`)
	// emailType matches the names that tools have for the attribute with an email address.
	emailType = regexp.MustCompile(`(?i)^(E|EMAIL|EMAILADDRESS|(OID\.)?1\.2\.840\.113549\.1\.9\.1)$`)
)

// isSpacedCertificate reports whether a user has the name of a certificate as keytool and openssl print it by default.
// Kafka uses the format of RFC 2253.
func isSpacedCertificate(kind, name string) bool {
	name = escapedOrQuoted.ReplaceAllString(trim(name), "_")
	return strings.EqualFold(trim(kind), "User") && certificateName.MatchString(name) && spacedSeparator.MatchString(name)
}

// unnamedAttribute returns an attribute of a user's name that Kafka never writes in this way, or "". A name without any
// attribute that Kafka names passes, because mapping rules and logins often have such names.
func unnamedAttribute(kind, name string) string {
	unnamed, hasNamed := "", false
	for _, found := range attribute.FindAllStringSubmatch(trim(name), -1) {
		if slices.Contains(kafkaapi.AttributeKeywords(), found[1]) {
			hasNamed = true
		} else if !encodedAttribute.MatchString(found[1] + "=" + found[2]) {
			unnamed = found[1]
		}
	}

	if !hasNamed || !strings.EqualFold(trim(kind), "User") {
		return ""
	}
	return unnamed
}

// emailAdvice returns a sentence with Kafka's spelling for each email address in a certificate's name, each after a blank.
func emailAdvice(name string) (advice string) {
	for _, found := range attribute.FindAllStringSubmatch(trim(name), -1) {
		address := strings.NewReplacer(`\`, "", `"`, "").Replace(trim(found[2]))
		if text, ok := kafkaapi.EmailAttribute(address); ok && emailType.MatchString(found[1]) && strings.Contains(address, "@") {
			advice += fmt.Sprintf(" Kafka spells the email address %q as %s.", address, text)
		}
	}
	return advice
}

// principalSpelling returns a principal as Kafka names a client. Other types than User belong to plug-ins.
func principalSpelling(kind, name string) string {
	endsWithEscapedSpace := strings.HasSuffix(name, `\ `) // as a value in a certificate's name may
	if kind, name = trim(kind), trim(name); endsWithEscapedSpace {
		name += " "
	}
	if strings.EqualFold(kind, "User") {
		return "User:" + strings.TrimPrefix(name, "User:")
	}
	return kind + ":" + name
}

// trim removes white space and invisible characters around a text, such as those that file() returns.
func trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) })
}

// misspelled is the warning for a value that Kafka compares with another spelling of it.
func misspelled(at path.Path, written, meant string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(at, "ACL has no effect with this spelling", fmt.Sprintf(
		"Kafka compares the text exactly, so %s does not match %[2]s. Write %[2]s.", diagnostics.QuoteHCL(written), diagnostics.QuoteHCL(meant)))
}

// hostSpelling returns an address as the authorizer spells it, and other hosts without the white space around them.
func hostSpelling(host string) string {
	host = trim(host)
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	switch {
	case err != nil:
		return host
	case address.IsUnspecified():
		return "*"
	default:
		return risk.HostText(address)
	}
}

// checkHost returns a warning for a host that never matches: the authorizer compares addresses as text.
func checkHost(at path.Path, host string) diag.Diagnostic {
	meant := hostSpelling(host)
	_, notAddress := netip.ParseAddr(meant)
	_, notRange := netip.ParsePrefix(host)
	address, _, isRange := strings.Cut(host, "/")
	switch {
	case meant == "*" || notAddress == nil || notRange == nil:
		if meant != host {
			return misspelled(at, host, meant)
		}
		return nil
	case host == "":
		return diag.NewAttributeErrorDiagnostic(at, "Empty host", `Set acl_host to an IP address, or to "*" for every host.`)
	case isRange:
		return diag.NewAttributeErrorDiagnostic(at, "Invalid address range", fmt.Sprintf(
			`%q is not an address range in CIDR notation. Write an address and a prefix length, such as "%s/24".`, host, address))
	}
	return diag.NewAttributeWarningDiagnostic(at, "Host name in an ACL has no effect", fmt.Sprintf(
		`Kafka compares the client's IP address with acl_host and does not resolve names, so %q never matches. Set an IP address, or "*" for every host.`, host))
}

// rangeHasNoEffect is the warning for a cluster that compares an address range as if it were one address.
func rangeHasNoEffect(host string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("acl_host"), "Address range in an ACL has no effect", fmt.Sprintf(
		"Address ranges need metadata.version 4.4-IV1 (Kafka 4.4), and this cluster does not report that level. Until then, %q matches no address. "+
			"Set one IP address for each ACL, or upgrade the cluster first.", host))
}

// checkResource applies the rules that join the type, the name and the pattern of a resource.
func checkResource(a kafkaapi.ACL) diag.Diagnostic {
	at, prefix := path.Root("resource_name"), strings.TrimRight(a.ResourceName, "*")
	switch {
	case a.ResourceName == "":
		return diag.NewAttributeErrorDiagnostic(at, "Empty resource name", `Set resource_name to the name of the resource, or to "*" for every resource of this type.`)
	case a.ResourceType == "Cluster" && a.ResourceName != "kafka-cluster":
		return diag.NewAttributeErrorDiagnostic(at, "Invalid resource name for type Cluster", fmt.Sprintf(`The only resource of type Cluster is "kafka-cluster". Got %q.`, a.ResourceName))
	case trim(a.ResourceName) != a.ResourceName && trim(a.ResourceName) != "":
		return misspelled(at, a.ResourceName, trim(a.ResourceName))
	case a.Pattern == "Prefixed" && a.ResourceName == "*":
		return diag.NewAttributeWarningDiagnostic(at, "ACL matches names that begin with an asterisk", `With the pattern Prefixed, the name "*" is not a wildcard. `+
			`To match every resource of this type, set resource_pattern_type_filter to "Literal".`)
	case strings.Contains(a.ResourceName, "*") && a.ResourceName != "*":
		detail := fmt.Sprintf("Kafka takes the asterisk in %q literally, so the ACL does not match other names.", a.ResourceName)
		if prefix != "" && !strings.Contains(prefix, "*") {
			detail += fmt.Sprintf(` To match every name that begins with %q, set resource_name to %s and resource_pattern_type_filter to "Prefixed".`,
				prefix, diagnostics.QuoteHCL(prefix))
		} else {
			detail += " For several names, declare one ACL for each."
		}
		return diag.NewAttributeWarningDiagnostic(at, "Asterisk in a resource name is not a wildcard", detail)
	case a.ResourceType == "Topic" && a.ResourceName != "*" && !shared.IsTopicPrefix(a.ResourceName):
		return diag.NewAttributeWarningDiagnostic(at, "ACL matches no topic", fmt.Sprintf(
			"A topic name has at most 249 letters, digits, '.', '_' and '-', so %q never matches. "+
				"Correct the name. For several topics, declare one ACL for each.", a.ResourceName))
	case a.ResourceType == "Topic" && a.Pattern != "Prefixed" && a.ResourceName != "*" && !kafkaapi.IsTopicName(a.ResourceName):
		return diag.NewAttributeWarningDiagnostic(at, "ACL matches no topic", fmt.Sprintf("No topic can have the name %q. Correct it.", a.ResourceName))
	}
	return nil
}

// checkOperation returns a warning for an operation that Kafka does not check. Brokers store every pair,
// and a newer Kafka may know it.
func checkOperation(a kafkaapi.ACL) diag.Diagnostic {
	known := operationsOf(a.ResourceType)
	if known == nil || a.Operation == "All" || slices.Contains(known, a.Operation) || !slices.Contains(kafkaapi.ACLOperations(), a.Operation) {
		return nil
	}
	return diag.NewAttributeWarningDiagnostic(path.Root("acl_operation"), "Operation has no effect on this resource type", fmt.Sprintf(
		"Kafka does not check %s on resources of type %s, so the ACL has no effect. Operations of this type: All, %s.", a.Operation, a.ResourceType, strings.Join(known, ", ")))
}

// operationsOf returns the operations that Kafka checks for a resource type besides "All"
// (AclEntry.supportedOperations), nil for an unknown type. KRaft also checks Delete on the cluster, for every topic.
func operationsOf(resourceType string) []string {
	return map[string][]string{
		"Topic":           {"Read", "Write", "Create", "Describe", "Delete", "Alter", "DescribeConfigs", "AlterConfigs"},
		"Group":           {"Read", "Describe", "Delete", "DescribeConfigs", "AlterConfigs"},
		"Cluster":         {"Create", "ClusterAction", "DescribeConfigs", "AlterConfigs", "IdempotentWrite", "Alter", "Describe", "Delete"},
		"TransactionalID": {"Describe", "Write", "TwoPhaseCommit"},
		"DelegationToken": {"Describe"},
		"User":            {"CreateTokens", "DescribeTokens"},
	}[resourceType]
}
