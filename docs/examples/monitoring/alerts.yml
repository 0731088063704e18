groups:
  - name: swarm
    rules:
      - alert: SwarmHasNoLeader
        expr: sum(swarm_manager_leader) == 0
        for: 1m
        annotations:
          summary: No manager leads the swarm, so nothing can be changed and nothing failed is replaced.

      - alert: SwarmNodeDown
        expr: max by (hostname) (swarm_manager_node_down) > 0
        for: 5m
        annotations:
          summary: "Node {{ $labels.hostname }} has been down for five minutes. If it is gone for good, `docker node rm` it."

      - alert: SwarmManagerUnreachable
        expr: up{job="swarm", role="manager"} == 0
        for: 2m
        annotations:
          summary: "Manager {{ $labels.node }} does not answer. With one more lost the swarm may be without a leader."

      - alert: SwarmTasksWait
        expr: max(swarm_manager_tasks_total{state="pending"}) > 0
        for: 10m
        annotations:
          summary: "{{ $value }} tasks find no node. `docker service ps` says what is missing."

      - alert: SwarmServiceDown
        expr: max by (service) (swarm_service_tasks_running) == 0 and max by (service) (swarm_service_tasks_wanted) > 0
        for: 2m
        annotations:
          summary: "No task of {{ $labels.service }} runs. `docker service ps {{ $labels.service }}` says why."

      - alert: SwarmServiceLacksTasks
        expr: max by (service) (swarm_service_tasks_wanted) - max by (service) (swarm_service_tasks_running) > 0
        for: 10m
        annotations:
          summary: "{{ $labels.service }} has had {{ $value }} tasks too few for ten minutes."

      - alert: SwarmServiceRestarts
        expr: sum by (service) (increase(swarm_service_restarts_total[15m])) > 4
        annotations:
          summary: "Tasks of {{ $labels.service }} exit repeatedly. `docker service logs {{ $labels.service }}` may say why."

      - alert: SwarmJobFails
        expr: sum by (service) (increase(swarm_service_failures_total[15m])) > 0 unless on (service) swarm_service_tasks_wanted
        annotations:
          summary: "A task of the job {{ $labels.service }} has failed. `docker service ps {{ $labels.service }}` says why."

      - alert: SwarmUpdatePaused
        expr: max by (service, state) (swarm_service_update{state=~"paused|rollback_paused"}) > 0
        annotations:
          summary: "The update of {{ $labels.service }} is paused. `docker service inspect --pretty {{ $labels.service }}` says why."

      - alert: SwarmTaskNearMemoryLimit
        expr: max by (name) (container_memory_working_set_bytes / (container_spec_memory_limit_bytes > 0)) > 0.9
        for: 5m
        annotations:
          summary: "The task {{ $labels.name }} uses {{ $value | humanizePercentage }} of its memory limit. At 100% it is killed."

      - alert: SwarmWritesAreSlow
        expr: histogram_quantile(0.95, sum by (le) (rate(swarm_raft_transaction_latency_seconds_bucket[10m]))) > 0.5
        for: 10m
        annotations:
          summary: "Every twentieth write takes more than {{ $value }} s: the managers' disks or network are slow."

      - alert: SwarmWritesAreLost
        expr: sum(rate(swarm_store_entries_lost_total[10m])) > 0
        for: 10m
        annotations:
          summary: The leader changes again and again, or managers lose touch with each other.

      - alert: SwarmRouteFails
        expr: swarm_route_problem == 1
        for: 15m
        annotations:
          summary: "{{ $labels.route }} does not work, or its certificate is overdue: swarmctl route ls says why."

      - alert: SwarmVolumeBackupFails
        expr: swarm_volume_backup_problem == 1
        for: 5m
        annotations:
          summary: "The backup of volume {{ $labels.volume }} has failed or is overdue: swarmctl volume ls says why."

      - alert: SwarmAuditFails
        expr: swarm_audit_failing == 1 or increase(swarm_audit_entries_lost_total[10m]) > 0
        annotations:
          summary: "The audit log of {{ $labels.instance }} does not reach its {{ $labels.output }}: its log says why."

      - alert: SwarmObjectKeepsChanging
        expr: sum by (loop) (rate(swarm_control_loop_throttled_writes_total[5m])) > 0
        for: 5m
        annotations:
          summary: "The leader's {{ $labels.loop }} keeps rewriting an object. Its log says which."

      - alert: SwarmLeaderFails
        expr: sum by (loop) (rate(swarm_control_loop_restarts_total[10m])) > 0.01
        for: 10m
        annotations:
          summary: "The leader's {{ $labels.loop }} fails again and again. Its log says why."
