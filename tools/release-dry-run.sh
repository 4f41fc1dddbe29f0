#!/usr/bin/env bash
# SPDX-License-Identifier: MPL-2.0
#
# Builds release files in dist/ and checks them. A temporary key signs them, and nothing is published.
#
#   tools/release-dry-run.sh        for this platform
#   tools/release-dry-run.sh all    for every platform of .goreleaser.yml
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

case $* in
  "") config=$(sed -E -e 's/^( +goos:) \[.*/\1 ["'"$(go env GOOS)"'"]/' -e 's/^( +goarch:) \[.*/\1 ["'"$(go env GOARCH)"'"]/' .goreleaser.yml) ;;
  all) config=$(< .goreleaser.yml) ;;
  *) echo "usage: tools/release-dry-run.sh [all]" >&2; exit 2 ;;
esac

# GORELEASER may name an executable of the pinned version. Otherwise Go compiles it.
goreleaser() {
  if [ -n "${GORELEASER:-}" ]; then
    command "$GORELEASER" "$@"
  else
    go tool -modfile=tools/goreleaser/go.mod goreleaser "$@"
  fi
}

GNUPGHOME=$(mktemp -d)
export GNUPGHOME
trap 'gpgconf --kill all; rm -rf "$GNUPGHOME"' EXIT
gpg --batch --quiet --passphrase '' --quick-generate-key 'Release dry run' rsa2048 sign 1d
GPG_FINGERPRINT=$(gpg --list-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')
export GPG_FINGERPRINT

goreleaser check
# By default, GoReleaser stops itself after an hour, and all platforms can need that long.
goreleaser release --config - --snapshot --clean --timeout 2h --skip=publish <<< "$config"

tools/check-release.sh
