#!/usr/bin/env bash
# SPDX-License-Identifier: MPL-2.0
#
# Installs those of the named programs that this machine lacks, or has in too old a version:
#
#   tools/install-missing.sh go gcc java mvn ps kerberos
#
# It uses apt as root on Debian or Ubuntu. Elsewhere it names what to install, in one line, and
# fails. Kerberos and jq are optional: the tests that need them are skipped without them.
#
# With --check before the programs, it installs nothing, and only fails if one is missing.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

go_version=$(sed -n 's/^go //p' go.mod)
minimum_java=25
minimum_maven=3.10
maven_version=3.10.3 # the version to install
temporary="" # directory, if apt is used

# Reports whether a program is there and recent enough.
has() {
  case $1 in
    # Go 1.21 and later download the version that go.mod names. Older versions cannot read the file.
    go) command -v go > /dev/null && go list -m 2>&1 > /dev/null | (grep '^go: download' >&2 || true) ;;
    # The C library's headers are a package of their own.
    gcc) gcc -E -include stdlib.h - < /dev/null &> /dev/null ;;
    java) [ "$("${JAVA_HOME:+$JAVA_HOME/bin/}java" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')" -ge $minimum_java ] 2> /dev/null ;;
    mvn) printf '%s\n' $minimum_maven "$(mvn --batch-mode --version 2>&1 | sed -n 's/.*Apache Maven \([0-9.]*\).*/\1/p')" | sort -CV ;;
    kerberos) (PATH=$PATH:/usr/sbin && command -v krb5kdc && command -v kadmin.local && command -v kinit) > /dev/null ;;
    *) command -v "$1" > /dev/null ;;
  esac
}

describe() {
  case $1 in
    go) echo "Go $go_version or later (https://go.dev/dl)" ;;
    gcc) echo "a C compiler (gcc)" ;;
    java) echo "JDK $minimum_java or later (https://adoptium.net)" ;;
    mvn) echo "Maven $minimum_maven or later (https://maven.apache.org/install.html)" ;;
    gpg) echo "GnuPG" ;;
    kerberos) echo "MIT Kerberos" ;;
    *) echo "$1" ;;
  esac
}

# Prints the Debian packages of a program, one a line.
packages() {
  case $1 in
    go) ;; # install_go
    gcc) printf '%s\n' gcc libc6-dev ;;
    java) ;; # install_java
    mvn) ;; # install_maven
    ps) echo procps ;;
    ip) echo iproute2 ;;
    gpg) echo gnupg ;;
    kerberos) printf '%s\n' krb5-kdc krb5-admin-server krb5-user ;;
    *) echo "$1" ;;
  esac
}

# Sets missing to the programs that are not there.
find_missing() {
  missing=()
  local program
  for program in "$@"; do has "$program" || missing+=("$program"); done
}

# Prints what is missing as a list for people.
describe_missing() {
  local program text=""
  for program in "${missing[@]}"; do text+="${text:+, }$(describe "$program")"; done
  echo "$text"
}

# Fails if a program is missing that the tests cannot do without.
check_missing() {
  local program
  for program in "${missing[@]}"; do
    if [ "$program" != kerberos ] && [ "$program" != jq ]; then
      [ -z "$temporary" ] || grep -E '^([EW]:|\[ERROR\] Failed) ' "$temporary/log" | tail -n 5 >&2 || true
      echo "$1: $(describe_missing)" >&2
      exit 1
    fi
  done
}

# Runs apt-get with its output in a file. The lock is closed for it, because a service that it
# starts would keep the lock for as long as it runs.
apt_get() {
  DEBIAN_FRONTEND=noninteractive apt-get -q -o DPkg::Lock::Timeout=600 "$@" < /dev/null >> "$temporary/log" 2>&1 9>&-
}

