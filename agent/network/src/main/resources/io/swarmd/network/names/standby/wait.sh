#!/usr/bin/env bash
# Waits until swarmd stops or freezes, and then becomes the command in its arguments (StandbyProcess.java). It reads no queries.
# Descriptors: 0 to 2 lead to the daemon, 3 keeps the DNS sockets open, and 4 is readable while a query waits.
trap '' PIPE
echo -n dns-standby 2> /dev/null > /proc/self/comm
for file in /proc/self/fd/*; do
  descriptor=${file##*/}
  [ "$descriptor" -le 4 ] || exec {descriptor}>&-
done

query_waits() {
  read -r -t 0 -u 4
}

any_namespace_exists() {
  for namespace in "${namespaces[@]}"; do
    [ ! -e "$namespace" ] || return 0
  done
  return 1
}

# If the tasks stop right after the daemon, no server is needed.
await_query() {
  for _ in {1..30}; do
    any_namespace_exists || exit 0
    ! query_waits || return
    sleep 0.05
  done
}

unanswered=0
overloaded_until=0
while [ "$unanswered" -lt $((SECONDS < overloaded_until ? 20 : 4)) ]; do
  command=
  read -r -N 1 -t 0.1 command
  case $command$? in
    '?'*) echo waiting ;;
    '!'*) unanswered=0 ;;
    '+'*) overloaded_until=$((SECONDS + 60)) ;;
    '.'*)
      IFS=$'\t' read -r -a namespaces
      await_query
      break
      ;;
    1) break ;; # the daemon was killed
    *)
      if query_waits; then
        unanswered=$((unanswered + 1))
        [ "$unanswered" -gt 1 ] || echo ping
      else
        unanswered=0
      fi
      ;;
  esac
done
echo serving
exec "$@" 4<&-
