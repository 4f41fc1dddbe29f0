# SPDX-License-Identifier: MPL-2.0
name: Release

on:
  push:
    tags: ["v*"]

permissions: {}

jobs:
  goreleaser:
    name: GoReleaser
    runs-on: ubuntu-latest
    permissions:
      contents: write # to create the release and its files
    timeout-minutes: 120 # 13 platforms without a cache need about 50 on two cores
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # GoReleaser looks for the tag before this one
          persist-credentials: false
      - uses: actions/setup-go@d8cbb8045d7f43706b9177cceb36c1f91a6644d5 # v7.1.0
        with:
          go-version: "1.27.x" # the newest patch release, which go.mod may not name yet
          check-latest: true
          cache: false # a release is built from sources alone
      # RSA or DSA: the Registry takes no ECC key.
      - id: gpg
        uses: crazy-max/ghaction-import-gpg@a5df6135843fedd691afbe38f541d68ee155b7fb # v7.1.0
        with:
          gpg_private_key: ${{ secrets.GPG_PRIVATE_KEY }}
          passphrase: ${{ secrets.GPG_PASSPHRASE }}
      # By default, GoReleaser stops itself after an hour.
      - run: go tool -modfile=tools/goreleaser/go.mod goreleaser release --clean --timeout 2h
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
          GPG_FINGERPRINT: ${{ steps.gpg.outputs.fingerprint }}
      # The release is still a draft.
      - run: tools/check-release.sh
