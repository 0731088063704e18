package io.swarmd.swarmd.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.swarmd.alerts.StatusBoard;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.TaskState;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.api.v1.BackupPlace;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.backups.volume.BackedUpVolumes;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.leader.StatusSource;
import io.swarmd.model.access.Rights;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.routes.RouteHealth;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.route.ProxyReports;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node's metrics about its swarm. On a worker all values are 0. Only the leader publishes values of single services and nodes:
 * an isolated manager's values may be outdated.
 */
public final class SwarmCollector implements MultiCollector {

  /** The parts of a node's own manager that are needed here. */
  public record ManagerState(StoreView cluster, boolean isLeader, SwarmTally tally, ProxyReports proxies, StatusSource statuses) {

    /** Without a tally that follows the cluster. */
    public static ManagerState once(StoreView cluster, boolean isLeader) {
      return new ManagerState(cluster, isLeader, SwarmTally.of(cluster), ProxyReports.NONE,
          () -> new StatusBoard(List.of()).list(cluster, Rights.EVERYTHING, List.of(), Instant.now()));
    }
  }

  private final Supplier<NodeCredentials> self;
  private final Supplier<Optional<ManagerState>> manager;

  /** @param manager empty while the node is a worker */
  public SwarmCollector(Supplier<NodeCredentials> self, Supplier<Optional<ManagerState>> manager) {
    this.self = self;
    this.manager = manager;
  }

  @Override
  public MetricSnapshots collect() {
    NodeCredentials node = self.get();
    Optional<ManagerState> now = manager.get();
    Optional<StoreView> cluster = now.map(ManagerState::cluster);
    SwarmTally.Reading tally = now.map(ManagerState::tally).orElseGet(SwarmTally::new).read();
    boolean isLeader = now.filter(ManagerState::isLeader).isPresent();
    List<ServiceTally.Reading> services = isLeader ? tally.services() : List.of();
    Optional<StoreView> led = cluster.filter(view -> isLeader);
    List<RouteStatus> routes = led
        .flatMap(view -> UnreadableRecordException.skipping(() ->
            new RouteHealth(view, Instant.now(), now.orElseThrow().proxies()).routes()))
        .orElse(List.of());
    List<BackupPlace> backups = SwarmBackupRecord.read(led.flatMap(view -> view.get(Table.RESOURCE, SwarmBackupRecord.ID))
        .filter(stored -> !InternalRecord.isUnreadable(stored))).getPlacesList();
    List<VolumeBackupState> volumes = led.map(BackedUpVolumes::states).orElse(List.of()).stream()
        .filter(VolumeBackupState::hasPlan).toList();
    return MetricSnapshots.of(
        gauge("swarm_volume_backup_problem", volumes.stream().map(state ->
            point(Labels.of("volume", state.getVolume()), VolumeBackup.problem(state, Instant.now()).isEmpty() ? 0 : 1))),
        gauge("swarm_manager_backup_problem", backups.stream().collect(Collectors.toMap(SwarmBackupRecord::describe,
                place -> SwarmBackupRecord.problem(place, Instant.now()).isPresent() ? 1 : 0, Math::max))
            .entrySet().stream().map(place -> point(Labels.of("place", place.getKey()), place.getValue()))),
        gauge("swarm_object_status", now.filter(ManagerState::isLeader).stream()
            .flatMap(leader -> leader.statuses().current().stream())
            .collect(Collectors.toMap(status -> Labels.of("kind", status.getKind(), "name", status.getName()),
                ObjectStatus::getLevelValue, Math::max))
            .entrySet().stream().map(object -> point(object.getKey(), object.getValue()))),
        gauge("swarm_route_problem", routes.stream().map(route -> point(of(route), route.getProblem().isEmpty() ? 0 : 1))),
        gauge("swarm_route_certificate_expiry_seconds", routes.stream().filter(RouteStatus::hasExpiresAt)
            .map(route -> point(of(route), (double) route.getExpiresAt().getSeconds()))),
        gauge("swarm_team_used", led.map(Teams::usageByTeam).orElse(Map.of()).entrySet().stream().flatMap(team ->
            ofTeam(team.getKey(), team.getValue().nanoCpus(), team.getValue().memoryBytes(), team.getValue().tasks()))),
        gauge("swarm_team_quota", led.flatMap(Teams::policy).stream().flatMap(policy -> policy.message().getTeamsList().stream())
            .flatMap(team -> ofTeam(team.getName(), team.getQuota().getNanoCpus(), team.getQuota().getMemoryBytes(),
                team.getQuota().getTasks())).filter(point -> point.getValue() > 0)),
        gauge("swarm_node_info", point(Labels.of("swarm_id", node.organization(), "node_id", node.nodeId()), 1)),
        gauge("swarm_node_manager", point(Labels.EMPTY, now.isPresent() ? 1 : 0)),
        gauge("swarm_manager_leader", point(Labels.EMPTY, isLeader ? 1 : 0)),
        gauge("swarm_manager_nodes", byState(NodeStatus.State.values(), tally.nodes())),
        gauge("swarm_manager_tasks_total", byState(TaskState.values(), tally.tasks())),
        count("swarm_manager_services_total", cluster, Table.SERVICE),
        count("swarm_manager_networks_total", cluster, Table.NETWORK),
        count("swarm_manager_secrets_total", cluster, Table.SECRET),
        count("swarm_manager_configs_total", cluster, Table.CONFIG),
        gauge("swarm_manager_node_down", (isLeader ? tally.down() : List.<String>of()).stream().distinct()
            .map(name -> point(Labels.of("hostname", name), 1))),
        gauge("swarm_service_tasks_wanted", services.stream().filter(service -> service.desired().isPresent())
            .map(service -> point(of(service), (double) service.desired().getAsLong()))),
        gauge("swarm_service_tasks_max", services.stream()
            .flatMap(service -> service.maxReplicas().stream().map(most -> point(of(service), most.doubleValue())))),
        gauge("swarm_service_tasks_running", services.stream()
            .map(service -> point(of(service), (double) service.running()))),
        gauge("swarm_service_update", services.stream().filter(service -> service.update() != UpdateState.UNKNOWN)
            .map(service -> point(Labels.of("service", service.name(), "state", label(service.update())), 1))),
        counter("swarm_service_restarts", services, ServiceTally.Reading::restarts),
        counter("swarm_service_failures", services, ServiceTally.Reading::failures));
  }

