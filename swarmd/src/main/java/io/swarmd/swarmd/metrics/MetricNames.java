package io.swarmd.swarmd.metrics;

import java.util.List;
import java.util.Map;

/**
 * The help texts of all metrics. Metrics that SwarmKit has, too, keep its names, so that dashboards for Docker Engine show them.
 */
final class MetricNames {

  /** Served from the start, even without measurements; none of them has labels. */
  static final List<String> SPANS = List.of(
      "swarm_dispatcher_scheduling_delay_seconds", "swarm_raft_snapshot_latency_seconds",
      "swarm_raft_transaction_latency_seconds", "swarm_store_batch_latency_seconds",
      "swarm_store_lookup_latency_seconds", "swarm_store_memory_store_lock_duration_seconds",
      "swarm_store_read_tx_latency_seconds", "swarm_store_write_tx_latency_seconds");

  private static final Map<String, String> HELP = Map.ofEntries(
      Map.entry("container_cpu_usage_seconds_total", "Processor time that a task has used."),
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
      Map.entry("swarm_control_loop_restarts_total", "How often a loop of the leader started over from the state."),
      Map.entry("swarm_control_loop_run_seconds", "One run of a loop of the leader."),
      Map.entry("swarm_dispatcher_scheduling_delay_seconds", "From making a task until it runs."),
      Map.entry("swarm_manager_backup_problem", "1 while the backup of the swarm to a place has failed or is overdue."),
      Map.entry("swarm_manager_configs_total", "Configs in the swarm."),
      Map.entry("swarm_manager_leader", "Whether this manager leads."),
      Map.entry("swarm_manager_networks_total", "Networks in the swarm."),
      Map.entry("swarm_manager_node_down", "1 for each node that is down."),
      Map.entry("swarm_manager_nodes", "Nodes by state."),
      Map.entry("swarm_manager_secrets_total", "Secrets in the swarm."),
      Map.entry("swarm_manager_services_total", "Services in the swarm."),
      Map.entry("swarm_manager_tasks_total", "Tasks by state, with those that ended and are kept as history."),
      Map.entry("swarm_node_disk_free_bytes", "Free space on the disk that has the state directory."),
      Map.entry("swarm_node_info", "The swarm and this node by their ids."),
      Map.entry("swarm_node_manager", "Whether this node is a manager."),
      Map.entry("swarm_raft_snapshot_latency_seconds", "Taking a snapshot of the managers' state."),
      Map.entry("swarm_raft_transaction_latency_seconds", "From making an entry of the log until its outcome is known."),
      Map.entry("swarm_volume_backup_problem", "1 while the last backup of a volume has failed, or one is overdue."),
      Map.entry("swarm_route_certificate_expiry_seconds", "When the certificate of a route ends, in seconds since 1970."),
      Map.entry("swarm_route_problem", "1 while a route does not work, or its certificate is not renewed."),
      Map.entry("swarm_route_requests_total", "Requests that a door has passed on for a route, by the class of their status."),
      Map.entry("swarm_route_response_seconds", "The mean time until a task answers, of a door's last 1,024 requests."),
      Map.entry("swarm_service_failures_total", "Tasks that ended with an error while they were to run."),
      Map.entry("swarm_service_restarts_total", "Tasks that replaced one that had ended by itself."),
      Map.entry("swarm_service_tasks_max", "The most tasks of a service that is scaled by load."),
      Map.entry("swarm_service_tasks_running", "Tasks of a service that run and are to run."),
      Map.entry("swarm_service_tasks_wanted", "Tasks that a service is to have; jobs have none of these."),
      Map.entry("swarm_service_update", "1 for the state of a service's last update."),
      Map.entry("swarm_team_quota", "The quota of a team, by resource."),
      Map.entry("swarm_team_used", "What counts against the quota of a team, by resource."),
      Map.entry("swarm_store_batch_latency_seconds", "As the transaction's, of entries with several writes."),
      Map.entry("swarm_store_entries_lost_total", "Entries of the log that were not committed as expected."),
      Map.entry("swarm_store_entries_total", "Entries this manager has sent to the managers' log."),
      Map.entry("swarm_store_lookup_latency_seconds", "Nothing: a look-up reads memory and is not measured."),
      Map.entry("swarm_store_memory_store_lock_duration_seconds", "One write being worked out while others wait."),
      Map.entry("swarm_store_read_tx_latency_seconds", "Until a read sees all that was committed before it."),
      Map.entry("swarm_store_transactions_total", "Writes in the entries this manager has sent to the log."),
      Map.entry("swarm_store_write_tx_latency_seconds", "From asking for a write until it is committed."));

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
