#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
#
# Runs a command with TMPDIR on 2 GiB of memory. Only the command sees this volume, and it ends with the command.
# Without the right to mount, the command runs with the present TMPDIR.
set -eu

if ! unshare --map-root-user --mount true 2> /dev/null; then
  echo "Cannot mount a volume, so temporary files go to ${TMPDIR:-/tmp}." >&2
  exec "$@"
fi

volume=$(mktemp -d)
trap 'rmdir "$volume"' EXIT
# shellcheck disable=SC2016 # the inner shell expands them
TMPDIR=$volume unshare --map-root-user --mount sh -c 'mount -t tmpfs -o size=2g tmpfs "$TMPDIR" && exec "$@"' sh "$@"
