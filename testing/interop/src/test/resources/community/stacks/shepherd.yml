# Shepherd as published for services with a label, with one of them and a registry that all nodes reach.
version: "3"
services:
  shepherd:
    image: containrrr/shepherd
    environment: {SLEEP_TIME: 1d, TZ: US/Eastern, VERBOSE: "true", FILTER_SERVICES: label=shepherd.autodeploy=true}
    volumes: ["/var/run/docker.sock:/var/run/docker.sock"]
    deploy:
      placement: {constraints: [node.role == manager]}

  app:
    image: 127.0.0.1:5000/app:latest
    command: sleep 1000
    deploy:
      labels: [shepherd.autodeploy=true]

  registry:
    image: registry:2
    ports: ["5000:5000"]
