#!/usr/bin/env bash
# SPDX-License-Identifier: MPL-2.0
#
# Builds the release files in dist/ once more, from a clone in another directory with other file
# times, time zone and permissions. Fails unless all files are the same.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
first=$PWD/dist

if [ -n "$(git status --porcelain)" ]; then
  echo "Commit your changes first: the second build uses a clone." >&2
  exit 1
fi
if [ -z "$(git remote)" ]; then
  echo "Run this in a clone: without a remote, GoReleaser ignores the commit and its time." >&2
  exit 1
fi
temporary=$(mktemp -d)
trap 'rm -rf "$temporary"' EXIT
clone=$temporary/another/directory
git clone --quiet . "$clone"
cd "$clone"
find . -path ./.git -prune -o -exec touch -t 200102030405 {} +
umask 077
TZ=Pacific/Auckland make --no-print-directory release-dry-run

files=$(cd dist && ls -- *.zip *_SHA256SUMS *.sbom.json)
for file in $files; do cmp "$first/$file" "dist/$file"; done
printf 'Both builds have the same files:\n%s\n' "$files"
