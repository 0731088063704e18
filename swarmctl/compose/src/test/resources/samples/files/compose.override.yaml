services:
  web:
    hostname: second
    user:
    command: [second, one]
    entrypoint: []
    cap_add: [B, C]
    dns: [1.1.1.1, 9.9.9.9]
    environment: [B=second, C=second]
    labels: {b: second, c: 3}
    env_file: both.env
    expose: ["80", 81]
    extra_hosts: {a: 10.0.0.1, b: 10.0.0.2}
    ports: ["80:80/tcp", {target: 443, published: "444"}]
    volumes: ["./second:/both/"]
    devices: ["/dev/b:/dev/both:r"]
    configs: [{source: c, target: /both, mode: 0400}]
    secrets: [one, two]
    depends_on: {cache: {condition: service_started}}
    networks: {front: {aliases: [www]}, back: }
    healthcheck: {test: [NONE]}
    logging: {driver: json-file, options: {max-size: 1m}}
    ulimits: {nofile: 7}
    sysctls: {b: 2}
    tmpfs: /tmp
    deploy: {replicas: 2, placement: {constraints: [c==d]}, resources: {limits: {pids: 5}}}
    build: {args: [A=1]}
  db:
    ports: !reset []
    environment: !override {B: c}
    labels: !reset
    command:
    healthcheck: !override {retries: 3}
  gone: !reset
  cache: {image: redis}
networks:
  front: {ipam: {config: [{subnet: 10.2.0.0/24, ip_range: 10.2.0.0/28}]}}
  back:
volumes: {data: {labels: {b: 2}}}
