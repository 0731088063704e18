apiVersion: 1
providers:
  - name: swarm
    options:
      path: /dashboards
