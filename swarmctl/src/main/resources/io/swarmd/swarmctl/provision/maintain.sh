# shellcheck shell=bash
# Restarts a node. Until a command has finished with all machines, this prefix and its kind name the file with its RestartNote:
notes=/etc/swarmd/unfinished

# A system container shares the boot id of its host, but not the start time of process 1.
this_boot() { echo "$(cat /proc/sys/kernel/random/boot_id) $(cut -d' ' -f22 /proc/1/stat)"; }

inspect_boot() {
  local kind line
  reply boot "$(this_boot)"
  for kind in reboot upgrade; do
    [ ! -e $notes-$kind ] || while read -r line; do reply unfinished-$kind "$line"; done < $notes-$kind
    [ -z "$(find $notes-$kind -mmin -60 2> /dev/null)" ] || reply recent-note $kind
  done
}

# write_note KIND LINE...
write_note() {
  mkdir -p "${notes%/*}"
  printf '%s\n' "${@:2}" > "$notes-$1.new"
  mv "$notes-$1.new" "$notes-$1"
}

remove_note() { rm -f "$notes-$1"; }

# Replies with a refusal, as the client cannot tell a failure from the connection's end.
reboot_machine() {
  local output
  output=$(systemctl --no-block reboot 2>&1) || [ "$(systemctl is-system-running)" = stopping ] ||
    reply refusal "${output//$'\n'/ }"
}

program_version() { reply version "$(swarmd --version)"; }

# resume UNLOCK_KEY: reports the node's state, and unlocks it.
resume() {
  local response state
  is_active swarmd.service && state=$(node_state 2> /dev/null) || return 0
  [ "$state" != locked ] || post /swarm/unlock "{\"UnlockKey\": \"$1\"}" || reply progress "unlocking: ${response% *}"
  reply state "$state"
}
