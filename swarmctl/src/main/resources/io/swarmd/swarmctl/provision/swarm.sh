# shellcheck shell=bash
# Creates or joins a swarm. This file tells a repeated command that the machine's state is its own work:
unfinished=/etc/swarmd/unfinished-setup

check() {
  local line output
  output=$(swarmd check "$@" 2>&1) || reply failed
  while IFS= read -r line; do reply line "$line"; done <<< "$output"
}

# post PATH JSON: the body may hold a token, so it goes through a pipe. A here-string could be a file.
post() {
  response=$(printf %s "$2" | api "$1" -H 'Content-Type: application/json' --data-binary @- -w ' %{http_code}' 2>&1) &&
    [ "${response##* }" = 200 ]
}

# enter NOTE PATH JSON: replies with the JSON of "info" or of a "refusal", and sets $state.
enter() {
  local response end=$((SECONDS + 120))
  state=$(node_state) || fail "swarmd does not answer: see 'journalctl -u swarmd'"
  [ "$state" = inactive ] || fail 'the machine has entered a swarm since it was inspected'
  echo "$1" > $unfinished
  sync $unfinished
  state=active
  if ! post "$2" "$3"; then
    # The node continues after the request has timed out.
    while state=$(node_state) && [ "$state" = pending ] && [ $SECONDS -lt $end ]; do sleep 1; done
    [ "$state" != inactive ] || finish
  fi
  if [ "$state" = active ]; then reply info "$(api /info)"; else reply refusal "${response% *}"; fi
}

init() { enter create /swarm/init "$1"; }

# mark_founder NOTE NODE_ID
mark_founder() {
  echo "$1 $2" > $unfinished.new
  sync $unfinished.new
  mv $unfinished.new $unfinished
}

# join_swarm SWARM_ID JSON
join_swarm() {
  enter "join $1" /swarm/join "$2"
  [ "$state" != active ] || finish
}

# The daemon chooses its JVM's settings by the role that it has at its start.
restart_as_worker() {
  local end=$((SECONDS + 120))
  quietly systemctl restart swarmd.service
  while [ "$(node_state)" != active ] && [ $SECONDS -lt $end ]; do sleep 1; done
}

# Discards an attempt that never produced a working node.
reset_node() {
  local response state
  state=$(node_state)
  [ "$state" != active ] || fail 'the machine has entered a swarm since it was inspected'
  [ "$state" = inactive ] || post '/swarm/leave?force=true' '' || fail "$response"
}

finish() { rm -f $unfinished; }
