// SPDX-License-Identifier: MPL-2.0

// Command terraform prints the path of a Terraform or OpenTofu CLI, and installs one where there is
// none.
//
//	terraform [-cli terraform|tofu] [-export]
//
// With -export it prints shell commands that set the variables with which terraform-plugin-testing
// uses the CLI.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/kafka-layout/terraform-provider-kafka/internal/testutil/terraformcli"
)

func main() {
	name := flag.String("cli", "", `use only "terraform" or only "tofu"`)
	export := flag.Bool("export", false, "print shell commands that set the variables of terraform-plugin-testing")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	cli, err := terraformcli.Find(ctx, *name, func(line string) { fmt.Fprintln(os.Stderr, line) })
	stop()
	switch {
	case err != nil:
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	case *export:
		fmt.Println(exports(cli.Environment()))
	default:
		fmt.Println(cli.Path)
	}
}

// exports returns shell commands that export variables, each given as NAME=value.
func exports(variables []string) string {
	var commands strings.Builder
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		fmt.Fprintf(&commands, "export %s='%s'\n", name, strings.ReplaceAll(value, "'", `'\''`))
	}
	return commands.String()
}
