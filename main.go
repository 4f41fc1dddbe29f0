// SPDX-License-Identifier: MPL-2.0

// Command terraform-provider-kafka is the Terraform provider for Apache Kafka.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"time"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6/tf6server"

	"github.com/kafka-layout/terraform-provider-kafka/internal/export"
	"github.com/kafka-layout/terraform-provider-kafka/internal/provider"
	"github.com/kafka-layout/terraform-provider-kafka/internal/status"
)

// Set by the release build through -ldflags.
var (
	version = "dev"
	commit  = ""
)

const usage = `terraform-provider-kafka is the Terraform provider for Apache Kafka. Terraform starts it.

Usage:
  terraform-provider-kafka export    Write the configuration of an existing cluster, or list its objects
  terraform-provider-kafka status    Show the brokers and the reassignments
  terraform-provider-kafka [options]

Options:
`

// untilInterrupt returns the context of a command. A second interrupt ends the process at once.
func untilInterrupt() context.Context {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	return ctx
}

// delaySIGTERM keeps the provider running for ten seconds after SIGTERM. Some CI systems send it to all processes of a
// cancelled job, and Terraform then needs the provider to end its writes. The plugin library already ignores SIGINT.
func delaySIGTERM() {
	terminated, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	context.AfterFunc(terminated, func() { time.AfterFunc(10*time.Second, func() { os.Exit(1) }) })
}

func main() {
	if commit != "" {
		version += "+" + commit // build metadata, as semantic versioning writes it
	}
	if len(os.Args) > 1 && os.Args[1] == "export" {
		os.Exit(export.Run(untilInterrupt(), version, os.Args[2:], os.Stdout, os.Stderr))
	}
	if len(os.Args) > 1 && os.Args[1] == "status" {
		os.Exit(status.Run(untilInterrupt(), os.Args[2:], os.Stdout, os.Stderr))
	}
	flag.Usage = func() {
		fmt.Fprint(flag.CommandLine.Output(), usage)
		flag.PrintDefaults()
	}
	debug := flag.Bool("debug", false, "wait for a debugger and print TF_REATTACH_PROVIDERS")
	showVersion := flag.Bool("version", false, "print the version")
	flag.Parse()
	if *showVersion {
		fmt.Println("terraform-provider-kafka", version)
		return
	}
	if !*debug {
		provider.QuietSDKLogs()
		delaySIGTERM()
	}

	ballast := provider.Ballast()

	var options []tf6server.ServeOpt
	if *debug {
		options = append(options, tf6server.WithManagedDebug())
	}
	if err := tf6server.Serve("registry.terraform.io/kafka-layout/kafka", provider.NewServer(version), options...); err != nil {
		log.Fatal(err)
	}
	runtime.KeepAlive(ballast)
}
