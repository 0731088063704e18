# Run by AlertsTest with promtool, beside the rules of the examples.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - series: swarm_manager_node_down{hostname="w2", instance="m1"}
        values: 1x20
      - series: swarm_service_tasks_wanted{service="web", instance="m1"}
        values: 3x20
      - series: swarm_service_tasks_running{service="web", instance="m1"}
        values: 2x20
      - series: swarm_service_tasks_wanted{service="db", instance="m1"}
        values: 1x20
      - series: swarm_service_tasks_running{service="db", instance="m1"}
        values: 0x20
      - series: swarm_service_restarts_total{service="db", instance="m1"}
        values: 0+1x20
      - series: swarm_service_restarts_total{service="web", instance="m1"}
        values: 7x20
      - series: swarm_service_failures_total{service="backup", instance="m1"}
        values: 0x10 1x10
      - series: swarm_service_failures_total{service="db", instance="m1"}
        values: 0+1x20
      - series: swarm_service_update{service="web", state="paused", instance="m1"}
        values: 1x20
      - series: swarm_service_update{service="db", state="completed", instance="m1"}
        values: 1x20
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="SwarmNodeDown", alertstate="firing", hostname="w2"}', value: 1}
          - {labels: 'ALERTS{alertname="SwarmServiceDown", alertstate="firing", service="db"}', value: 1}
          - {labels: 'ALERTS{alertname="SwarmServiceLacksTasks", alertstate="firing", service="db"}', value: 1}
          - {labels: 'ALERTS{alertname="SwarmServiceLacksTasks", alertstate="firing", service="web"}', value: 1}
          - {labels: 'ALERTS{alertname="SwarmServiceRestarts", alertstate="firing", service="db"}', value: 1}
          - {labels: 'ALERTS{alertname="SwarmJobFails", alertstate="firing", service="backup"}', value: 1}
          - {labels: 'ALERTS{alertname="SwarmUpdatePaused", alertstate="firing", service="web", state="paused"}', value: 1}

  - interval: 1m
    input_series:
      - {series: 'container_memory_working_set_bytes{name="full.1.a"}', values: 95x20}
      - {series: 'container_spec_memory_limit_bytes{name="full.1.a"}', values: 100x20}
      - {series: 'container_memory_working_set_bytes{name="briefly.1.b"}', values: 50x12 95x8}
      - {series: 'container_spec_memory_limit_bytes{name="briefly.1.b"}', values: 100x20}
      - {series: 'container_memory_working_set_bytes{name="unlimited.1.c"}', values: 95x20}
      - {series: 'container_spec_memory_limit_bytes{name="unlimited.1.c"}', values: 0x20}
    alert_rule_test:
      - alertname: SwarmTaskNearMemoryLimit
        eval_time: 15m
        exp_alerts:
          - exp_labels: {name: full.1.a}
            exp_annotations: {summary: The task full.1.a uses 95% of its memory limit. At 100% it is killed.}
