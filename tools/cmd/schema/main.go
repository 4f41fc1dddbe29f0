// SPDX-License-Identifier: MPL-2.0

// Command schema prints the schemas of the provider as JSON. The documentation is generated from
// this file, and its diff shows schema changes in reviews.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/schemajson"
)

func main() {
	server := provider.NewServer("schema")()
	if err := schemajson.Write(context.Background(), os.Stdout, "kafka", server); err != nil {
		fmt.Fprintln(os.Stderr, "schema:", err)
		os.Exit(1)
	}
}
