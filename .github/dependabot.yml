# SPDX-License-Identifier: MPL-2.0
version: 2
updates:
  # The provider's own modules. Security updates come at once, others when a week has shown no problem.
  - package-ecosystem: gomod
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      aws: { patterns: ["github.com/aws/*"] }
      terraform: { patterns: ["github.com/hashicorp/*"] }
      others: { patterns: ["*"], update-types: [minor, patch] }

  # Linters, generators and release tools: one module per tool.
  - package-ecosystem: gomod
    directories: ["/tools/*"]
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    # Go marks the tools as indirect, which Dependabot skips by default. GoReleaser is pinned.
    allow:
      - { dependency-name: github.com/CycloneDX/cyclonedx-gomod, dependency-type: all }
      - { dependency-name: github.com/golangci/golangci-lint/v2, dependency-type: all }
      - { dependency-name: github.com/google/go-licenses/v2, dependency-type: all }
      - { dependency-name: github.com/hashicorp/terraform-plugin-docs, dependency-type: all }
      - { dependency-name: github.com/opentofu/opentofu, dependency-type: all }
      - { dependency-name: github.com/rhysd/actionlint, dependency-type: all }
      - { dependency-name: github.com/vale-cli/vale/v3, dependency-type: all }
      - { dependency-name: golang.org/x/vuln, dependency-type: all }
      - { dependency-name: gotest.tools/gotestsum, dependency-type: all }
    groups:
      tools: { patterns: ["*"] }

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      actions: { patterns: ["*"] }
