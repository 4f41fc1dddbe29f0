// SPDX-License-Identifier: MPL-2.0

package cli

import (
	"fmt"
	"strings"
)

// ProviderBlock returns the required_providers and provider blocks for brokers (host:port). Further
// lines of HCL are added to the provider block.
func ProviderBlock(brokers []string, attributes ...string) string {
	return fmt.Sprintf(`terraform {
  required_providers {
    kafka = { source = "kafka-layout/kafka" }
  }
}

provider "kafka" {
  bootstrap_servers = ["%s"]
  %s
}
`, strings.Join(brokers, `", "`), strings.Join(attributes, "\n  "))
}
