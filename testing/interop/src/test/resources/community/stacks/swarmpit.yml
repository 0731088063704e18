# As Swarmpit publishes it.
services:
  app:
    image: swarmpit/swarmpit:latest
    environment: ["SWARMPIT_DB=http://db:5984", "SWARMPIT_INFLUXDB=http://influxdb:8086"]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    ports: ["888:8080"]
    healthcheck: {test: [CMD, curl, -f, "http://localhost:8080"], interval: 60s, timeout: 10s, retries: 3}
    networks: [net]
    deploy:
      resources: {limits: {cpus: "0.50", memory: 1024M}, reservations: {cpus: "0.25", memory: 512M}}
      placement: {constraints: [node.role == manager]}

  db:
    image: couchdb:2.3.0
    volumes: ["db-data:/opt/couchdb/data"]
    networks: [net]
    deploy:
      resources: {limits: {cpus: "0.30", memory: 256M}, reservations: {cpus: "0.15", memory: 128M}}

  influxdb:
    image: influxdb:1.8
    volumes: ["influx-data:/var/lib/influxdb"]
    networks: [net]
    deploy:
      resources: {limits: {cpus: "0.60", memory: 512M}, reservations: {cpus: "0.30", memory: 128M}}

  agent:
    image: swarmpit/agent:latest
    environment: [DOCKER_API_VERSION=1.44]
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    networks: [net]
    deploy:
      mode: global
      labels: {swarmpit.agent: "true"}
      resources: {limits: {cpus: "0.10", memory: 64M}, reservations: {cpus: "0.05", memory: 32M}}

networks:
  net: {driver: overlay}
volumes:
  db-data: {driver: local}
  influx-data: {driver: local}
