# shellcheck shell=bash
# Sourced by swarmd. Every user of the machine can read the arguments of a process, so keys and tokens must not stay there.

# swarmd_hide_secrets ARGUMENT...: sets ARGUMENTS, in which each key or token is replaced with a file descriptor that holds it.
swarmd_hide_secrets() {
  local flag value descriptor
  ARGUMENTS=()
  while [ $# -gt 0 ]; do
    flag=${1%%=*}
    case $flag in
      --join-token | --unlock-key | --restore-key) if [ "$flag" = "$1" ]; then value=${2:-}; else value=${1#*=}; fi ;;
      *) value= ;;
    esac
    # The daemon judges a value that is empty or missing.
    if [[ $value != -* && $value = *[[:alnum:]]* ]]; then
      exec {descriptor}<<< "$value"
      ARGUMENTS+=("$flag-file=/proc/self/fd/$descriptor")
      [ "$flag" != "$1" ] || shift
    else
      ARGUMENTS+=("$1")
    fi
    shift
  done
  # systemd has put its words into the arguments. Programs that the daemon starts would inherit it.
  unset SWARMD_FLAGS
}
