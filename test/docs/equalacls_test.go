// SPDX-License-Identifier: MPL-2.0

package docs_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/acctest/cli"
)

// aclsByRole declares Describe for User:shop twice. The argument is the provider of the writers.
const aclsByRole = `
resource "kafka_acl" "readers" {
  for_each = { for i, pair in setproduct(["User:billing", "User:shop"], ["Read", "Describe"]) : i => pair }

  acl_principal       = each.value[0]
  acl_operation       = each.value[1]
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = "invoices"
}

resource "kafka_acl" "writers" {
  provider = %s
  for_each = toset(["Write", "Describe"])

  acl_principal       = "User:shop"
  acl_operation       = each.key
  acl_permission_type = "Allow"
  resource_type       = "Topic"
  resource_name       = "invoices"
}
`

// The errors about equal ACLs show the for_each of the guide, and its steps delete no ACL.
func TestAccGuide_equalACLs(t *testing.T) {
	const page = "templates/guides/move-from-another-provider.md"
	configurations, _ := codeOf(t, page)
	forget := regexp.MustCompile(`(?m)^ *terraform (state rm .*)$`).FindStringSubmatch(pageText(t, page))
	if len(configurations) != 1 || forget == nil {
		t.Fatalf("the guide has %d configurations and the command %q; this test plays one of each", len(configurations), forget)
	}
	forEach := regexp.MustCompile(`for_each = .*`).FindString(configurations[0])

	h, w := newCluster(t, "invoices"), cli.New(t)
	w.FailOnRisks()
	w.Setenv("KAFKA_BOOTSTRAP_SERVERS", strings.Join(h.Requests.BootstrapServers(), ","))
	w.Write("provider.tf", requiredProviders+`provider "kafka" { alias = "other" }`)

	w.Write("main.tf", fmt.Sprintf(aclsByRole, "kafka"))
	w.Run("plan").Exits(cli.Failed).Says("Two resources own the ACL", forEach)

	// Two aliases do not see each other's resources, so they leave a state like that of another provider.
	w.Write("main.tf", fmt.Sprintf(aclsByRole, "kafka.other"))
	w.Run("apply", "-auto-approve").Succeeds()
	w.Write("main.tf", fmt.Sprintf(aclsByRole, "kafka"))
	w.Run("plan").Exits(cli.Failed).Says("State has the ACL", forEach)
	w.Run("plan", "-refresh=false").Exits(cli.Failed).Says("State has the ACL", forEach)

	w.Write("main.tf", configurations[0])
	w.Run(strings.Fields(forget[1])...).Succeeds()
	w.Run("apply", "-auto-approve").Succeeds().Says("5 added, 0 changed, 0 destroyed")
	w.Run("plan", "-detailed-exitcode").Exits(cli.NoChanges)
	if h.Requests.Count(kmsg.DeleteACLs.Int16()) > 0 {
		t.Errorf("The steps have deleted an ACL:\n%s", h.Requests)
	}

	w.Run("destroy", "-auto-approve").Succeeds()
}
