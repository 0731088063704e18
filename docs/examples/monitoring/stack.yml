# Prometheus, an exporter on each machine, and Grafana with a dashboard:
#   docker stack deploy --compose-file stack.yml monitoring
services:
  prometheus:
    image: prom/prometheus
    command: --config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path=/prometheus
    # Docker's socket belongs to root.
    user: root
    ports: ["9090:9090"]
    configs:
      - source: prometheus
        target: /etc/prometheus/prometheus.yml
      - source: alerts
        target: /etc/prometheus/alerts.yml
    volumes:
      - /var/run/docker.sock:/var/run/docker.sock:ro
      - data:/prometheus
    deploy:
      placement:
        constraints: [node.role == manager]

  machines:
    image: prom/node-exporter
    command: --path.rootfs=/host
    ports:
      - target: 9100
        published: 9100
        mode: host
    volumes: ["/:/host:ro"]
    deploy:
      mode: global

  grafana:
    image: grafana/grafana
    ports: ["3000:3000"]
    configs:
      - source: datasource
        target: /etc/grafana/provisioning/datasources/prometheus.yml
      - source: dashboards
        target: /etc/grafana/provisioning/dashboards/swarm.yml
      - source: dashboard
        target: /dashboards/swarm.json

configs:
  prometheus:
    file: prometheus.yml
  alerts:
    file: alerts.yml
  datasource:
    file: grafana-datasource.yml
  dashboards:
    file: grafana-dashboards.yml
  dashboard:
    file: dashboard.json

volumes:
  data:
