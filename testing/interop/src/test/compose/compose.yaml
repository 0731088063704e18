# BesideComposeTest runs this file with Docker Compose and with swarmctl, and compares what the containers see.
version: "3.8"
name: replaced-by-the-test
include: [more/compose.yaml]

x-task: &task.base
  image: tools:latest
  pull_policy: missing
  stop_grace_period: 1s
  environment: {VERSION: "${VERSION}"}

services:
  # The alphabet has these three in the wrong order.
  app:
    <<: *task.base
    command: [sh, -c, 'echo app $$VERSION >> /data/starts; exec serve 80']
    depends_on:
      migrate: {condition: service_completed_successfully}
    volumes: [data:/data]
    ports: ["${PORT}:80"]
  migrate:
    <<: *task.base
    command: [sh, -c, 'sleep 1; echo migrate $$VERSION >> /data/starts']
    restart: "no"
    depends_on:
      store: {condition: service_healthy}
    volumes: [data:/data]
  store:
    <<: *task.base
    command: [sh, -c, 'sleep 1; echo store $$VERSION | { read l; echo $$l >> /data/starts; echo $$l >> /unnamed/starts; };
      exec serve 5432']
    healthcheck: {test: ask store 5432, interval: 1s, timeout: 20s, retries: 100}
    volumes: [data:/data, /unnamed]
    expose: [5432]

  process:
    extends: {file: base.yaml, service: base}
    command: >-
      sh -c "while :; do sleep 1000; done" "a\nb" 'c\td' "two words" $$HOME ${MISSING:-default}
    environment:
      EMPTY: ""
      NUMBER: 1.10
      PASSWORD: ${PASSWORD}
      TEMPLATE: "backup-{{ .Extension }}"
      FROM_DOT_ENV:
    env_file: [process.env]
    user: "1234:1234"
    group_add: [77]
    working_dir: /work
    hostname: own
    domainname: example.test
    labels: {test.a: one}
    label_file: process.labels
    init: true
    tty: true
    stdin_open: true
    stop_signal: SIGINT
    cap_add: [NET_ADMIN]
    cap_drop: [CHOWN]
    security_opt: [no-new-privileges:true, seccomp=./seccomp.json]
    sysctls: {net.core.somaxconn: 1000}
    logging: {driver: json-file, options: {max-size: 1m}}

  cleared:
    <<: *task.base
    image: tools:with-entrypoint
    entrypoint: []
    command: [sleep, "1000"]
    profiles: [extra]

  files:
    <<: *task.base
    command: [sleep, "1000"]
    read_only: true
    tmpfs: ["/memory:rw,noexec,nosuid,size=8m,mode=770", "/programs:exec,uid=1234,gid=1234,size=1m"]
    shm_size: 16m
    devices: [/dev/null:/dev/toy]
    device_cgroup_rules: ["c 1:3 mr"]
    configs:
      - {source: script, target: /files/script}
    secrets:
      - {source: token, target: /files/token}
    volumes:
      - ./site:/files/site:ro
      - ./process.env:/files/one:ro
      - ./uploads:/files/uploads
      - {type: volume, source: data, target: /data, read_only: true}
      - {type: tmpfs, target: /scratch, tmpfs: {size: 4194304}}

  limits:
    <<: *task.base
    command: [sleep, "1000"]
    mem_limit: 64m
    memswap_limit: 96m
    mem_swappiness: 10
    cpus: 0.5
    cpu_shares: 512
    cpuset: "0"
    pids_limit: 100
    oom_score_adj: 300
    oom_kill_disable: true
    ulimits: {nofile: {soft: 512, hard: 1024}, nproc: 4000}
    scale: 1
    runtime: runc
    cgroup: host
    cgroup_parent: swarmd-engines
    userns_mode: host
    uts: host
    ipc: private

  quota:
    <<: *task.base
    command: [sleep, "1000"]
    cpu_period: 50000
    cpu_quota: 20000
    deploy:
      replicas: 2
      resources: {limits: {memory: 32m, pids: 50}}

  names:
    <<: *task.base
    command: [sleep, "1000"]
    links: ["store:database"]
    extra_hosts: ["far.test=192.0.2.7"]
    dns: [192.0.2.53]
    dns_search: [search.test]
    dns_opt: [timeout:1, attempts:1]
    networks: [default, back]
  with.dots:
    <<: *task.base
    command: [serve, "81"]
    container_name: ${COMPOSE_PROJECT_NAME}-fixed
    networks:
      back: {aliases: [nickname]}

  on-host:
    <<: *task.base
    command: [sleep, "1000"]
    network_mode: host
    ports: ["8099:8099"]

networks:
  back: {internal: true, labels: {test.b: two}}
volumes:
  data: {labels: {test.c: three}}
configs:
  script: {file: ./script}
secrets:
  token: {file: ./token}
