# The monitoring stack swarmprom as published, but for the contents of its configs.
version: "3.3"

services:
  dockerd-exporter:
    image: stefanprodan/caddy
    networks: [net]
    environment: [DOCKER_GWBRIDGE_IP=172.18.0.1]
    configs: [{source: caddy_config, target: /etc/caddy/Caddyfile}]
    deploy:
      mode: global
      resources: &small {limits: {memory: 128M}, reservations: {memory: 64M}}

  cadvisor:
    image: google/cadvisor
    networks: [net]
    command: -logtostderr -docker_only
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
      - /:/rootfs:ro
      - /var/run:/var/run
      - /sys:/sys:ro
      - /var/lib/docker/:/var/lib/docker:ro
    deploy: {mode: global, resources: *small}

  grafana:
    image: stefanprodan/swarmprom-grafana:5.3.4
    networks: [net]
    environment: [GF_USERS_ALLOW_SIGN_UP=false]
    volumes: ["grafana:/var/lib/grafana"]
    deploy: &managed
      mode: replicated
      replicas: 1
      placement: {constraints: [node.role == manager]}
      resources: *small

  alertmanager:
    image: stefanprodan/swarmprom-alertmanager:v0.14.0
    networks: [net]
    command: ["--config.file=/etc/alertmanager/alertmanager.yml", "--storage.path=/alertmanager"]
    volumes: ["alertmanager:/alertmanager"]
    deploy: *managed

  unsee:
    image: cloudflare/unsee:v0.8.0
    networks: [net]
    environment: ["ALERTMANAGER_URIS=default:http://alertmanager:9093"]
    deploy: {mode: replicated, replicas: 1}

  node-exporter:
    image: stefanprodan/swarmprom-node-exporter:v0.16.0
    networks: [net]
    environment: ["NODE_ID={{.Node.ID}}"]
    volumes: ["/proc:/host/proc:ro", "/sys:/host/sys:ro", "/:/rootfs:ro", "/etc/hostname:/etc/nodename"]
    command:
      - --path.sysfs=/host/sys
      - --path.procfs=/host/proc
      - --collector.filesystem.ignored-mount-points=^/(sys|proc|dev|host|etc)($$|/)
      - --no-collector.ipvs
    deploy: {mode: global, resources: *small}

  prometheus:
    image: stefanprodan/swarmprom-prometheus:v2.5.0
    networks: [net]
    command: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.retention=24h"]
    volumes: ["prometheus:/prometheus"]
    configs: [{source: node_rules, target: /etc/prometheus/swarm_node.rules.yml}]
    deploy:
      <<: *managed
      resources: {limits: {memory: 2048M}, reservations: {memory: 128M}}

  caddy:
    image: stefanprodan/caddy
    ports: ["3000:3000", "9090:9090", "9093:9093", "9094:9094"]
    networks: [net]
    environment: [ADMIN_USER=admin, ADMIN_PASSWORD=admin]
    configs: [{source: caddy_config, target: /etc/caddy/Caddyfile}]
    deploy: *managed
    healthcheck: {test: [CMD, curl, -f, "http://localhost:3000"], interval: 5s, timeout: 1s, retries: 5}

networks:
  net: {driver: overlay, attachable: true}
volumes: {prometheus: {}, grafana: {}, alertmanager: {}}
configs:
  caddy_config: {file: monitoring.yml}
  node_rules: {file: monitoring.yml}
