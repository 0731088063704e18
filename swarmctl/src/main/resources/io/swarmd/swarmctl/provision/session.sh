# shellcheck shell=bash
# RemoteShell sends these files to a bash that reads its standard input, and then calls their functions. Arguments of functions
# and builtins are in no process list. Any failure must end the shell, which would otherwise read the rest of an upload as commands.
set -euo pipefail
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/snap/bin
unset DOCKER_HOST DOCKER_CONTEXT
umask 022
cd /

# A step finishes even if the client has gone.
trap : HUP PIPE
reply() { (printf '\n@swarmctl %s %s\n' "$1" "${2-}") 2> /dev/null || true; }
fail() { echo "$*"; exit 1; }
has() { command -v "$1" > /dev/null; }
is_active() { systemctl is-active --quiet "$1" 2> /dev/null; }

# Runs a step once that of an interrupted command has finished.
exclusively() {
  {
    flock -n 9 || { reply progress 'waiting for an earlier swarmctl command'; flock -w 900 9; } ||
      fail 'another swarmctl command is still setting up this machine'
    "$@"
  } 9> /run/swarmctl-setup.lock < /dev/null
}

# Shows a program's output only if it fails. It must not write to a connection that may close.
quietly() {
  local output
  output=$("$@" 2>&1 9>&-) || fail "$output"
}

api() { curl -q -sS --noproxy '*' --max-time 90 --unix-socket /run/swarmd-docker.sock "http://localhost$1" "${@:2}"; }
# As LocalNodeState of "docker info". The header is "Swarm: STATE" or "Swarm: STATE/ROLE".
node_state() {
  local header=$'\n''swarm: ([a-z]+)' head
  head=$(api /_ping -i) && [[ ${head,,} =~ $header ]] && echo "${BASH_REMATCH[1]}"
}
package_status() { dpkg-query -W -f '${db:Status-Status}' "$1" 2> /dev/null || true; }
is_half_installed() { [[ $(package_status "$1") =~ half-|unpacked ]]; }
