# SPDX-License-Identifier: MPL-2.0

SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := default

BIN    := bin
SCHEMA := internal/provider/testdata/schema.json

# Tools have modules of their own, so that their dependencies stay out of the provider's.
tool = go tool -modfile=tools/$(1)/go.mod $(1)

# Narrow a test run: make testacc PKG=./internal/resources/topicconfig RUN=TestAccTopicConfig_standard
PKG      ?= ./...
RUN      ?=
PARALLEL ?= 4

# A $ in a regular expression is no variable of make.
override RUN := $(value RUN)

# RACE=0 runs tests without the race detector, which is faster.
RACE ?= 1

# Below these numbers a full run fails; a run that was narrowed or has another Kafka is not held to them.
MINIMUM := test/minimum.json
narrowed := $(or $(RUN),$(filter-out ./...,$(PKG)))
minimum  = $(if $(narrowed)$(TESTBED_KAFKA_VERSION),,-minimum $(MINIMUM) -require $(1))

# Terraform reads its CLI configuration from an empty file unless the variable names an existing
# one: a developer's dev_overrides stay out, and a path to a missing file makes every command print
# a warning. `make install` writes the other file, which is for the developer's own Terraform.
EMPTY_TFRC := $(CURDIR)/$(BIN)/empty.tfrc
INSTALLED_TFRC := $(CURDIR)/$(BIN)/installed.tfrc
export TF_CLI_CONFIG_FILE := $(or $(filter-out $(INSTALLED_TFRC),$(wildcard $(TF_CLI_CONFIG_FILE))),$(EMPTY_TFRC))
export CHECKPOINT_DISABLE := 1

# Compilers, linters and tests use less CPU time if they collect garbage less often.
export GOGC ?= 400

# Go cannot tell whether brokers have changed, so it must not reuse the results of tests.
rerun := -count=1

# $(1) are the kinds of tests that must reach their minimum. make lint has the checks of go vet.
# Tests wait for brokers, so two cores can run the tests of four packages, or of five without the slow ones.
gotest = $(call tool,gotestsum) --format-icons=text --format-hide-empty-pkg $(if $(short),--hide-summary=skipped) \
  --jsonfile $(BIN)/test-events.json.$$$$ --post-run-command '$(BIN)/testreport $(if $(1),$(minimum))' -- \
  $(rerun) $(or $(short),$(if $(filter 1,$(RACE)),-race)) -vet=off -ldflags=-w -timeout 60m -p $(if $(short),5,4) -parallel $(PARALLEL)

# The longest packages start first, so that none of them waits alone at the end.
longest := $(addprefix ./internal/,resources/topicassignment resources/brokerconfig resources/topicconfig resources/topic) \
  ./test/permissions $(addprefix ./internal/,kafkaapi reassign/throttle provider testutil/testbed) $(addprefix ./test/,faults tiered platforms docs)

# CLI=tofu runs acceptance tests with OpenTofu, CLI=terraform with Terraform. Without it the first
# that is installed is used.
CLI ?=

# Runs the command after it against one cluster that all packages share.
on-shared-cluster = variables=$$(go run ./tools/cmd/terraform -export -cli "$(CLI)") && eval "$$variables" && \
  TF_ACC=1 $(BIN)/testbed run --

##@ Everyday

.PHONY: default
default: fmt lint install generate ## Format, lint, install and generate: what a change needs before it is committed

.PHONY: help
help: ## Show this help
	@awk 'BEGIN {FS = ":.*## "} /^##@/ {printf "\n%s\n", substr($$0, 5)} /^[a-z-]+:.*## / {printf "  %-18s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

.PHONY: build
build: have-go ## Build the provider into bin/
	go build -o $(BIN)/ .

# Terraform and OpenTofu look for providers in this directory before they ask their registries. The
# version is the one on top of the changelog.
PLUGINS := $(HOME)/.terraform.d/plugins
installed_version = $(shell awk '{ print $$2; exit }' CHANGELOG.md)
installed = "$(PLUGINS)"/registry.{terraform.io,opentofu.org}/kafka-layout/kafka/$(installed_version)/$(shell go env GOOS)_$(shell go env GOARCH)
gobin = $(or $(shell go env GOBIN),$(shell go env GOPATH)/bin)
binary = terraform-provider-kafka$(shell go env GOEXE)

