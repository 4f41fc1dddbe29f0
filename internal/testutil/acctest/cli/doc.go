// SPDX-License-Identifier: MPL-2.0

// Package cli runs the Terraform CLI with the provider binary. Use it to test exit codes, printed
// text, logs, saved plans, state files and signals, which in-process tests cannot cover.
//
// A test creates a [Workspace], writes files and runs commands:
//
//	w := cli.New(t)
//	w.Write("main.tf", configuration)
//	w.Run("apply", "-auto-approve").Succeeds()
//
// The tests run only if TF_ACC is set. They use the CLI in TF_ACC_TERRAFORM_PATH, or terraform in
// PATH.
package cli
