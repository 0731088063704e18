# shellcheck shell=bash
# Restarts a node. This file has the boot that "node reboot" ended, until that command has finished with all machines:
rebooted=/etc/swarmd/unfinished-reboot

# A system container shares the boot id of its host, but not the start time of process 1.
this_boot() { echo "$(cat /proc/sys/kernel/random/boot_id) $(cut -d' ' -f22 /proc/1/stat)"; }

inspect_boot() {
  local line
  reply boot "$(this_boot)"
  # After an hour, a command is no repetition: there may be a new reason to reboot.
  [ -z "$(find $rebooted -mmin -60 2> /dev/null)" ] || while read -r line; do reply rebooted-from "$line"; done < $rebooted
}

# note_reboot BOOT "TASKS SERVICE"...: a repeated command waits for the same services.
note_reboot() {
  mkdir -p "${rebooted%/*}"
  printf '%s\n' "$@" > $rebooted
}

# Replies with a refusal, as the client cannot tell a failure from the connection's end.
reboot_machine() {
  local output
  output=$(systemctl --no-block reboot 2>&1) || [ "$(systemctl is-system-running)" = stopping ] ||
    reply refusal "${output//$'\n'/ }"
}

finish_reboot() { rm -f $rebooted; }

program_version() { reply version "$(swarmd --version)"; }

# resume UNLOCK_KEY: reports the node's state, and unlocks it.
resume() {
  local response state
  is_active swarmd.service && state=$(node_state 2> /dev/null) || return 0
  [ "$state" != locked ] || post /swarm/unlock "{\"UnlockKey\": \"$1\"}" || reply progress "unlocking: ${response% *}"
  reply state "$state"
}
