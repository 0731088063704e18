# Prometheus finds all nodes of the swarm by itself, from Docker's socket of a manager. Nodes run swarmd with
# --listen-metrics 0.0.0.0:9323, or a Docker Engine with metrics-addr 0.0.0.0:9323.
global:
  scrape_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: swarm
    dockerswarm_sd_configs:
      - host: unix:///var/run/docker.sock
        role: nodes
    relabel_configs:
      - source_labels: [__meta_dockerswarm_node_address]
        replacement: $1:9323
        target_label: __address__
      - source_labels: [__meta_dockerswarm_node_hostname]
        target_label: node
      - source_labels: [__meta_dockerswarm_node_role]
        target_label: role

  - job_name: machines
    dockerswarm_sd_configs:
      - host: unix:///var/run/docker.sock
        role: nodes
    relabel_configs:
      - source_labels: [__meta_dockerswarm_node_address]
        replacement: $1:9100
        target_label: __address__
      - source_labels: [__meta_dockerswarm_node_hostname]
        target_label: node
