// SPDX-License-Identifier: MPL-2.0

package acl

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
)

// outcome of a check: "" if the value is fine, else "error" or "warning" and a part of the detail.
type outcome struct{ severity, mentions string }

func (o outcome) verify(t *testing.T, value string, d diag.Diagnostic) {
	t.Helper()
	if o.severity == "" {
		if d != nil {
			t.Errorf("%s: got %v, want none", value, d)
		}
		return
	}
	if d == nil || strings.ToLower(d.Severity().String()) != o.severity || !strings.Contains(d.Detail(), o.mentions) {
		t.Errorf("%s: got %v, want %q with %q", value, d, o.severity, o.mentions)
	}
}

func TestPrincipalNeedsATypeAndIsComparedExactly(t *testing.T) {
	for principal, want := range map[string]outcome{
		"User:alice":                  {},
		"User:*":                      {},
		"User:CN=orders,OU=a,O=b|c":   {},
		"Group:admins":                {},
		"alice":                       {"error", `"User:alice"`},
		"":                            {"error", "separated by a colon"},
		"User:":                       {"error", "separated by a colon"},
		":alice":                      {"error", `"User:alice"`},
		"User:CN=*.kafka.example.com": {},
		"User:O=a,CN=*.example.com":   {},
		"User:CN=*":                   {"warning", `"User:*"`},
		"User:CN=*.example.com,O=*":   {"warning", `"User:*"`},
		"user:alice":                  {"warning", `Write "User:alice"`},
		"USER:*":                      {"warning", `Write "User:*"`},
		"User: alice":                 {"warning", `Write "User:alice"`},
		" User :alice":                {"warning", `Write "User:alice"`},
		"User:alice\n":                {"warning", `Write "User:alice"`},
		"User:\ufeffalice":            {"warning", `Write "User:alice"`},
		"User:User:alice":             {"warning", `Write "User:alice"`},
		"user:${a}":                   {"warning", `Write "User:$${a}"`},
		"User:alice*":                 {"warning", `"User:*"`},
	} {
		want.verify(t, principal, checkPrincipal(path.Empty(), principal))
	}
}

func TestNameOfACertificateHasNoSpacesBetweenItsParts(t *testing.T) {
	for _, name := range []string{
		"CN=billing, OU=web, O=Example", "CN=billing ,OU=web", "CN=billing,OU=web,  O=Example", "C = US, O = Example, CN = billing",
		"CN = billing", "CN= billing", "CN=billing,OU =web", "cn=billing, ou=web", `CN=Jane, O="Example, Inc.", C=US`,
		"EMAILADDRESS=ops@example.com, CN=mailer", "CN=mailer,O=Example, OID.2.5.4.97=DE123", `CN=back\\, O=Example`,
	} {
		for _, kind := range []string{"User:", "user:"} {
			said := checkPrincipal(path.Empty(), kind+name)
			if (outcome{"warning", "openssl x509 -noout -subject -nameopt RFC2253"}).verify(t, name, said); said != nil && strings.Contains(said.Detail(), "Write ") {
				t.Errorf("The order of a copied name can differ too, but the warning proposes one: %s", said.Detail())
			}
			outcome{"warning", "only a mapping rule or a login"}.verify(t, name, said)
		}
	}

	for _, principal := range []string{
		"User:CN=Jane Doe,OU=Data Platform,L=New York", `User:CN=Doe\, Jane,O=Example\, C\=1`, `User:CN=a \= b\ ,O=Example`,
		`User:CN=app,O=Example\ `, `User:CN=app,O="Example, C=1"`, "User:CN=Doe, Jane", "User:CN=app+UID=7,O=Example",
		"User:Doe, Jane", "User:billing, O=Example", "User:team=a, role=b", "Group:CN=admins, OU=groups",
	} {
		outcome{}.verify(t, principal, checkPrincipal(path.Empty(), principal))
	}
}

