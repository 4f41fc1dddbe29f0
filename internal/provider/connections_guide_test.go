// SPDX-License-Identifier: MPL-2.0

package provider_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed/listeners"
)

// guideLogin is a login of the guide "Connect to your cluster", which has a provider block and variables for it.
type guideLogin struct {
	example, listener string
	// replace has pairs of a text in the example and its value in the test.
	replace []string
	// privateCA is set if the example expects a public CA, which the test does not have.
	privateCA bool
	// rejection is the expected error, if no broker of a test can accept the login.
	rejection string
}

func (h *secured) guideLogins() []guideLogin {
	user := []string{`"terraform"`, `"` + listeners.User + `"`, "=terraform", "=" + listeners.User}
	const tokenURL = "https://login.example.com/realms/kafka/protocol/openid-connect/token"

	logins := []guideLogin{
		{example: "apache-kafka-scram", listener: listeners.SecureSASL, replace: user},
		{example: "apache-kafka-mtls", listener: listeners.MutualTLS},
		{
			example: "apache-kafka-oauth", listener: listeners.SecureSASL, privateCA: true,
			replace: []string{tokenURL, h.Tokens.SecureTokenURL()},
		},
		{example: "msk-iam", listener: listeners.SecureSASL, privateCA: true, rejection: "rejected the AWS_MSK_IAM token"},
	}
	if h.KDC == nil {
		return logins
	}

	// The listener of Kerberos has no TLS.
	return append(logins, guideLogin{example: "apache-kafka-kerberos", listener: listeners.Kerberos, replace: append(user,
		"EXAMPLE.COM", "TESTBED.KAFKA", "/etc/security/keytabs/terraform.keytab", h.KDC.Keytab(listeners.User),
		"tls               = {}", "", "KAFKA_TLS_ENABLED=true", "KAFKA_TLS_ENABLED=false",
	)})
}

var exampleAddress = regexp.MustCompile(`[\w.-]+\.com:\d+`)

// guideWorkspace returns a workspace with the files of an example, and with the secrets that they name.
func (h *secured) guideWorkspace(t *testing.T, login guideLogin) *cli.Workspace {
	t.Helper()
	clearEnvironment(t)
	w := cli.New(t)

	replacer := strings.NewReplacer(append(login.replace, "/etc/kafka", w.Path("."))...)
	for _, name := range []string{"main.tf", "env.sh"} {
		text, err := os.ReadFile(filepath.Join("../../examples/connections", login.example, name))
		if err != nil {
			t.Fatal(err)
		}
		w.Write(name, replacer.Replace(exampleAddress.ReplaceAllString(string(text), h.Servers(t, login.listener)[0])))

		if name == "main.tf" && !strings.Contains(string(text), "required_providers") {
			w.Write("versions.tf", "terraform {\n  required_providers {\n    kafka = { source = \"kafka-layout/kafka\" }\n  }\n}\n")
		}
	}

	w.Write("ca.pem", string(h.Authority.PEM()))
	w.Write("terraform.pem", string(h.Client.CertificatePEM()))
	w.Write("terraform.key", h.encryptedKey(t))
	for _, secret := range []struct{ file, variable, value string }{
		{"password", "kafka_password", listeners.Password},
		{"passphrase", "key_passphrase", passphrase},
		{"client-secret", "client_secret", listeners.ClientSecret},
	} {
		w.Write(secret.file, secret.value+"\n")
		w.Setenv("TF_VAR_"+secret.variable, secret.value)
	}

	w.Setenv("PROVIDER", cli.Provider(t))
	w.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	w.Setenv("AWS_ACCESS_KEY_ID", "AKIDCANARY")
	w.Setenv("AWS_SECRET_ACCESS_KEY", "canary-aws-secret")
	if login.privateCA {
		w.Setenv("KAFKA_TLS_CA_CERTIFICATE", w.Path("ca.pem"))
	}
	if h.KDC != nil {
		w.Setenv("KRB5_CONFIG", h.KDC.Config())
	}
	return w
}

const unreadBlock = "This command does not read the provider block in main.tf"

// Each login of the guide works as a provider block for Terraform, and as variables for the two commands.
func (h *secured) connectsAsInTheGuide(t *testing.T) {
	topic := h.UniqueTopic(t, 1, 1)

	for _, login := range h.guideLogins() {
		t.Run(login.example, func(t *testing.T) {
			w := h.guideWorkspace(t, login)
			status, export := `. ./env.sh; "$PROVIDER" status`, `. ./env.sh; "$PROVIDER" export topics -name-regex `+topic

			if login.rejection != "" {
				w.Write("cluster.tf", `data "kafka_cluster" "this" {}`)
				w.Run("plan").Exits(1).Says(login.rejection).SaysNot(unreadBlock)
				w.Shell(status).Exits(1).Says(login.rejection, unreadBlock)
				w.Shell(export).Exits(1).Says(login.rejection, unreadBlock)
				return
			}

			w.Shell(status).Succeeds().Says("BROKER")
			w.Shell(export).Succeeds()
			w.Run("plan").Succeeds().Says("1 to import, 0 to add, 0 to change")
		})
	}
}

// The commands name the variable that is missing, because they cannot use an attribute.
func (h *secured) namesVariablesInCommands(t *testing.T) {
	w := h.guideWorkspace(t, h.guideLogins()[0])

	for variable, remedy := range map[string]string{
		"KAFKA_TLS_ENABLED":        "Set KAFKA_TLS_ENABLED=true.",
		"KAFKA_TLS_CA_CERTIFICATE": "Set KAFKA_TLS_CA_CERTIFICATE to",
		"KAFKA_SASL_MECHANISM":     "Set KAFKA_SASL_MECHANISM",
	} {
		for _, command := range []string{"status", "export"} {
			w.Shell(`. ./env.sh; unset `+variable+`; "$PROVIDER" `+command).Exits(1).Says(remedy, unreadBlock)
		}
	}
}

func TestAccCommandsNameTheVariableOfAWrongCluster(t *testing.T) {
	clearEnvironment(t)
	w := cli.New(t)
	w.Setenv("PROVIDER", cli.Provider(t))
	w.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(testbed.Shared(t).BootstrapServers(), ","))
	w.Setenv("KAFKA_CLUSTER_ID", "5L6g3nShT-eMCtK--X86sw")

	for _, command := range []string{"status", "export"} {
		w.Shell(`"$PROVIDER" ` + command).Exits(1).Says("Correct KAFKA_BOOTSTRAP_SERVERS or KAFKA_CLUSTER_ID")
	}
}

// A user who has only a provider block learns why the commands do not connect.
func TestAccCommandsSayThatTheyDoNotReadTheBlock(t *testing.T) {
	clearEnvironment(t)
	w := cli.New(t)
	w.Setenv("PROVIDER", cli.Provider(t))

	for _, command := range []string{"status", "export", "export -dir new"} {
		w.Write("main.tf", `provider "aws" {}`)
		w.Shell(`"$PROVIDER" ` + command).Exits(1).SaysNot("does not read")

		w.Write("main.tf", cli.ProviderBlock([]string{"127.0.0.1:1"}))
		w.Shell(`"$PROVIDER" ` + command).Exits(1).Says(unreadBlock)
	}
}
