# SPDX-License-Identifier: MPL-2.0
name: Weekly tests

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

env:
  GO_VERSION: "1.27.x" # as in releases
  TERRAFORM_VERSION: "1.17.3" # as in test.yml

jobs:
  # The whole suites, of which each pull request runs a part.
  suite:
    name: make ${{ matrix.target }} ${{ matrix.kafka }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include:
          - target: test-faults
          - target: test-compat
          - { target: test, kafka: 3.7.2 }
          - { target: test, kafka: 3.9.2-zookeeper }
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version-file: go.mod
          cache-dependency-path: "**/go.sum"
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: "25"
      - uses: hashicorp/setup-terraform@dfe3c3f87815947d99a8997f908cb6525fc44e9e # v4.0.1
        with:
          terraform_version: ${{ env.TERRAFORM_VERSION }}
          terraform_wrapper: false
      - run: sudo tools/install-missing.sh mvn
      - run: make ${{ matrix.target }}
        env:
          SEED: ${{ github.run_number }}000 # other random tests each week
          TESTBED_KAFKA_VERSION: ${{ matrix.kafka }}

  # A random search must not decide whether a commit can be released. The unit tests run the seeds.
  fuzz:
    name: Fuzzing
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version-file: go.mod
          cache-dependency-path: "**/go.sum"
      - run: make fuzz

  # A vulnerability can become known while nothing changes here.
  vulnerabilities:
    name: Known vulnerabilities
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: ${{ env.GO_VERSION }}
          check-latest: true # as in releases: later patch releases fix vulnerabilities of the standard library
          cache-dependency-path: "**/go.sum"
      # Not `make vuln`: here the database is in reach, and not reaching it is a failure.
      - run: go tool -modfile=tools/govulncheck/go.mod govulncheck ./...

  # Only the two newest major releases of Go get security fixes, and oldstable is the older one.
  supported-go:
    name: Supported Go
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: oldstable
          cache: false
      - run: |
          oldest=$(go env GOVERSION | cut -d. -f2)
          pinned=$(cut -d. -f2 <<< "$GO_VERSION")
          [ "$pinned" -ge "$oldest" ] || {
            echo "::error::Go $GO_VERSION no longer gets security fixes. Raise it in go.mod and in all files of .github/workflows."
            exit 1
          }
