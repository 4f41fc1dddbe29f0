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
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: "1.27.x" # the newest patch release, which go.mod may not name yet
          check-latest: true
          cache: false # a release is built from sources alone
      # RSA or DSA: the Registry takes no ECC key.
      - id: gpg
        uses: crazy-max/ghaction-import-gpg@2dc316deee8e90f13e1a351ab510b4d5bc0c82cd # v7.0.0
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
