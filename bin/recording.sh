# shellcheck shell=bash disable=SC2034,SC2154 # The scripts set root, and use the other variables.
# Sourced by bin/record-stack and bin/record-swarm. Reads their arguments, and leaves them in /run/recorded on a machine m1 of their
# own, which has a Docker Engine.
[ $# = 2 ] || { echo "Usage: bin/${0##*/} RELEASE_DIRECTORY ARCHIVE" >&2; exit 2; }
release=$(realpath "$1") archive=$(realpath "$2")

# Namespaces keep this machine's names, addresses and paths out of the data, and stop all processes when the script exits.
if [ -z "${RECORD_ISOLATED:-}" ]; then
  # shellcheck source=bin/java25.sh
  . "$root/bin/java25.sh"
  swarmd_find_java
  exec env -i RECORD_ISOLATED=yes PATH="$PATH" HOME=/run TZ=UTC JAVA_HOME="$(dirname "$(dirname "$(readlink -f "$JAVA")")")" \
    unshare --net --uts --mount --pid --fork --kill-child --mount-proc "$0" "$@"
fi
hostname m1
ip link set lo up
mount -t tmpfs tmpfs /var/backups
echo 'nameserver 127.0.0.1' > /var/backups/resolv.conf
mount --bind /var/backups/resolv.conf /etc/resolv.conf
mount -t tmpfs tmpfs /run
mkdir /run/recorded
cd /run/recorded || exit
trap '[ $? = 0 ] || tail -n 30 /run/*.log >&2' EXIT

ctl() { "$release/bin/swarmctl" --socket /run/control.sock "$@"; }
# Waits until the output of a command matches a pattern.
wait_for() {
  local pattern=$1 deadline=$((SECONDS + 120))
  shift
  until "$@" > /run/output.log 2>&1 && grep -q "$pattern" /run/output.log; do
    [ $SECONDS -lt $deadline ] || { echo "Timeout: no '$pattern' from: $*" >&2; exit 1; }
    sleep 1
  done
}

dockerd --data-root /run/engine --storage-driver vfs --exec-opt native.cgroupdriver=cgroupfs > /run/engine.log 2>&1 &
engine=$!
wait_for Server docker version
