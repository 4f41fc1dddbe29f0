#!/usr/bin/env bash
# SPDX-License-Identifier: MPL-2.0
#
# Runs a command with TESTBED=docker and a Docker engine:
#
#   tools/with-docker.sh make testacc
#
# If no engine answers, it needs root on Debian or Ubuntu. It unpacks the distribution's engine into a
# temporary directory, starts it in a network namespace of its own, builds an image from this machine's
# Java and the test bed's jars, and removes everything afterwards. The command then has no network.
#
# The exit code is that of the command, or 77 after "NOT RUN" if no engine can start.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

not_run() {
  echo "Brokers in Docker: NOT RUN ($1)" >&2
  [ -z "${2:-}" ] || tail -n 5 "$2" >&2
  exit 77
}

# Unpacks the packages instead of installing them, which would start a service of the system.
unpack_engine() {
  local options=(-q -o Dir::State::Lists="$dir/lists" -o Dir::Cache="$dir/apt") packages=(docker.io) package
  mkdir -p "$dir/lists/partial" "$dir/apt/archives/partial"
  apt-get "${options[@]}" update || true # a broken source of other packages does not matter

  # Since Debian 13, the client is a package of its own.
  if apt-cache "${options[@]}" show docker-cli | grep '^Version:'; then packages+=(docker-cli); fi
  apt-get "${options[@]}" install -y --download-only --reinstall --no-install-recommends "${packages[@]}" || return

  for package in "$dir"/apt/archives/*.deb; do dpkg --extract "$package" "$dir/engine" || return; done
}

# The engine gets an empty /run and /opt, where it writes files whatever its options are. A session of
# its own keeps Ctrl-C away from it until the command has stopped its containers.
start_engine() {
  local libraries
  libraries="lib/$(uname -m)-linux-gnu"
  echo '{}' > "$dir/daemon.json"

  LD_LIBRARY_PATH="$dir/engine/$libraries:$dir/engine/usr/$libraries" setsid unshare --net --mount \
    sh -c 'mount -t tmpfs none /run && mount -t tmpfs none /opt && ip link set lo up && exec dockerd "$@"' sh \
    --host "$DOCKER_HOST" --config-file "$dir/daemon.json" --data-root "$dir/data" --iptables=false \
    --exec-opt native.cgroupdriver=cgroupfs --cgroup-parent "/${dir##*/}" &> "$dir/engine.log" &
  engine=$!
}

wait_for_engine() {
  local deadline=$((SECONDS + 120))
  until docker info &> /dev/null; do
    kill -0 "$engine" 2> /dev/null && [ "$SECONDS" -lt "$deadline" ] || return
    sleep 0.5
  done
}

# The image has the parts of apache/kafka that the test bed uses: cat, java and /opt/kafka/libs.
build_image() {
  local root="$dir/image" home jars
  home=$("${JAVA_HOME:+$JAVA_HOME/bin/}java" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java.home = //p')
  IFS=: read -ra jars <<< "$class_path"

  mkdir -p "$root/opt/kafka/libs" "$root/tmp"
  cp "${jars[@]}" "$root/opt/kafka/libs"
  {
    find -L /bin/cat "$home"/{bin/java,conf,lib} -type f ! -name src.zip
    # Kafka's compression libraries need the parts of the C library that Java does not use.
    ldconfig -p | awk '$1 ~ /^lib(dl|pthread|rt)\.so\./ { print $NF }'
    ldd /bin/cat "$home"/{bin/java,lib/*.so,lib/server/*.so} 2> /dev/null | awk '/\(0x/ && $(NF - 1) ~ /^\// { print $(NF - 1) }'
  } | xargs -d '\n' realpath --no-symlinks | sort -u | xargs -d '\n' cp --dereference --parents --target-directory "$root"

  tar -C "$root" -c . | docker import --change "ENV PATH=$home/bin:/bin" - "$KAFKA_IMAGE" > /dev/null
}

remove_everything() {
  if [ -n "$engine" ]; then
    kill "$engine" 2> /dev/null || true # it stops its containers first
    wait "$engine" || true
  fi

  find /sys/fs/cgroup -depth -type d -path "*/${dir##*/}*" -delete 2> /dev/null || true
  rm -rf "${temporary[@]}"
}

if [ $# -eq 0 ]; then
  echo "usage: tools/with-docker.sh command [argument ...]" >&2
  exit 2
fi

export TESTBED=docker
if docker info &> /dev/null; then exec "$@"; fi

[ "$(id -u)" -eq 0 ] && command -v apt-get > /dev/null ||
  not_run "no engine answers: start Docker, or run this as root on Debian or Ubuntu"
[ -z "${KAFKA_IMAGE:-}" ] || not_run "no engine answers that could pull $KAFKA_IMAGE: start Docker, or unset KAFKA_IMAGE"
unshare --net --mount true || not_run "no engine answers, and this machine allows no namespaces to start one in"

tools/install-missing.sh go java mvn ip
go mod download
go tool -n -modfile=tools/gotestsum/go.mod gotestsum > /dev/null
class_path=$(go run ./tools/cmd/testbed jars)

# Not in /tmp, which the containers mount.
dir=$(mktemp -d /var/tmp/kafka-testbed-engine-XXXXXX)
engine="" temporary=("$dir")
for path in /etc/docker /etc/docker/key.json; do # Docker 20 creates them
  [ -e "$path" ] || temporary+=("$path")
done
trap remove_everything EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

unset DOCKER_CONTEXT DOCKER_TLS_VERIFY
export PATH="$PATH:$dir/engine/usr/bin:$dir/engine/usr/sbin"
export DOCKER_HOST="unix://$dir/docker.sock" DOCKER_CONFIG="$dir/client" KAFKA_IMAGE=localhost/kafka-testbed:jars

unpack_engine &> "$dir/apt.log" || not_run "apt could not download docker.io" "$dir/apt.log"
start_engine
wait_for_engine || not_run "the engine did not start" "$dir/engine.log"
build_image
docker run --rm "$KAFKA_IMAGE" cat /dev/null &> "$dir/run.log" || not_run "the engine cannot start containers" "$dir/run.log"

echo "Docker $(docker version --format '{{.Server.Version}}') runs in a temporary network namespace, with the image $KAFKA_IMAGE."
nsenter --target "$engine" --net "$@"
