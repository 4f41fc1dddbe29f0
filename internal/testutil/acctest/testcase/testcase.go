// SPDX-License-Identifier: MPL-2.0

// Package testcase has the parts that the tests with terraform-plugin-testing share.
//
// Each resource has such a test, TestAcc<Resource>_standard: create, update, drift, import and
// destroy. After each step, the library checks that the plan is empty. These tests use no feature
// that Terraform 1.5 lacks, and no more than three brokers.
package testcase

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/terraformcli"
)

// Factories run the provider in the process of the test.
var Factories = map[string]func() (tfprotov6.ProviderServer, error){
	"kafka": func() (tfprotov6.ProviderServer, error) { return provider.NewServer("test")(), nil },
}

// ProviderBlock returns the provider block for brokers (host:port).
func ProviderBlock(brokers []string) string {
	return fmt.Sprintf("provider \"kafka\" {\n  bootstrap_servers = [\"%s\"]\n}\n", strings.Join(brokers, `", "`))
}

// Example returns an example of a resource from the documentation.
func Example(t testing.TB, typeName, file string) string {
	t.Helper()
	root, err := terraformcli.Root(t.Context())
	if err != nil {
		t.Fatal(err)
	}

	text, err := os.ReadFile(filepath.Join(root, "examples", "resources", typeName, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Plans returns a check that a step plans this action for a resource.
func Plans(address string, action plancheck.ResourceActionType) resource.ConfigPlanChecks {
	return resource.ConfigPlanChecks{PreApply: []plancheck.PlanCheck{plancheck.ExpectResourceAction(address, action)}}
}

// Check returns a check for a function that reads the cluster and fails the test itself.
func Check(expect func()) resource.TestCheckFunc {
	return func(*terraform.State) error {
		expect()
		return nil
	}
}

// ImportBlock returns a step that plans a configuration with an import block for the resource. The
// plan must import the resource and must not change it.
func ImportBlock(address, config string) resource.TestStep {
	return resource.TestStep{
		ResourceName:           address,
		Config:                 config,
		ImportState:            true,
		ImportStateKind:        resource.ImportBlockWithID,
		ImportStateConfigExact: true,
	}
}
