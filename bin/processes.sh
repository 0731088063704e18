# shellcheck shell=bash
# Sourced by quickstart. Its background processes: each has a name, and a directory in $base with its pid and log.
: "${base:?}"

# Tells a process from a later one with the same pid. Empty for a zombie: in a container, nobody may collect its exit code.
start_time() { sed -e 's/^.*) //; /^Z/d' "/proc/$1/stat" 2> /dev/null | cut -d' ' -f20; }

# record_process NAME PID
record_process() {
  mkdir -p "$base/$1"
  echo "$2 $(start_time "$2")" > "$base/$1/process"
}

# start_process NAME COMMAND...
start_process() {
  mkdir -p "$base/$1"
  "${@:2}" >> "$base/$1/log" 2>&1 < /dev/null &
  record_process "$1" $!
  disown -a
}

pid_of() { cut -d' ' -f1 "$base/$1/process"; }

is_running() {
  local pid started
  read -r pid started 2> /dev/null < "$base/$1/process" && [ -n "$started" ] && [ "$(start_time "$pid")" = "$started" ]
}

# stop_processes SIGNAL NAME...: returns when they have exited. After 30 s they are killed.
stop_processes() {
  local signal=$1 name deadline=$((SECONDS + 30))
  shift
  for name; do
    if is_running "$name"; then kill "-$signal" "$(pid_of "$name")" || true; fi
  done
  for name; do
    while is_running "$name" && [ $SECONDS -lt $deadline ]; do sleep 0.1; done
    if is_running "$name"; then
      echo "$name did not stop within 30 s and is killed"
      kill -KILL "$(pid_of "$name")" || true
    fi
    rm -f "$base/$name/process"
  done
}

# The last lines of a log, without stack traces.
log_tail() { sed '/^[[:space:]]/d; s/^/   /' "$base/$1/log" | tail -n 3; }