.PHONY: install
install: have-go ## Install the provider where terraform init finds it, and into GOBIN
	go install .
	@for directory in $(installed); do mkdir -p "$$directory"; install "$(gobin)/$(binary)" "$$directory"; done
	@mkdir -p $(BIN)
	@printf '%s\n' 'provider_installation {' \
	  '  dev_overrides { "kafka-layout/kafka" = "$(gobin)" }' \
	  '  filesystem_mirror { path = "$(PLUGINS)" }' \
	  '  direct { exclude = ["kafka-layout/kafka"] }' \
	  '}' > "$(INSTALLED_TFRC)"
	@printf '%s\n' >&2 'Installed kafka-layout/kafka $(installed_version) in $(PLUGINS). Run terraform init in your configuration.' \
	  'If its lock file has the checksum of an earlier build, run this there first:' \
	  '  terraform providers lock -fs-mirror="$(PLUGINS)" kafka-layout/kafka' \
	  'Optional: with this variable, plan and apply always use the latest build.'
	@echo 'export TF_CLI_CONFIG_FILE="$(INSTALLED_TFRC)"'

# One build that stays, of any version, keeps Terraform from asking the Registry.
.PHONY: uninstall
uninstall: installed_version := *
uninstall: have-go ## Remove the installed provider, so that terraform init asks the Registry again
	rm -rf $(installed) "$(gobin)/$(binary)"
	@printf '%s\n' >&2 'In each configuration, delete .terraform/providers and the block of kafka-layout/kafka in .terraform.lock.hcl.' \
	  'If you have set the TF_CLI_CONFIG_FILE that make install prints, unset it. Then run terraform init.'

.PHONY: fmt
fmt: have-go $(EMPTY_TFRC) ## Format Go files, and Terraform files in examples/
	gofmt -s -w $$(git ls-files -co --exclude-standard '*.go')
	@terraform=$$(go run ./tools/cmd/terraform) && "$$terraform" fmt -recursive examples

.PHONY: generate
generate: have-go $(EMPTY_TFRC) ## Generate the golden schema and docs/
	@mkdir -p $(BIN) $(dir $(SCHEMA))
	go run ./tools/cmd/schema > $(BIN)/schema.json
	cp $(BIN)/schema.json $(SCHEMA)
	$(call tool,tfplugindocs) generate --provider-name kafka --rendered-provider-name Kafka --providers-schema $(SCHEMA)

.PHONY: clean
clean: ## Remove what was built
	rm -rf $(BIN) dist

##@ Checks

.PHONY: lint
lint: lint-headers lint-go lint-workflows lint-examples lint-docs lint-links lint-prose ## All linters: licence headers, Go and its layers, workflows, examples, docs, links, plain English

.PHONY: lint-headers
lint-headers:
	@missing=$$(git ls-files -co --exclude-standard -- '*.go' '*.java' '*.sh' '*.yml' '*.yaml' '*.xml' GNUmakefile .ci/run ':!examples' | \
	  while read -r file; do [ ! -f "$$file" ] || head -n 3 "$$file" | grep -q 'SPDX-License-Identifier: MPL-2.0' || echo "  $$file"; done); \
	if [ -n "$$missing" ]; then printf 'No "SPDX-License-Identifier: MPL-2.0" in the first three lines of:\n%s\n' "$$missing"; exit 1; fi

# Its linter govet has all the checks of go vet.
.PHONY: lint-go
lint-go: have-go
	$(call tool,golangci-lint) run $(PKG)

.PHONY: lint-workflows
lint-workflows: have-go
	$(call tool,actionlint)
	$(call tool,actionlint) examples/ci/github-actions.yml
	@for script in .ci/run tools/*.sh; do bash -n $$script; done

.PHONY: lint-examples
lint-examples: have-go $(EMPTY_TFRC)
	@terraform=$$(go run ./tools/cmd/terraform) && "$$terraform" fmt -check -diff -recursive examples

.PHONY: lint-docs
lint-docs: have-go $(EMPTY_TFRC)
	$(call tool,tfplugindocs) validate --provider-name kafka --providers-schema $(SCHEMA)

# Links in templates/ are relative to docs/, where they are checked.
.PHONY: lint-links
lint-links: have-go
	@go run ./tools/cmd/links $(filter-out templates/%,$(wildcard $(shell git ls-files -co --exclude-standard -- '*.md')))

# mistakes.md has one mistake in each paragraph, for each rule: if Vale does not find them all, it
# checks nothing.
prose = $(wildcard $(shell git ls-files -co --exclude-standard -- '*.md' '*.go'))
mistakes := tools/vale/mistakes.md

.PHONY: lint-prose
lint-prose: have-go ## Check the English of docs, comments and messages (narrow with prose="FILE...")
	@rm -rf $(BIN)/messages && mkdir -p $(BIN)/messages
	$(if $(filter %.go,$(prose)),@go run ./tools/cmd/messages -out $(BIN)/messages $(filter %.go,$(prose)))
	@$(call tool,vale) $(filter-out $(mistakes),$(prose)) $(BIN)/messages
	@found=$$($(call tool,vale) --no-exit --output=line $(mistakes) | cut -d: -f2 | sort -u | wc -l); \
	if [ "$$found" -ne "$$(grep -c . $(mistakes))" ]; then echo "Vale finds only $$found mistakes in $(mistakes)"; exit 1; fi

.PHONY: check-docs
check-docs: generate ## Fail if docs/ or the golden schema is not what generate makes
	@git diff --exit-code -- docs $(SCHEMA) || { echo "Run 'make generate' and commit the result."; exit 1; }
	@untracked=$$(git ls-files --others --exclude-standard -- docs $(SCHEMA)); \
	if [ -n "$$untracked" ]; then printf "Generated but not committed:\n%s\nRun 'make generate' and commit the result.\n" "$$untracked"; exit 1; fi

.PHONY: vuln
vuln: have-go ## Look for known vulnerabilities that the code reaches
	@report=$$($(call tool,govulncheck) ./... 2>&1) && code=0 || code=$$?; \
	if [ $$code -ne 0 ] && grep -qE 'fetching vulnerabilities: .*(no such host|connection refused|i/o timeout|network is unreachable|deadline exceeded)' <<< "$$report"; \
	then echo "govulncheck: NOT RUN (no database)"; \
	else printf '%s\n' "$$report"; exit $$code; fi

##@ Tests

# It compiles as test-all does with RACE=0, so both share one compilation. It skips the packages that have not changed.
.PHONY: test-quick
test-quick: short := -short
test-quick: rerun :=
test-quick: have-go $(EMPTY_TFRC) $(BIN)/testreport ## The tests that need no broker, Java or Terraform, without the slow ones
	@TESTBED=none SIMULATION_RUNS=10 $(call gotest,) $(if $(RUN),-run '$(RUN)') -skip '^TestAcc' $(PKG)

.PHONY: test test-all
test: short := -short
# Without inlining and debug data, this module compiles in a third less time. The variable also reaches the builds
# inside tests, so all share one compilation. test-all tests the code as it is released.
test: export GOFLAGS += '-gcflags=github.com/kafka-layout/terraform-provider-kafka/...=-l -dwarf=false'
test: ## Unit and acceptance tests without the slow ones (on another Kafka: TESTBED_KAFKA_VERSION=3.7.2 or 3.9.2-zookeeper)
test-all: ## All tests, also those that start other versions of Kafka or stop brokers, with the race detector
test-all: $(BIN)/conftest/bin/conftest
test test-all: have-test-tools $(EMPTY_TFRC) $(BIN)/testreport $(BIN)/testbed
	@$(on-shared-cluster) $(call gotest,unit$(comma)acceptance) $(if $(RUN),-run '$(RUN)') $(if $(narrowed),,$(longest)) $(PKG)

.PHONY: test-unit
test-unit: have-test-tools $(EMPTY_TFRC) $(BIN)/testreport ## All tests but the acceptance tests; packages that need brokers start their own
	@$(call gotest,unit) $(if $(RUN),-run '$(RUN)') -skip '^TestAcc' $(PKG)

# Packages without acceptance tests need not be linked.
accepting = $(sort $(dir $(shell grep -rl --include='*_test.go' '^func TestAcc' ./internal ./test ./tools/cmd)))

.PHONY: testacc
testacc: have-test-tools $(EMPTY_TFRC) $(BIN)/testreport $(BIN)/testbed ## Acceptance tests only (narrow with PKG and RUN; CLI=tofu for OpenTofu)
	@$(on-shared-cluster) $(call gotest,acceptance) -run '$(or $(RUN),^TestAcc)' $(if $(narrowed),$(PKG),$(accepting))

# The CLI is installed first, because the tests may have no network.
.PHONY: testacc-docker
testacc-docker: have-test-tools ## Acceptance tests on brokers in Docker; as root, with a temporary engine if none runs
	@go run ./tools/cmd/terraform -cli "$(CLI)" > /dev/null
	@tools/with-docker.sh $(MAKE) --no-print-directory testacc

# 1 for all versions of Kafka, or one of them: make test-compat COMPAT=3.0.2.
COMPAT ?= 1

# In the package's own directory, as go test shows what a package that passed has printed there
# only.
.PHONY: test-compat
test-compat: have-jvm ## Configs and replica moves on Kafka 2.2 to 4.4, KRaft and ZooKeeper, plans on 3.0, and a table of the outcomes
	@cd test/compat && COMPAT='$(COMPAT)' go test -vet=off -count=1 -timeout 60m -run '^TestCompat$$'

# 1 for the default version of Kafka, or another one: make test-configs CONFIGS=3.9.2.
CONFIGS ?= 1

.PHONY: test-configs
test-configs: have-jvm ## Try mistyped values of all configs on real brokers, and compare the harm with the plan (CONFIGS)
	@cd test/configs && CONFIGS='$(CONFIGS)' go test -vet=off -count=1 -timeout 90m -exec ../../tools/with-small-volume.sh -v

# The seed of a failed run is in its name: make test-faults RUNS=1 CLI_RUNS=0 SEED=42.
RUNS     ?= 500
CLI_RUNS ?= 25
SEED     ?= 1

.PHONY: test-faults
test-faults: have-jvm $(EMPTY_TFRC) ## Random runs with network faults and failed disks, and a killed provider between any two requests (RUNS, CLI_RUNS, SEED)
	@variables=$$(go run ./tools/cmd/terraform -export -cli "$(CLI)") && eval "$$variables" && cd test/faults && \
	TF_ACC=1 FAULTS_RUNS=$(RUNS) FAULTS_CLI_RUNS=$(CLI_RUNS) FAULTS_SEED=$(SEED) go test -vet=off -count=1 -v -timeout 6h -parallel 12 | grep --line-buffered -v '^=== '

.PHONY: test-faults-quick
test-faults-quick: have-jvm $(BIN)/testreport ## Four random runs with ACLs and throttles, and a broker that shuts down (SEED)
	@FAULTS_RUNS=4 FAULTS_SEED=$(SEED) $(call gotest,) ./test/faults \
	  -run '^TestRandomRuns$$|^TestBrokerFaults$$/^a_broker_shuts_down$$'

SIMULATIONS ?= 10000

.PHONY: test-simulation
test-simulation: have-go ## The executor of replica moves and the balance on simulated clusters with faults (SIMULATIONS, SEED)
	SIMULATION_RUNS=$(SIMULATIONS) SIMULATION_SEED=$(SEED) go test -count=1 -v -timeout 6h ./internal/reassign/simulation

.PHONY: test-orders
test-orders: have-go ## Which writes an apply stops, for random changes of configs in random orders (SIMULATIONS, SEED)
	SIMULATION_RUNS=$(SIMULATIONS) SIMULATION_SEED=$(SEED) go test -count=1 -timeout 6h -parallel $(PARALLEL) ./test/orders

# SAMPLE=0 tries all flips. MATCH repeats some of a sample: make test-mutation PKG=./internal/risk MATCH='^acls.go:'.
SAMPLE ?= 100
MATCH  ?=
override MATCH := $(value MATCH)

# The tests of a package after a comma also judge the flips.
mutated := ./internal/configset ./internal/risk,./internal/riskcheck ./internal/riskcheck ./internal/placement \
  ./internal/reassign,./internal/reassign/simulation

.PHONY: test-mutation
test-mutation: have-go ## Flip single operators in the packages that decide, and list the flips that no test notices (PKG, SEED, SAMPLE, MATCH)
	@go build -o $(BIN)/ ./tools/cmd/mutation
	@exec $(BIN)/mutation -seed $(SEED) -sample $(SAMPLE) -match '$(MATCH)' \
	  $(or $(filter $(PKG) $(PKG)$(comma)%,$(mutated)),$(filter-out ./...,$(PKG)),$(mutated))

# A count of inputs for each target, or a duration such as 1m.
FUZZTIME ?= 20000x

.PHONY: fuzz
fuzz: have-go ## Run each fuzz target on FUZZTIME inputs. Go keeps an input that fails in testdata/fuzz, for go test
	@git grep --untracked -oE '^func Fuzz[A-Za-z]+' -- '*_test.go' | while IFS=': ' read -r file _ target; do \
	  go test -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 1s "./$$(dirname "$$file")" || exit 1; \
	done

# Go's build cache decides what is out of date. Built, not run by "go run", which dies on a signal
# and leaves its child.
.PHONY: $(BIN)/testreport $(BIN)/testbed
$(BIN)/testreport: have-go
	@go build -o $@ ./tools/cmd/testreport
$(BIN)/testbed: have-go
	@go build -o $@ ./tools/cmd/testbed

comma := ,

##@ Measurements

# Measurements use the garbage collector as users do.
bench = @unset GOGC && terraform=$$(go run ./tools/cmd/terraform) && TF_ACC_TERRAFORM_PATH="$$terraform" go run ./tools/cmd/bench

.PHONY: bench bench-users bench-balance
bench: ## Measure, and write the figures into the pages (ONLY=topics,planner repeats some tables); then run generate
bench-users: tables := users
bench-users: ## Write only the table that compares the plans of a plan user and an apply user
bench-balance: tables := growth,module,moves
bench-balance: ## Write only the tables that compare kafka_cluster_balance with the module (ONLY=growth,moves,module)
bench bench-users bench-balance: have-jvm $(EMPTY_TFRC)
	$(bench) -preset full -only '$(or $(ONLY),$(tables))' -write

.PHONY: bench-quick
bench-quick: have-jvm $(EMPTY_TFRC) ## The same for a few topics, once: that the measurement still works
	$(bench) -preset quick

##@ Brokers

# Without a recent Java and Maven, the demo uses Docker if an engine answers.
.PHONY: demo
demo: ## On three real brokers: configs, a move of replicas, drift, a balance and a risk
	@jvm="$(jvm)"; if ! tools/install-missing.sh --check $$jvm && docker info &> /dev/null; then export TESTBED=docker; jvm=""; fi; \
	tools/install-missing.sh go $$jvm && go build -o $(BIN)/demo ./tools/cmd/demo && exec $(BIN)/demo $(DEMO)

.PHONY: demo-recording
demo-recording: DEMO = -record
demo-recording: demo ## Play the demo and write the animation that README.md shows

.PHONY: up
up: have-jvm $(BIN)/testbed ## Start three brokers and print how to reach them
	@$(BIN)/testbed up

.PHONY: down
down: have-go $(BIN)/testbed ## Stop the brokers that up started
	@$(BIN)/testbed down

.PHONY: status
status: have-go $(BIN)/testbed ## Say which brokers run
	@$(BIN)/testbed status

##@ Release

.PHONY: release-dry-run release-build
release-dry-run: ## Build, sign and check this platform's release files, without publishing
release-dry-run: platforms :=
release-build: platforms := all
release-build: ## The same for every platform of .goreleaser.yml
release-dry-run release-build:
	@tools/install-missing.sh go gpg unzip
	@tools/release-dry-run.sh $(platforms)

.PHONY: release-compare
release-compare: release-dry-run ## Build the release files again from another directory and compare them
	@tools/compare-release.sh

.PHONY: release-test
release-test: release-dry-run ## Install the dry run's zip through a filesystem mirror and plan with it on real brokers
	@$(MAKE) --no-print-directory testacc PKG=./internal/testutil/acctest/cli RUN=TestAccInstallFromMirror

# What targets need. As root on Debian and Ubuntu it is installed, elsewhere one line names what is
# missing.

jvm := $(if $(filter docker,$(TESTBED)),,java mvn)

.PHONY: have-go
have-go:
	@tools/install-missing.sh go

.PHONY: have-jvm
have-jvm:
	@tools/install-missing.sh go $(jvm)

# The race detector needs a C compiler. With Docker, Java still builds the policy and runs Kafka's tools.
.PHONY: have-test-tools
have-test-tools:
	@tools/install-missing.sh go gcc ps kerberos jq java mvn

# For the test of examples/ci/policy. Pin the latest version that conda-forge has, because compiling one is slow.
conftest_version := 0.68.0

$(BIN)/conftest/bin/conftest: | have-go
	micromamba create --yes --quiet --prefix "$(CURDIR)/$(BIN)/conftest" --override-channels --channel conda-forge conftest=$(conftest_version) || \
	  GOBIN="$(CURDIR)/$(@D)" go install github.com/open-policy-agent/conftest@v$(conftest_version)

$(EMPTY_TFRC):
	@mkdir -p $(@D)
	@: > $@
