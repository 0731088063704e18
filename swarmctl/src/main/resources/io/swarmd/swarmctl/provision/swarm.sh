# shellcheck shell=bash
# Creates or joins a swarm. This file tells a repeated command that the machine's state is its own work:
unfinished=/etc/swarmd/unfinished-setup

check() {
  local line
  { swarmd check "$@" 2>&1 || echo "exit $?"; } | while IFS= read -r line; do reply line "$line"; done
}

# post PATH JSON: the body may hold a token, so it goes through a pipe. A here-string could be a file.
post() {
  response=$(printf %s "$2" | api "$1" -H 'Content-Type: application/json' --data-binary @- -w ' %{http_code}' 2>&1) &&
    [ "${response##* }" = 200 ]
}

# enter NOTE PATH JSON
enter() {
  local response state end=$((SECONDS + 120))
  state=$(info_field LocalNodeState) || fail "swarmd does not answer: see 'journalctl -u swarmd'"
  [ "$state" = inactive ] || fail 'the machine has entered a swarm since it was inspected'
  echo "$1" > $unfinished
  sync $unfinished
  post "$2" "$3" && return
  # The node continues after the request has timed out.
  while state=$(info_field LocalNodeState) && [ "$state" = pending ] && [ $SECONDS -lt $end ]; do sleep 1; done
  [ "$state" != inactive ] || finish
  response=${response#*\"message\":\"}
  [ "$state" = active ] || fail "${response%\"\}*}"
}

init() {
  enter create /swarm/init "$1"
  mark_founder
}

mark_founder() {
  local node
  node=$(info_field NodeID)
  [ -n "$node" ] || fail "the node has not started: see 'journalctl -u swarmd'"
  echo "create $node" > $unfinished.new
  sync $unfinished.new
  mv $unfinished.new $unfinished
  reply node "$node"
}

# join_swarm SWARM_ID JSON
join_swarm() {
  enter "join $1" /swarm/join "$2"
  finish
  reply node "$(info_field NodeID)"
}

# Discards an attempt that never produced a working node.
reset_node() {
  local response state
  state=$(info_field LocalNodeState)
  [ "$state" != active ] || fail 'the machine has entered a swarm since it was inspected'
  [ "$state" = inactive ] || post '/swarm/leave?force=true' '' || fail "$response"
}

finish() { rm -f $unfinished; }
