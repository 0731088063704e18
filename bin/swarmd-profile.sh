# shellcheck shell=bash
# Sourced by swarmd: chooses the JVM's profile (docs/reference/jvm.md). A wrong guess costs only speed or memory.

# Sets STATE_DIR from the daemon's arguments, or else from its configuration file.
swarmd_state_dir() {
  local previous='' argument config='' line
  STATE_DIR=
  for argument; do
    case $previous in -d | --state-dir) STATE_DIR=$argument ;; --config-file) config=$argument ;; esac
    case $argument in -d=* | --state-dir=*) STATE_DIR=${argument#*=} ;; --config-file=*) config=${argument#*=} ;; esac
    previous=$argument
  done
  if [ -z "$STATE_DIR" ] && [ -f "$config" ] && [ -r "$config" ]; then
    local flag='^[^#-]*(-d|--state-dir)[[:space:]=]+("([^"]*)"|'\''([^'\'']*)'\''|([^[:space:]]+))'
    while IFS= read -r line || [ -n "$line" ]; do
      [[ ! $line =~ $flag ]] || STATE_DIR=${BASH_REMATCH[3]}${BASH_REMATCH[4]}${BASH_REMATCH[5]}
    done < "$config"
  fi
  STATE_DIR=${STATE_DIR:-/var/lib/swarmd}
}

# swarmd_is_small_machine PROC: whether this process has one core, or the machine at most 2 GiB.
swarmd_is_small_machine() {
  local proc=$1 name value
  [ -r "$proc/meminfo" ] || return 1
  read -r _ value _ < "$proc/meminfo"
  [ "$value" -gt $((2 << 20)) ] || return 0
  while read -r name value; do
    [[ $name != Cpus_allowed_list: || $value = *[-,]* ]] || return 0
  done < "$proc/self/status"
  return 1
}

# swarmd_profile ARGUMENT...: sets PROFILE. A node that has not joined yet may become a manager.
swarmd_profile() {
  PROFILE=${SWARMD_JAVA_PROFILE:-}
  PROFILE=${PROFILE//[[:space:]]/} # such as the CR of a file from Windows
  PROFILE=${PROFILE:-auto}
  case $PROFILE in
    worker | small-manager | manager) return ;;
    auto) ;;
    *) echo "Error: SWARMD_JAVA_PROFILE must be auto, worker, small-manager or manager, not '$PROFILE'" >&2; return 1 ;;
  esac
  swarmd_state_dir "$@"
  if [ -e "$STATE_DIR/certificates/swarm-node.crt" ] && [ ! -e "$STATE_DIR/raft" ]; then
    PROFILE=worker
  elif swarmd_is_small_machine /proc; then
    PROFILE=small-manager
  else
    PROFILE=manager
  fi
}