  private static Stream<GaugeDataPointSnapshot> ofTeam(String team, long nanoCpus, long memoryBytes, long tasks) {
    return Stream.of(point(Labels.of("team", team, "resource", "cpus"), nanoCpus / 1e9),
        point(Labels.of("team", team, "resource", "memory_bytes"), (double) memoryBytes),
        point(Labels.of("team", team, "resource", "tasks"), (double) tasks));
  }

  private static Labels of(RouteStatus route) {
    return Labels.of("route", route.getName(), "service", route.getServiceName());
  }

  private static Labels of(ServiceTally.Reading service) {
    return Labels.of("service", service.name());
  }

  private static CounterSnapshot counter(
      String name, List<ServiceTally.Reading> services, ToLongFunction<ServiceTally.Reading> value) {
    CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(MetricNames.help(name + "_total"));
    services.forEach(service -> counter.dataPoint(
        CounterDataPointSnapshot.builder().labels(of(service)).value((double) value.applyAsLong(service)).build()));
    return counter.build();
  }

  private static GaugeSnapshot count(String name, Optional<StoreView> cluster, Table<?> kind) {
    return gauge(name, point(Labels.EMPTY, cluster.map(view -> view.all(kind).size()).orElse(0)));
  }

  /** A data point for each possible state, including those with a count of 0. */
  private static <S extends Enum<S>> Stream<GaugeDataPointSnapshot> byState(S[] states, Map<S, Integer> counts) {
    return Stream.of(states).filter(state -> !state.name().equals("UNRECOGNIZED"))
        .map(state -> point(Labels.of("state", label(state)), counts.getOrDefault(state, 0)));
  }

  private static String label(Enum<?> state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  private static GaugeDataPointSnapshot point(Labels labels, double value) {
    return GaugeDataPointSnapshot.builder().labels(labels).value(value).build();
  }

  private static GaugeSnapshot gauge(String name, GaugeDataPointSnapshot point) {
    return gauge(name, Stream.of(point));
  }

  private static GaugeSnapshot gauge(String name, Stream<GaugeDataPointSnapshot> points) {
    GaugeSnapshot.Builder gauge = GaugeSnapshot.builder().name(name).help(MetricNames.help(name));
    points.forEach(gauge::dataPoint);
    return gauge.build();
  }
}
