version: "3.8"

# IMAGE is "host" where tasks are processes of the machine, else an image with python3 and bash.
x-service: &service
  image: ${IMAGE}
  hostname: "{{.Service.Name}}.{{.Task.Slot}}"
  stop_grace_period: 20s

# Names are asked for until an answer comes, also while swarmd starts again on a slow machine.
x-environment: &environment
  RELEASE: "${RELEASE}"
  RES_OPTIONS: "timeout:8 attempts:5"

# Each check of a container starts a process in it, which costs more than one on the machine.
x-ready: &ready
  interval: ${CHECK_INTERVAL}
  timeout: 10s
  retries: 60

services:
  web:
    <<: *service
    command: [/usr/bin/python3, /run/configs/web.py]
    environment: *environment
    configs:
      - {source: service, target: /run/configs/service.py}
      - {source: web, target: /run/configs/web.py}
    networks: [front, back]
    ports: ["8080:8080"]
    healthcheck: {<<: *ready, test: [CMD, bash, -c, "exec 3<> /dev/tcp/127.0.0.1/8080"]}
    deploy:
      replicas: 3
      update_config: {parallelism: 1, order: start-first, monitor: 1s}

  catalog:
    <<: *service
    command: [/usr/bin/python3, /run/configs/catalog.py]
    environment: *environment
    configs:
      - {source: service, target: /run/configs/service.py}
      - {source: catalog, target: /run/configs/catalog.py}
    networks:
      front: {aliases: [goods]}
      back: {aliases: [goods]}
      vault:
    healthcheck: {<<: *ready, test: [CMD, bash, -c, "exec 3<> /dev/tcp/127.0.0.1/8080"]}
    deploy:
      replicas: 2
      update_config: {parallelism: 1, order: start-first, monitor: 1s}

  visits:
    <<: *service
    command: [/usr/bin/python3, /run/configs/visits.py]
    configs:
      - {source: service, target: /run/configs/service.py}
      - {source: visits, target: /run/configs/visits.py}
    networks: [back]
    ports:
      - "9000:9000/udp"
      - {target: 8080, published: 9100, mode: host}

  worker:
    <<: *service
    command: [/usr/bin/python3, /run/configs/worker.py]
    configs:
      - {source: service, target: /run/configs/service.py}
      - {source: worker, target: /run/configs/worker.py}
    networks: [vault]
    deploy: {replicas: 2, endpoint_mode: dnsrr}

  store:
    <<: *service
    command: [/usr/bin/python3, /run/configs/store.py]
    configs:
      - {source: store, target: /run/configs/store.py}
    networks: [vault]

networks:
  front:
  back:
  vault: {internal: true}

configs:
  service: {file: service.py}
  web: {file: web.py}
  catalog: {file: catalog.py}
  visits: {file: visits.py}
  worker: {file: worker.py}
  store: {file: store.py}
