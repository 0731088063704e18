# The override beside it changes each kind of attribute.
services:
  web:
    image: nginx:1
    hostname: first
    user: kept
    command: first
    entrypoint: [first]
    cap_add: [A, B]
    dns: 1.1.1.1
    environment: {A: first, B: first}
    labels: [a=first, b=first]
    env_file: [first.env, both.env]
    expose: [80]
    extra_hosts: ["a=10.0.0.1"]
    ports: ["80:80", "443:443"]
    volumes: ["data:/data", "./first:/both"]
    devices: ["/dev/a:/dev/both"]
    configs: [{source: c, target: /both}]
    secrets: [one]
    depends_on: [db]
    networks: [front]
    healthcheck: {test: first, interval: 5s}
    logging: {driver: syslog, options: {syslog-address: "tcp://10.0.0.1:514"}}
    ulimits: {nofile: {soft: 1, hard: 2}, nproc: 5}
    sysctls: [a=1]
    tmpfs: [/run]
    deploy: {replicas: 1, placement: {constraints: [a==b]}, resources: {limits: {memory: 50M}}}
    build: ./first
  db: {image: postgres, ports: ["5432:5432"], environment: {A: b}, labels: [x=y], command: run, healthcheck: {test: a, retries: 2}}
  gone: {image: x}
networks:
  front: {ipam: {config: [{subnet: 10.2.0.0/24, gateway: 10.2.0.1}]}}
volumes: {data: {driver: local, labels: [a=1]}}
configs: {c: {content: c}}
secrets: {one: {file: one}, two: {file: two}}
