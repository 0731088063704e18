# shellcheck shell=bash
# Sourced by quickstart. Simulated machines: each is a network namespace with an address. A bridge in one more namespace connects
# them, so the host's network is not changed. A user other than root gets them in a user namespace.
: "${base:?}"
subnet=10.88.0
# Debian has nft in a directory that only root has on its PATH.
PATH=$PATH:/usr/sbin:/sbin

# Fails if a program, a permission or a kernel feature is missing. The log of the process "network" then says which.
start_network() {
  local user=()
  [ $EUID = 0 ] || user=(--user --map-root-user)
  start_process network unshare "${user[@]}" --net --mount --propagation private sh -ec '
    for program in ip nft; do command -v $program > /dev/null || { echo "$program is not installed"; exit 1; }; done
    mount -t tmpfs tmpfs /run; mkdir /run/netns
    ip netns add trial
    nsenter --net=/run/netns/trial sh -ec "
      ip link add type veth; ip link add type vxlan id 1 dstport 4789
      nft \"add table ip t; add chain ip t c { type nat hook postrouting priority 0; masquerade; }\""
    ip netns delete trial
    ip link set lo up; ip link add switch up type bridge; ip address add "$1.1/24" dev switch
    touch "$2"; exec sleep infinity' sh $subnet "$base/network/ready"
  until has_network; do
    is_running network || return 1
    sleep 0.1
  done
}

# Ubuntu 24.04 and later let everybody create a user namespace, but give it no privileges.
explain_missing_network() {
  if [ "$(id -u)" != 0 ] && [ "$(sysctl -n kernel.apparmor_restrict_unprivileged_userns 2> /dev/null)" = 1 ]; then
    printf '   %s\n' "AppArmor restricts user namespaces here. Run the quickstart as root, or lift that until the next reboot:" \
      "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"
  else
    printf '%s\n' "   They need ip and nft, and root or user namespaces. Here:" "$(log_tail network)"
  fi
}

has_network() { [ -e "$base/network/ready" ] && is_running network; }

# machine_entry [NAME]: sets ENTRY to the words before a command that is to run on that machine, or else at the bridge. The command
# keeps its pid. Without a network it runs on the host.
machine_entry() {
  ENTRY=(env)
  has_network || return 0
  ENTRY=(nsenter --target "$(pid_of network)" --net --mount --wd="$PWD")
  [ $EUID = 0 ] || ENTRY+=(--user --preserve-credentials)
  ENTRY+=(--)
  [ -z "${1:-}" ] || ENTRY+=(nsenter --net="/run/netns/$1" --)
}

on_network() { has_network && machine_entry '' && "${ENTRY[@]}" "$@"; }

# add_machine NAME ADDRESS
add_machine() {
  on_network sh -ec '
    ip netns add "$1"
    ip link add "to-$1" master switch up type veth peer name eth0 netns "$1"
    ip -n "$1" link set lo up
    ip -n "$1" address add "$2/24" dev eth0
    ip -n "$1" link set eth0 up
    ip -n "$1" route add default via "$3.1"' sh "$1" "$2" $subnet
}

stop_network() {
  # Tunnel processes outlive a daemon, and would keep its namespace.
  on_network sh -c 'for machine in $(ls /run/netns); do kill $(ip netns pids "$machine"); done' 2> /dev/null || true
  stop_processes TERM network
}
