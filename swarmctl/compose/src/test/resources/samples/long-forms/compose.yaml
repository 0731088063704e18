# The same attributes as maps, and those that have a long form only.
name: forms
services:
  web:
    image: nginx:1.27
    annotations: {team: shop, size: 3}
    command: [serve, --greeting, hello world]
    configs:
      - {source: motd, target: /etc/motd, uid: "103", gid: "103", mode: 0440}
      - source: motd
    credential_spec: {registry: spec}
    depends_on:
      db: {condition: service_healthy, restart: true}
      cache: {condition: service_completed_successfully, required: false}
    deploy:
      mode: replicated
      replicas: 3
      endpoint_mode: dnsrr
      labels: {com.example.tier: front}
      placement:
        constraints: [node.labels.disk==ssd]
        preferences: [{spread: node.labels.zone}]
        max_replicas_per_node: 1
      resources:
        limits: {cpus: "0.50", memory: 50M, pids: 100}
        reservations:
          cpus: "0.25"
          memory: 20M
          generic_resources: [{discrete_resource_spec: {kind: ssd, value: 2}}]
          devices: [{capabilities: [gpu], driver: nvidia, count: 1, options: {virtualization: false}}]
      restart_policy: {condition: on-failure, delay: 5s, max_attempts: 3, window: 120s}
      rollback_config: {parallelism: 0, order: stop-first}
      update_config: {parallelism: 2, delay: 10s, failure_action: rollback, monitor: 60s, max_failure_ratio: 0.25, order: start-first}
    devices: [{source: /dev/a, target: /dev/b, permissions: rw}]
    dns: [9.9.9.9, 1.1.1.1]
    env_file:
      - {path: missing.env, required: false}
      - {path: raw.env, format: raw}
    environment: {TEXT: blue, NUMBER: 5, FLAG: true, EMPTY: "", NOT_SET: }
    extra_hosts: {printer: 10.0.0.9, both: [10.0.0.1, 10.0.0.2]}
    gpus: [{driver: nvidia, device_ids: ["0", "1"], capabilities: [gpu]}]
    healthcheck: {test: [CMD, curl, -f, localhost], disable: false}
    labels: {com.example.number: 5, com.example.empty: }
    models: {llm: {endpoint_var: LLM_URL, model_var: LLM_MODEL}}
    networks:
      front:
        aliases: [www]
        driver_opts: {com.example.mtu: 1400}
        gw_priority: 1
        interface_name: eth7
        ipv4_address: 10.5.0.5
        ipv6_address: fd00::5
        link_local_ips: [169.254.8.8]
        mac_address: 02:42:ac:11:65:44
        priority: 1000
      back:
    ports:
      - {name: www, target: 80, published: 8080, protocol: tcp, app_protocol: http, mode: host, host_ip: 127.0.0.1}
      - {target: 443}
    post_start: [{command: ./warm-up, user: root, privileged: true, working_dir: /srv, environment: [FAST=1]}]
    pre_stop: [{command: [./drain, now]}]
    secrets: [{source: password, target: pass, mode: "0400"}]
    sysctls: {net.core.somaxconn: 1024}
    ulimits: {nofile: {soft: 1024, hard: 2048}, nproc: 5}
    use_api_socket: false
    volumes:
      - {type: volume, source: data, target: /data, volume: {nocopy: true, subpath: web, labels: {a: b}}}
      - {type: bind, source: ./conf, target: /etc/conf, read_only: true, bind: {propagation: rshared, create_host_path: true, selinux: Z, recursive: enabled}}
      - {type: bind, source: /etc/hosts, target: /hosts, consistency: cached}
      - {type: tmpfs, target: /tmp, tmpfs: {size: 64m, mode: 0755}}
      - {type: image, source: "busybox:1", target: /tools, image: {subpath: bin}}
      - {type: cluster, source: data, target: /cluster}
  db:
    image: postgres:17
    healthcheck: {disable: true}
  cache:
    image: redis:8
  plugin:
    provider: {type: model, options: {name: smol, sizes: [1, two]}}
networks:
  front:
  back:
volumes:
  data:
configs:
  motd: {file: ./motd}
secrets:
  password: {environment: PASSWORD}
models:
  llm: {model: ai/smollm2, context_size: 1024, runtime_flags: [--fast]}
