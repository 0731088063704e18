# A page and a job that runs every night at three:
#   docker stack deploy -c docs/examples/nightly.yml shop      or: swarmctl stack deploy -c docs/examples/nightly.yml shop
#   docker service update --force shop_tidy               runs the job now
version: "3.8"

services:
  web:
    image: nginx

  tidy:
    image: busybox
    command: ["sh", "-c", "date; echo tidied up"]
    deploy:
      mode: replicated-job
      restart_policy:
        condition: on-failure
        max_attempts: 3
      labels:
        swarmd.schedule: "0 3 * * *"
        swarmd.schedule.zone: Europe/Berlin
