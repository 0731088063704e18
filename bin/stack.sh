# Sourced by quickstart. The small stack that it runs: a page of several tasks, which asks a counter by its name.
#
# deploy       brings it to the swarm
# show_pages   shows the page as it answers on every machine

page=hits_page

# With the docker command line from docs/examples/stack.yml; without it the same two services by swarmctl.
deploy() {
  export CLASSES=$base/classes JAVA
  "${JAVA%java}javac" -d "$CLASSES" "$root"/docs/examples/*.java
  if apart && has_docker; then
    plain "$ docker stack deploy --compose-file docs/examples/stack.yml hits"
    docker_on manager1 stack deploy --resolve-image never --compose-file "$root/docs/examples/stack.yml" hits
    return
  fi
  local run="$JAVA,-XX:TieredStopAtLevel=1,-XX:-UsePerfData,-Xmx32m,-cp,$CLASSES"
  if apart; then
    shown manager1 network create --name hits_default --driver overlay
    shown manager1 service create --name hits_counter --image host --network hits_default --command "$run,Counter"
    shown manager1 service create --name "$page" --image host --network hits_default --command "$run,Page" --replicas 2 \
      --env 'TASK={{.Task.Name}}' --env COUNTER=hits_counter:7000 --publish 8080:8080 --constraint node.role==worker
  else
    shown manager1 service create --name "$page" --image host --command 'sh,-c,while :; do sleep 1; done' --replicas 2 \
      --constraint node.role==worker
  fi
}

page_address() { local at; at=$(address "$1"); echo "${at%:*}:8080"; }

fetch() {
  on_network timeout 5 bash -c 'exec 3<> "/dev/tcp/${1%:*}/${1#*:}" && printf "GET / HTTP/1.0\r\n\r\n" >&3 && tail -n 1 <&3' \
    bash "$1" 2> /dev/null | grep ' answers '
}

# The page answers on every machine, whoever runs its tasks, and its tasks see who calls.
show_pages() {
  local name
  for name in $(members); do
    running "$name" || continue
    await "an answer on $name" fetch "$(page_address "$name")"
    printf '   http://%s/ on %s: %s\n' "$(page_address "$name")" "$name" "$out"
  done
}
