# shellcheck shell=bash
# Reports what MachineFacts holds. Starts nothing: a request to the socket of a stopped service would.

inspect() {
  reply identity "$(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/net)"
  reply hostname "$(uname -n)"
  reply architecture "$(dpkg --print-architecture 2> /dev/null || uname -m)"
  # shellcheck source=/dev/null
  reply distribution "$(. /etc/os-release && echo "${ID-} ${VERSION_ID-}")"
  [ ! -d /run/systemd/system ] || reply systemd yes
  ip -o address show up scope global | while read -r _ interface _ address rest; do
    [[ $rest =~ temporary|deprecated ]] || reply address "$interface $address"
  done
  { ip -o -4 route show; ip -o -6 route show || true; } 2> /dev/null | while read -r destination rest; do
    [[ ! " $rest" =~ \ dev\ ([^ ]+) ]] || reply route "${BASH_REMATCH[1]} $destination"
  done
  if is_active firewalld; then
    reply firewall firewalld
  elif [[ $(ufw status 2> /dev/null) = *'Status: active'* ]]; then
    reply firewall ufw
  fi
  for program in curl haproxy restic; do
    if ! has $program || is_half_installed $program; then reply missing $program; fi
  done
  for free in $(df -Pm /usr /var 2> /dev/null | awk 'NR > 1 { print $4 }'); do reply free-mib "$free"; done
  for member in $(getent group docker | cut -d: -f4 | tr , ' '); do reply docker-group "$member"; done
  inspect_boot
  inspect_engine
  # A request to swarmd could start a stopped Engine.
  if is_in_docker_swarm; then reply docker-swarm yes; else inspect_swarmd; fi
}

inspect_engine() {
  [ ! -e /snap/docker/current ] || reply snap-docker yes
  if is_half_installed docker.io || ! { has dockerd || has podman; }; then
    reply missing docker.io
  elif [ "$(package_status docker.io)" = installed ] && { ! has docker || is_half_installed docker-cli; }; then
    reply missing docker-cli
  fi
}

is_in_docker_swarm() {
  local socket=/run/docker.sock root state=
  [ ! -S /run/docker-engine.sock ] || socket=/run/docker-engine.sock
  if grep -qsx dockerd /proc/[0-9]*/comm; then
    state=$(timeout 30 docker -H unix://$socket info --format '{{.Swarm.LocalNodeState}}' 2> /dev/null) || state=
  fi
  if [ -n "$state" ]; then
    [ "$state" != inactive ]
    return
  fi
  for root in /var/lib/docker /var/snap/docker/common/var-lib-docker $(configured_data_roots); do
    [ ! -e "$root/swarm/docker-state.json" ] || return 0
  done
  return 1
}

configured_data_roots() {
  { cat /etc/docker/daemon.json /etc/default/docker; systemctl cat docker.service; } 2> /dev/null |
    sed -nE 's/.*data-root[":= ]+([^" ]+).*/\1/p'
}

inspect_swarmd() {
  local flags directory certificate
  if [ "$(package_status swarmd)" = installed ]; then
    reply version "$(dpkg-query -W -f '${Version}' swarmd)"
  elif rpm -q swarmd &> /dev/null; then
    reply version "$(rpm -q --qf '%{VERSION}' swarmd)"
  fi
  if [ "$(package_status swarmd)" = installed ] || is_half_installed swarmd; then reply deb yes; fi
  flags=$({ sed -E 's/(^|\s)#.*//' /etc/swarmd/swarmd.conf; systemctl show -p Environment swarmd; } 2> /dev/null |
    tr '\r\n"=' ' ') || true
  if [ -e /etc/swarmd/swarmd.conf ] && [[ $flags != *fd://* || $flags =~ --(join-addr|restore|take-over) ]]; then
    reply custom-start yes
  fi
  [[ $flags != *--live-restore* || $flags =~ --live-restore\ +false ]] || reply live-restore yes
  directory=/var/lib/swarmd
  [[ ! " $flags" =~ .*\ (--state-dir|-d)\ +([^ ]+) ]] || directory=${BASH_REMATCH[2]}
  certificate=$directory/certificates/swarm-node.crt
  [ ! -e "$certificate" ] || reply certificate "$(base64 -w 0 "$certificate")"
  [ ! -e /etc/swarmd/unfinished-setup ] || reply unfinished "$(cat /etc/swarmd/unfinished-setup)"
  if is_active swarmd.service; then
    reply state "$(node_state 2> /dev/null || echo unknown)"
  elif grep -qszx 'io[.]swarmd[.]swarmd[.]Main' /proc/[0-9]*/cmdline; then
    reply custom-start yes
  fi
}
