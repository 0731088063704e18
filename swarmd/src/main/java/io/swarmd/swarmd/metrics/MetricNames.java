package io.swarmd.swarmd.metrics;

import java.util.List;
import java.util.Map;

/**
 * The help texts of all metrics. Metrics that SwarmKit has, too, keep its names, so that dashboards for Docker Engine show them.
 */
final class MetricNames {

  /** Served from the start, even without measurements; none of them has labels. */
  static final List<String> TIMERS = List.of(
      "swarm_dispatcher_scheduling_delay_seconds", "swarm_raft_snapshot_latency_seconds",
      "swarm_raft_transaction_latency_seconds", "swarm_store_batch_latency_seconds",
      "swarm_store_lookup_latency_seconds", "swarm_store_memory_store_lock_duration_seconds",
      "swarm_store_read_tx_latency_seconds", "swarm_store_write_tx_latency_seconds");

  private static final Map<String, String> HELP = Map.ofEntries(
      Map.entry("container_cpu_usage_seconds_total", "CPU time that a task has used."),
      Map.entry("container_fs_reads_bytes_total", "Bytes that a task has read from disks."),
      Map.entry("container_fs_writes_bytes_total", "Bytes that a task has written to disks."),
      Map.entry("container_last_seen", "When a task was last seen running, in seconds since 1970."),
      Map.entry("container_memory_usage_bytes", "Memory of a task, with all cached files."),
      Map.entry("container_memory_working_set_bytes", "Memory of a task, without cached files that the kernel can drop."),
      Map.entry("container_network_receive_bytes_total", "Bytes that a task has received."),
      Map.entry("container_network_transmit_bytes_total", "Bytes that a task has sent."),
      Map.entry("container_spec_memory_limit_bytes", "The memory limit of a task; 0 for none."),
      Map.entry("container_start_time_seconds", "When a task started, in seconds since 1970."),
      Map.entry("swarm_audit_entries_lost_total", "Entries of the audit log that did not reach the files, or syslog."),
      Map.entry("swarm_audit_failing", "1 while the audit log cannot be written to the files, or sent to syslog."),
      Map.entry("swarm_control_loop_throttled_writes_total", "Writes delayed because a loop keeps rewriting an object."),
      Map.entry("swarm_control_loop_restarts_total", "Restarts of a leader control loop from the stored state."),
      Map.entry("swarm_control_loop_run_seconds", "Duration of one run of a leader control loop."),
      Map.entry("swarm_dispatcher_scheduling_delay_seconds", "Time from the creation of a task until it is running."),
      Map.entry("swarm_manager_backup_problem", "1 while the swarm backup to a location has failed or is overdue."),
      Map.entry("swarm_manager_configs_total", "Configs in the swarm."),
      Map.entry("swarm_manager_leader", "Whether this manager is the leader."),
      Map.entry("swarm_manager_networks_total", "Networks in the swarm."),
      Map.entry("swarm_manager_node_down", "1 for each node that is down."),
      Map.entry("swarm_manager_nodes", "Nodes by state."),
      Map.entry("swarm_manager_secrets_total", "Secrets in the swarm."),
      Map.entry("swarm_manager_services_total", "Services in the swarm."),
      Map.entry("swarm_manager_tasks_total", "Tasks by state, with those that ended and are kept as history."),
      Map.entry("swarm_node_disk_free_bytes", "Free space on the disk that has the state directory."),
      Map.entry("swarm_node_info", "The IDs of the swarm and this node."),
      Map.entry("swarm_node_manager", "Whether this node is a manager."),
      Map.entry("swarm_object_status", "Status level: 0 unknown, 1 idle, 2 ok, 3 progress, 4 warning, 5 critical."),
      Map.entry("swarm_raft_snapshot_latency_seconds", "Time to take a snapshot of the managers' state."),
      Map.entry("swarm_raft_transaction_latency_seconds", "Time from proposing a log entry until its outcome is known."),
      Map.entry("swarm_volume_backup_problem", "1 while the last backup of a volume has failed, or one is overdue."),
      Map.entry("swarm_route_certificate_expiry_seconds", "When the certificate of a route expires, in seconds since 1970."),
      Map.entry("swarm_route_problem", "1 while a route does not work, or its certificate is not renewed."),
      Map.entry("swarm_route_requests_total", "Requests that a proxy has forwarded for a route, by status class."),
      Map.entry("swarm_route_response_seconds", "Mean response time of tasks over a proxy's last 1,024 requests."),
      Map.entry("swarm_service_failures_total", "Tasks that failed while their desired state was running."),
      Map.entry("swarm_service_restarts_total", "Tasks that replaced one that had exited on its own."),
      Map.entry("swarm_service_tasks_max", "Maximum replicas of an autoscaled service."),
      Map.entry("swarm_service_tasks_running", "Tasks of a service whose actual and desired state is running."),
      Map.entry("swarm_service_tasks_wanted", "Desired tasks of a service; not reported for jobs."),
      Map.entry("swarm_service_update", "1 for the state of a service's last update."),
      Map.entry("swarm_team_quota", "The quota of a team, by resource."),
      Map.entry("swarm_team_used", "Quota usage of a team, by resource."),
      Map.entry("swarm_store_batch_latency_seconds", "Transaction latency of log entries with several writes."),
      Map.entry("swarm_store_entries_lost_total", "Entries of the log that were not committed as expected."),
      Map.entry("swarm_store_entries_total", "Entries this manager has sent to the managers' log."),
      Map.entry("swarm_store_lookup_latency_seconds", "Always empty: lookups read memory and are not measured."),
      Map.entry("swarm_store_memory_store_lock_duration_seconds", "Time for which one write blocks other writes."),
      Map.entry("swarm_store_read_tx_latency_seconds", "Time until a read sees all earlier commits."),
      Map.entry("swarm_store_transactions_total", "Writes in the entries this manager has sent to the log."),
      Map.entry("swarm_store_write_tx_latency_seconds", "Time from requesting a write until it is committed."));

  private MetricNames() {}

  /** @throws IllegalArgumentException for a metric without a help text */
  static String help(String name) {
    String help = HELP.get(name);
    if (help == null) {
      throw new IllegalArgumentException("no help text for metric " + name);
    }
    return help;
  }
}
