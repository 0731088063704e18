# Sourced by quickstart. Machines of its own for a swarm: each is a network namespace with an address, and a switch joins
# them, all inside one more namespace, so that nothing of the real machine's network is touched. An ordinary user gets
# them in a user namespace, where the kernel allows that.
#
# machines_start DIRECTORY   makes the place they are in; fails where this user may have none
# machine_add NAME ADDRESS   one machine
# on_machine NAME CMD ...    a command on it
# on_network CMD ...         a command on the switch, which reaches them all
# machine_entry [NAME]       how to start a process there whose number is to be known
# machines_stop              ends the place, and with it every machine

machines_net=10.88.0

machines_start() {
  machines_directory=$1
  local user=() waited=0
  [ "$(id -u)" = 0 ] || user=(--user --map-root-user)
  command -v ip > /dev/null && command -v nsenter > /dev/null && command -v nft > /dev/null || return 1
  # The place lasts as long as its first process, which waits for nothing.
  unshare "${user[@]}" --net --mount --propagation private sh -c '
    mount -t tmpfs tmpfs /run && mkdir /run/netns && ip link set lo up &&
    ip link add switch type bridge && ip address add "$1.1/24" dev switch && ip link set switch up &&
    echo $$ > "$2" && exec sleep infinity' sh "$machines_net" "$machines_directory/place" \
    > "$machines_directory/place.log" 2>&1 < /dev/null &
  disown
  until [ -s "$machines_directory/place" ]; do
    waited=$((waited + 1))
    if [ $waited -gt 100 ] || ! kill -0 $! 2> /dev/null; then return 1; fi
    sleep 0.1
  done
}

# Puts the words before a command that is to run on a machine, or on the switch without a name, into the array ENTRY.
machine_entry() {
  ENTRY=(nsenter --target "$(cat "$machines_directory/place")" --net --mount --wd="$PWD")
  [ "$(id -u)" = 0 ] || ENTRY+=(--user --preserve-credentials)
  ENTRY+=(--)
  [ $# = 0 ] || ENTRY+=(nsenter --net="/run/netns/$1" --)
}

on_network() { local ENTRY; machine_entry; "${ENTRY[@]}" "$@"; }
on_machine() { local ENTRY name=$1; shift; machine_entry "$name"; "${ENTRY[@]}" "$@"; }

machine_add() {
  on_network sh -e -c '
    ip netns add "$1"
    ip link add "to-$1" type veth peer name eth0 netns "$1"
    ip link set "to-$1" master switch up
    ip -n "$1" link set lo up
    ip -n "$1" address add "$2/24" dev eth0
    ip -n "$1" link set eth0 up
    ip -n "$1" route add default via "$3.1"' sh "$1" "$2" "$machines_net"
}

machines_stop() {
  [ -s "$machines_directory/place" ] || return 0
  # After a reboot the number may be another program's, and that has no such switch.
  if [[ $(on_network ip -o address show switch 2> /dev/null) == *" $machines_net.1/24 "* ]]; then
    # Tunnels outlive a daemon, and would keep its machine.
    on_network sh -c 'for machine in $(ls /run/netns); do kill $(ip netns pids "$machine"); done' 2> /dev/null || true
    kill "$(cat "$machines_directory/place")" 2> /dev/null || true
  fi
  rm -f "$machines_directory/place"
}
