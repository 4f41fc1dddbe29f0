// SPDX-License-Identifier: MPL-2.0

package runstate

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/kafka-layout/terraform-provider-kafka/internal/kafkaapi"
	"github.com/kafka-layout/terraform-provider-kafka/internal/risk"
)

// A plan that allows deferred changes looks like an apply.
func TestRisksFailUnlessTheApplyIsCertain(t *testing.T) {
	finding := risk.Harm(risk.Outage, "orders", "Summary", "Detail.")
	for version, fails := range map[string]bool{"1.11.4": false, "1.15.0-alpha20260101": true, "1.99.0": true} {
		run, former := &Run{Risks: risk.Policy{FailOn: risk.Names()}}, new(Command)
		former.SawValidation()
		run.Command.SawConfigure(t.Context(), former, &tfprotov6.ConfigureProviderRequest{
			TerraformVersion:   version,
			ClientCapabilities: &tfprotov6.ConfigureProviderClientCapabilities{DeferralAllowed: true},
		})
		if got := run.Report(finding).HasError(); got != fails {
			t.Errorf("Terraform %s: the risk is an error: %t", version, got)
		}

		run.Command.SawApply()
		if run.Report(finding).HasError() {
			t.Errorf("Terraform %s: a risk stops an apply that has begun", version)
		}
	}
}

func TestReportNamesTheEntriesOfAcceptRisks(t *testing.T) {
	const remedy = `To make the change anyway, add "outage:orders@2027-02-08" to accept_risks or KAFKA_ACCEPT_RISKS. ` +
		`The apply also needs the entry. An entry can be a pattern, such as "*:dev-*".` + "\n\n"
	now := time.Date(2027, 1, 31, 20, 0, 0, 0, time.FixedZone("New York", -5*3600))

	for entry, want := range map[string]string{
		"outage:other@2020-01-01":  remedy,
		"outage:orders@2027-01-31": `The entry "outage:orders@2027-01-31" has expired. ` + remedy,
		"outage:orders@2027-02-01": "Accepted by accept_risks: outage:orders@2027-02-01\n",
		"*:ord*":                   "Accepted by accept_risks: *:ord*\n",
		"outage:orders@1.3.2027": `The entry "outage:orders@1.3.2027" does not count, ` +
			"because its date is not YYYY-MM-DD. " + remedy,
	} {
		run := &Run{Risks: risk.Policy{Accept: []string{entry}, Now: now}}
		got := run.Report(risk.Harm(risk.Outage, "orders", "Summary", "Detail."))[0].Detail()
		if got != "Detail.\n\n"+want+"Risk: outage:orders" {
			t.Errorf("%s: got %q", entry, got)
		}
	}
}

func TestErrorSaysIfOnlyAStricterSettingStopsThePlan(t *testing.T) {
	run := &Run{Risks: risk.Policy{FailOn: risk.Names()}}
	for name, isStricter := range map[risk.Name]bool{risk.Outage: true, risk.DataLoss: false} {
		got := run.Report(risk.NotChecked(name, "orders", "this", risk.Reason{Text: "a reason."})).Errors()
		if len(got) != 1 || strings.Contains(got[0].Detail(), "is configured to stop") != isStricter {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// configured returns the Run of a single plan or apply.
func configured(t *testing.T, version string, deferralAllowed bool) *Run {
	run, former := &Run{Kafka: new(kafkaapi.Client), Risks: risk.Policy{FailOn: risk.Names()}}, new(Command)
	former.SawValidation()
	run.Command.SawConfigure(t.Context(), former, &tfprotov6.ConfigureProviderRequest{
		TerraformVersion:   version,
		ClientCapabilities: &tfprotov6.ConfigureProviderClientCapabilities{DeferralAllowed: deferralAllowed},
	})
	return run
}

// OpenTofu 1.11.0 to 1.11.3 allow deferred changes in a plan, and send the same version as Terraform.
func TestPlanIsNotTakenForAnApply(t *testing.T) {
	finding := risk.Harm(risk.Outage, "orders", "Summary", "Detail.")
	for _, version := range []string{
		"1.11.0", "1.11.1", "1.11.2", "1.11.3", "1.11.3+build", "1.11.0-rc4", "1.12.0-dev", "1.13.0", "1.15.0-alpha20260101",
	} {
		run := configured(t, version, true)
		if !run.ChecksRisks() || !run.Report(finding).HasError() || run.Command.ExpectsApply() {
			t.Errorf("With version %s, a plan counts as an apply", version)
		}
		if !configured(t, version, false).Command.ExpectsPlan() {
			t.Errorf("A plan of Terraform %s is not known as one", version)
		}

		run.Command.SawApply()
		if run.ChecksRisks() {
			t.Errorf("With version %s, risks are checked after the first write", version)
		}
	}

	for _, version := range []string{"1.11.4", "1.11.10", "1.11.30", "1.12.0", "1.13.1", "1.15.5", "1.16.0", "1.16.1"} {
		if configured(t, version, true).ChecksRisks() {
			t.Errorf("With version %s, the apply of a saved plan checks risks", version)
		}
	}
}

// The expectations of the acceptance tests follow AnnouncesApply, so it must agree with the apply.
func TestOnlyListedVersionsSkipTheChecksInAnApply(t *testing.T) {
	for version, isListed := range map[string]bool{
		"1.11.4": true, "1.17.0": true, "1.17.3": true, "1.17.12": true,
		"1.10.5": false, "1.11.3": false, "1.17.0-rc1": false, "1.18.0": false, "1.170.0": false, "2.17.0": false, "": false,
		"1.13.0": false, // OpenTofu sends it since 1.12
	} {
		if got := AnnouncesApply(version); got != isListed {
			t.Errorf("Version %q announces its apply: %t", version, got)
		}
		if got := configured(t, version, true).ChecksRisks(); got == isListed {
			t.Errorf("With version %q, the apply of a saved plan checks risks: %t", version, got)
		}
		if !configured(t, version, false).ChecksRisks() {
			t.Errorf("With version %q, a command that allows no deferred changes skips the checks", version)
		}
	}
}