# Installs the package golang-1.N-go with the Go of go.mod, or else the newest that there is.
# Debian's stable releases have a recent one in backports only. That package depends on none of its
# release, so it fits older releases too. The source is used once and is not added to the machine's
# own.
install_go() {
  local options=() mirror package
  if [ "$(. /etc/os-release && echo "$ID")" = debian ]; then
    mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:-http://deb.debian.org/debian} trixie-backports main" \
      > "$temporary/sources.list"
    options=(-o Dir::Etc::SourceList="$temporary/sources.list" -o Dir::Etc::SourceParts=/dev/null
      -o Dir::State::Lists="$temporary/lists" -o Dir::Cache::pkgcache= -o Dir::Cache::srcpkgcache=)
    mkdir -p "$temporary/lists/partial"
    apt_get "${options[@]}" update || return
  fi
  package=$(apt-cache "${options[@]}" search --names-only '^golang-1\.[0-9]+-go$' | sed 's/ .*//' | sort -V |
    awk -v wanted="golang-${go_version%.*}-go" '{ newest = $1 } $1 == wanted { found = $1 } END { print found ? found : newest }')
  apt_get "${options[@]}" install -y --no-install-recommends "$package" || return
  ln -sf "/usr/lib/go-${package//[!0-9.]/}/bin/"{go,gofmt} /usr/local/bin/
}

# Installs a JDK, because Maven compiles the brokers' plug-ins. Debian 12 has no package of this
# version, so there it comes from conda-forge if micromamba is installed.
install_java() {
  local prefix=/usr/local/lib/openjdk-$minimum_java
  apt_get install -y --no-install-recommends "openjdk-$minimum_java-jdk-headless" && return

  command -v micromamba > /dev/null || echo "E: No micromamba, with which make installs the JDK from conda-forge" >> "$temporary/log"
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "openjdk=$minimum_java" \
    < /dev/null >> "$temporary/log" 2>&1 9>&- || return
  ln -sf "$prefix/lib/jvm/bin/"{java,javac,keytool} /usr/local/bin/
}

# Debian and Ubuntu have older versions of Maven, so their Maven only downloads the one to install.
install_maven() {
  apt_get install -y --no-install-recommends maven || return
  /usr/bin/mvn --batch-mode --strict-checksums org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy -DoutputDirectory="$temporary" \
    -Dartifact="org.apache.maven:apache-maven:$maven_version:tar.gz:bin" < /dev/null >> "$temporary/log" 2>&1 9>&- || return

  tar -xzf "$temporary/apache-maven-$maven_version-bin.tar.gz" --no-same-owner -C /usr/local/lib || return
  ln -sf "/usr/local/lib/apache-maven-$maven_version/bin/mvn" /usr/local/bin/
}

if [ "${1:-}" = --check ]; then
  find_missing "${@:2}"
  exit "${#missing[@]}"
fi

find_missing "$@"
[ "${#missing[@]}" -gt 0 ] || exit 0
if [ -n "${JAVA_HOME:-}" ] && [[ " ${missing[*]} " = *" java "* ]]; then
  echo "JAVA_HOME is $JAVA_HOME. Unset it, or set it to $(describe java)." >&2
  exit 1
fi
if ! command -v apt-get > /dev/null || [ "$(id -u)" -ne 0 ]; then
  check_missing "Install these first (as root on Debian and Ubuntu, make tries to install them)"
  exit 0
fi

# One installation at a time. The next one finds what the first has installed.
exec 9> /run/terraform-provider-kafka-install.lock
flock 9
find_missing "$@"
[ "${#missing[@]}" -gt 0 ] || exit 0
echo "Installing: $(describe_missing)" >&2
temporary=$(mktemp -d)
trap 'rm -rf "$temporary"' EXIT
chmod 755 "$temporary" # apt downloads as a user of its own
dpkg --configure -a < /dev/null >> "$temporary/log" 2>&1 9>&- || true # if an earlier installation was interrupted
apt_get update || true
! [[ " ${missing[*]} " = *" java "* ]] || install_java || true # before Maven, whose package would add an older Java
# Maven shows its version only if Java works, so it is checked again.
! [[ " ${missing[*]} " = *" mvn "* ]] || has mvn || install_maven || true
mapfile -t wanted < <(for program in "${missing[@]}"; do packages "$program"; done)
[ "${#wanted[@]}" -eq 0 ] || apt_get install -y --no-install-recommends "${wanted[@]}" || true
! [[ " ${missing[*]} " = *" go "* ]] || install_go || true
hash -r # Bash remembers the paths of the older versions
find_missing "$@"
check_missing "Install these yourself, and put them first on the PATH"
