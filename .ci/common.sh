# shellcheck shell=bash
# Sourced by the scripts in .ci, from the repository root.

# For what takes long to create and does not depend on the sources. It can be deleted at any time between runs.
cache=${XDG_CACHE_HOME:-$HOME/.cache}/swarmd-ci
mkdir -p "$cache"
PATH=$cache/conda/bin:$PATH

fail() { echo "${0##*/}: $*" >&2; exit 1; }
usage() { sed -n '1d; /^#/!q; s/^# \?//p' ".ci/${0##*/}" >&2; exit 2; }

# The directories with a pom.xml, without the root.
modules() { find . -mindepth 1 \( -name target -o -name src -o -name .git \) -prune -o -path './*/pom.xml' -printf '%h\n' | cut -c3-; }

# The files that differ from a commit: committed or not, new or deleted.
changed_files() { { git diff --name-only --no-renames "$1" --; git ls-files --others --exclude-standard; } | sort -u; }

install_packages() {
  [ "$(dpkg-query -W -f '${db:Status-Status}\n' "$@" 2>&1 | sort -u)" != installed ] || return 0
  [ $EUID = 0 ] || fail "needs root to install: $*"
  DEBIAN_FRONTEND=noninteractive flock "$cache/apt.lock" sh -ec 'apt-get update
    apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io "$@"' sh "$@" > "$cache/apt.log" 2>&1 ||
    fail "cannot install $*: $(tail "$cache/apt.log")"
}
