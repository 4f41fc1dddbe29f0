// SPDX-License-Identifier: MPL-2.0

package scramuser_test

import (
	"encoding/base64"
	"os"
	"strings"
	"testing"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/testbed"
)

func base64Of(secret []byte) string { return base64.StdEncoding.EncodeToString(secret) }

// The examples work, and neither a log, an output, a plan file nor the state has the password, the
// salted password or the salt.
func TestAccUserScramCredential_examples(t *testing.T) {
	const password, other = "canary-of-billing", "canary-of-web"
	h := acctest.NewHarness(t, testbed.Shared(t))
	w := cli.New(t)
	w.FailOnRisks()
	w.Write("provider.tf", cli.ProviderBlock(h.Requests.BootstrapServers()))
	example := func(name string, edit ...string) {
		text, err := os.ReadFile("../../../examples/resources/kafka_user_scram_credential/" + name)
		if err != nil {
			t.Fatal(err)
		}
		w.Write(name, strings.NewReplacer(edit...).Replace(string(text)))
	}
	w.Setenv("TF_LOG", "TRACE")
	w.Setenv("TF_LOG_PATH", w.Path("trace.log"))
	w.Setenv("TF_VAR_billing_password", password)
	w.Setenv("TF_VAR_web_password", other)
	example("resource-01-write-only.tf")
	example("resource-02-both-mechanisms.tf")
	w.Scan(w.Run("plan", "-out=plan.out").Succeeds()).Hides("SCRAM-SHA-512", password, other)
	w.ScanFile("plan.out").Hides("SCRAM-SHA-512", password)
	w.Scan(w.Run("apply", "plan.out").Succeeds()).Hides("3 added", password, other)
	expect(h, "billing", stored{sha512: 4096})
	expect(h, "web", stored{sha256: 4096, sha512: 4096})

	// Another password without another version is not written.
	w.Setenv("TF_VAR_billing_password", password+"-2")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	example("resource-01-write-only.tf", `"1"`, `2`)
	w.Run("apply", "-auto-approve").Succeeds().Says("0 added, 1 changed, 0 destroyed")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)

	w.Run("state", "rm", "kafka_user_scram_credential.billing").Succeeds()
	example("import-by-string-id.tf")
	w.Run("plan").Exits(cli.Failed).Says("Risk: overwrite:credential/billing")
	w.AcceptRisks("overwrite:credential/billing")
	w.Run("plan", "-out=import").Succeeds().Says("1 to import, 0 to add")
	w.Run("apply", "import").Succeeds()
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)

	secrets := secretsOf(t, h.Requests)
	w.ScanFile("terraform.tfstate").Hides("SCRAM-SHA-512", append(secrets, password)...)
	w.Run("destroy", "-auto-approve").Succeeds()
	expect(h, "billing", stored{})
	w.ScanFile("trace.log").Hides("AlterUserScramCredentials", append(secrets, password, other)...)
}