func TestNameOfACertificateHasOnlyAttributesOfJava(t *testing.T) {
	// The spellings are those of Java's X500Principal.getName.
	const email = "1.2.840.113549.1.9.1=#16056140622e63"

	for name, mentions := range map[string]string{
		"emailAddress=a@b.c,CN=app,O=Shop":        email,
		"CN=app,EMAILADDRESS=a@b.c":               email,
		"E=a@b.c,CN=Jane Doe,CN=Users,DC=corp":    email,
		"CN=app+emailAddress=a@b.c":               email,
		"1.2.840.113549.1.9.1=a@b.c,CN=app":       email,
		"EMAILADDRESS=a@b.c, CN=app":              email,
		`emailAddress=a\+k@b.c,CN=app`:            "1.2.840.113549.1.9.1=#1607612b6b40622e63.",
		`EMAILADDRESS="a+k@b.c",CN=app`:           "1.2.840.113549.1.9.1=#1607612b6b40622e63.",
		"CN=app,O=Shop,street=Main 1":             `"street"`,
		"serialNumber=7,STREET=Main 1":            `"serialNumber"`,
		"CN=app,ou=web":                           `"ou"`,
		"CN=app,S=Bayern,C=DE":                    "ST in place of S",
		"CN=app,2.5.4.5=7":                        `"2.5.4.5"`,
		`CN=app,2.5.4.5=\#7`:                      `"2.5.4.5"`,
		"CN=app,OID.2.5.4.5=#130137":              `"OID.2.5.4.5"`,
		"CN=app,title=#1":                         `"title"`,
		`CN=back\\,title=Boss`:                    `"title"`,
		email + ",CN=app,jurisdictionC=DE,O=Shop": `"jurisdictionC"`,
	} {
		outcome{"warning", mentions}.verify(t, name, checkPrincipal(path.Empty(), "User:"+name))
		if whyNoMatch(kafkaapi.ACL{Principal: "User:" + name, Permission: "Deny"}, false) == "" {
			t.Errorf("A Deny for %s passes", name)
		}
	}

	// No mapping rule can have these spellings, so their own warning comes first.
	for _, principal := range []string{"user:CN=app,ou=web", "User:CN=app,ou=web "} {
		outcome{"warning", `"User:CN=app,ou=web"`}.verify(t, principal, checkPrincipal(path.Empty(), principal))
	}

	for _, name := range []string{"emailAddress=a+k@b.c,CN=app", "emailAddress=ä@b.c,CN=app", "mail=a@b.c,CN=app"} {
		if said := checkPrincipal(path.Empty(), "User:"+name); said == nil || strings.Contains(said.Detail(), "1.2.840") {
			t.Errorf("%s needs a warning without a guess of the address: %v", name, said)
		}
	}

	for _, principal := range []string{
		"User:" + email + ",CN=app,O=Shop", "User:CN=app+2.5.4.5=#130137", "User:UID=7,CN=app,STREET=Main 1,L=Ulm,ST=BW,C=DE",
		// Active Directory
		`User:CN=Doe\, Jane,OU=Service Accounts,DC=corp,DC=example,DC=com`, "User:CN=svc-kafka,CN=Users,DC=corp", `User:CORP\svc-kafka`,
		// Values that look like attributes
		`User:CN=a\,title\=b,O=Shop`, `User:CN=a\+title=b`, `User:CN="a,title=b",O=Shop`, "User:CN=role=admin,O=Shop",
		// Mapping rules
		"User:cn=app,ou=web,dc=corp", "User:emailaddress=a@b.c,cn=app", "User:emailAddress=a@b.c", "User:app@web",
		// Logins and plug-ins
		"User:team=a,role=b", "User:dGVzdA==", "User:a,b", "User:uid=jane,ou=people", "User:ABC=1,role=b", "Group:CN=admins,role=b",
	} {
		outcome{}.verify(t, principal, checkPrincipal(path.Empty(), principal))
		if why := whyNoMatch(kafkaapi.ACL{Principal: principal, Permission: "Deny"}, false); why != "" {
			t.Errorf("A Deny for %s stops: %s", principal, why)
		}
	}
}

func TestHostIsAnAddressOrARange(t *testing.T) {
	for host, want := range map[string]outcome{
		"*":                    {},
		"10.0.0.1":             {},
		"::1":                  {"warning", `Write "0:0:0:0:0:0:0:1"`},
		"2001:0DB8::1":         {"warning", `Write "2001:db8:0:0:0:0:0:1"`},
		"[2001:db8::1]":        {"warning", `Write "2001:db8:0:0:0:0:0:1"`},
		"2001:db8:0:0:0:0:0:1": {},
		"2001:db8::/32":        {},
		"::ffff:10.0.0.1":      {"warning", `Write "10.0.0.1"`},
		"10.0.0.1\n":           {"warning", `Write "10.0.0.1"`},
		"0.0.0.0":              {"warning", `Write "*"`},
		"*\t":                  {"warning", `Write "*"`},
		"10.0.0.0/8":           {},
		"":                     {"error", `"*" for every host`},
		"10.0.0.0/99":          {"error", `"10.0.0.0/24"`},
		"app1.example.com":     {"warning", "does not resolve names"},
	} {
		want.verify(t, host, checkHost(path.Empty(), host))
	}
}

func TestResourceNameFitsTypeAndPattern(t *testing.T) {
	for _, c := range []struct {
		resourceType, name, pattern string
		want                        outcome
	}{
		{"Topic", "orders", "Literal", outcome{}},
		{"Topic", "*", "Literal", outcome{}},
		{"Topic", "orders-", "Prefixed", outcome{}},
		{"Cluster", "kafka-cluster", "Literal", outcome{}},
		{"Topic", ".", "Prefixed", outcome{}},
		{"Group", "x, y", "Literal", outcome{}},
		{"Group", "x\n", "Literal", outcome{"warning", `Write "x"`}},
		{"Topic", "x ", "Literal", outcome{"warning", `Write "x"`}},
		{"Topic", "x,y", "Literal", outcome{"warning", "one ACL for each"}},
		{"Topic", "team/", "Prefixed", outcome{"warning", "letters, digits"}},
		{"Topic", "", "Literal", outcome{"error", `"*" for every resource`}},
		{"Cluster", "cluster", "Literal", outcome{"error", `"kafka-cluster"`}},
		{"Topic", "*", "Prefixed", outcome{"warning", `to "Literal"`}},
		{"Topic", "orders-*", "Literal", outcome{"warning", `resource_name to "orders-"`}},
		{"Topic", "*-orders", "Literal", outcome{"warning", "literally"}},
	} {
		c.want.verify(t, c.resourceType+" "+c.name+" "+c.pattern, checkResource(kafkaapi.ACL{ResourceType: c.resourceType, ResourceName: c.name, Pattern: c.pattern}))
	}
}

func TestOperationWithoutEffectIsAWarning(t *testing.T) {
	for pair, want := range map[[2]string]outcome{
		{"Topic", "Write"}:              {},
		{"Topic", "All"}:                {},
		{"Group", "Write"}:              {"warning", "All, Read, Describe"},
		{"Cluster", "IdempotentWrite"}:  {},
		{"Cluster", "Delete"}:           {},
		{"Cluster", "Write"}:            {"warning", "does not check Write"},
		{"SomethingNew", "Read"}:        {},
		{"TransactionalID", "Describe"}: {},
	} {
		want.verify(t, pair[0]+" "+pair[1], checkOperation(kafkaapi.ACL{ResourceType: pair[0], Operation: pair[1]}))
	}
}
