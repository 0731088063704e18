# shellcheck shell=bash
# Installs packages, and prepares the machine for a swarm. Every function can be repeated.
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
uploads=/var/cache/swarmctl-setup
upload=$uploads/$$.deb
package_lock_error='Could not get lock|locked by another process'
trap 'rm -f "$upload"; rmdir "$uploads" 2> /dev/null || true' EXIT

# receive BYTES SHA256: the package follows on standard input.
receive() {
  rm -rf $uploads
  mkdir $uploads
  head -c "$1" > $upload || fail "cannot store the package in $uploads"
  [ "$(sha256sum < $upload)" = "$2  -" ] || fail 'the copy of the package has a wrong checksum'
}

# verify_package NAME: apt would name only the copy.
verify_package() { dpkg-deb --fsys-tarfile $upload &> /dev/null || fail "$1 is incomplete or damaged: copy it again"; }

# A new server often runs its first updates. apt's own lock timeout covers neither its lists nor dpkg.
when_unlocked() {
  local output end=$((SECONDS + 600))
  until output=$("$@" 2>&1 9>&-); do
    if [[ ! $output =~ $package_lock_error ]] || [ $SECONDS -ge $end ]; then
      last_error=$output
      return 1
    fi
    reply progress 'waiting for another package manager'
    sleep 2
  done
}

# apt blocks shutdowns while it installs, but systemd before 257 ignores that for root. A failed check is no obstacle.
await_package_manager() {
  local last_error
  ! has apt-get || when_unlocked apt-get -qq check || [[ ! $last_error =~ $package_lock_error ]] ||
    fail "a package manager is still running: $last_error"
}

# May wait for minutes, so an upgrade does it before it checks the quorum. One broken repository does not matter if the others
# have the packages.
update_lists() {
  local last_error
  [ ! -v update_error ] || return 0
  update_error=
  when_unlocked apt-get -qq --error-on=any update || update_error=$last_error
}

# Installs these packages of the distribution, and the received one.
install_packages() {
  local packages=("$@") last_error
  [[ " $* " != *' docker.io '* ]] || enable_live_restore
  # apt refuses to work after an interrupted dpkg. It reports below what these steps could not repair.
  if [ -e $upload ]; then
    packages+=("$upload" libnftables1)
    ! is_half_installed swarmd || when_unlocked dpkg --unpack $upload || true
  fi
  when_unlocked dpkg --force-confold --configure -a || true
  update_lists
  [ -z "$(dpkg --audit)" ] || apt_install --fix-broken || true
  if [[ " $* " = *' docker.io '* && $(apt-cache depends docker.io 2> /dev/null) = *'Recommends: docker-cli'* ]]; then
    packages+=(docker-cli)
  fi
  apt_install "${packages[@]}" || fail "$update_error"$'\n'"$last_error"
  rm -f $upload
}

# Containers then outlive a restart of Docker. Settings that exist are the user's; "swarmd check" warns if they lack this one.
enable_live_restore() {
  [ ! -s /etc/docker/daemon.json ] || return 0
  mkdir -p /etc/docker
  echo '{"live-restore": true}' > /etc/docker/daemon.json
}

apt_install() { when_unlocked apt-get install -qq --no-remove -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold "$@"; }

start_services() {
  if systemctl cat docker.service &> /dev/null; then
    quietly systemctl enable --now docker.service
  elif has podman; then
    quietly systemctl enable --now podman.socket
  fi
  quietly systemctl enable --now swarmd.socket swarmd.service
}

# Over ssh, docker reaches the socket of the remote user's current context. Taking over the Engine's socket would restart it.
grant_access() {
  local docker=(runuser -u "$1" -- docker)
  [ "$(id -u "$1")" = 0 ] || quietly gpasswd -a "$1" docker
  has docker && [[ $(docker --version 2> /dev/null) = Docker* ]] || return 0
  "${docker[@]}" context inspect swarmd &> /dev/null ||
    quietly "${docker[@]}" context create swarmd --docker host=unix:///run/swarmd-docker.sock
  quietly "${docker[@]}" context use swarmd
}

# open_ports FIREWALL DATA_PATH_PORT ADDRESS...
open_ports() {
  local address port family zone rules=()
  for address in "${@:3}"; do
    [[ $address = *:* ]] && family=ipv6 || family=ipv4
    for port in 2377/tcp "$2/udp" 51820/udp; do
      [ "$1" != ufw ] || quietly ufw allow from "$address" to any port "${port%/*}" proto "${port#*/}" comment swarmd
      rules+=("--add-rich-rule=rule family=$family source address=$address port port=${port%/*} protocol=${port#*/} accept")
    done
  done
  [ "$1" = firewalld ] || return 0
  for zone in $({ firewall-cmd --get-default-zone; firewall-cmd --get-active-zones; } | grep -o '^[^ ]*' | sort -u); do
    [[ ! $zone =~ ^(docker|swarmd)$ ]] || continue
    # A reload would discard other programs' runtime rules.
    quietly firewall-cmd --zone="$zone" "${rules[@]}"
    quietly firewall-cmd --permanent --zone="$zone" "${rules[@]}"
  done
}
