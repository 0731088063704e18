package io.swarmd.store.route;

import io.swarmd.api.Annotations;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ReleasedRoutes;
import io.swarmd.api.v1.ReleasedService;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.Route;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.service.Stack;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.Unit;
import io.swarmd.store.access.Teams;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the routes that a stack's service gives up, since the same deploy may yet write their next owner
 * (docs/reference/route-status.md, 4). Otherwise the host would lose its password, and the swarm its proxies, in between.
 */
public final class RouteHandover {

  private static final Logger log = LoggerFactory.getLogger(RouteHandover.class);
  /** Clients may query a registry between two services. */
  private static final Duration HOLD = Duration.ofSeconds(10);
  private static final int MAX_RECORD_BYTES = 256 << 10;

  private RouteHandover() {}

  /** The newest first. */
  public static List<ReleasedService> released(StoreView view) {
    return UnreadableRecordException.skipping(() -> InternalSecrets.read(stored(view), ReleasedRoutes.getDefaultInstance()))
        .map(ReleasedRoutes::getServicesList).orElse(List.of());
  }

  /** Edits the latest record. While stacks are deployed one after another, an update of one version would always conflict. */
  public static Unit.Write ending(List<ReleasedService> ended) {
    return new Unit.Edit<>(Table.SECRET, ProxySecrets.RELEASED, record -> UnreadableRecordException.skipping(() -> {
      List<ReleasedService> rest = InternalSecrets.read(Optional.of(record), ReleasedRoutes.getDefaultInstance())
          .getServicesList().stream().filter(release -> !ended.contains(release)).toList();
      return InternalSecrets.with(record.getId(), ReleasedRoutes.newBuilder().addAllServices(rest).build(), Optional.of(record));
    }));
  }

  public static boolean hasEmptyRecord(StoreView view) {
    return stored(view).filter(record -> record.getSpec().getData().isEmpty()).isPresent();
  }

  private static Optional<Secret> stored(StoreView view) {
    return view.get(Table.SECRET, ProxySecrets.RELEASED);
  }

  public static Secret toRecord(List<ReleasedService> services, StoreView view) {
    return InternalSecrets.with(ProxySecrets.RELEASED, ReleasedRoutes.newBuilder().addAllServices(services).build(),
        stored(view));
  }

  /**
   * Call this before the service is written.
   *
   * @param next an empty spec for a removal
   * @return a warning if the routes cannot be kept
   */
  public static List<String> release(Transaction all, Service service, ServiceSpec next, Instant now) {
    Annotations labels = service.getSpec().getAnnotations();
    if (Stack.of(labels).isEmpty() || !labels.containsLabels(Route.LABEL)) {
      return List.of();
    }
    Set<String> dropped = new HashSet<>(Route.names(labels));
    dropped.removeAll(Route.names(next.getAnnotations()));
    if (dropped.isEmpty()) {
      return List.of();
    }
    List<String> names = UnreadableRecordException.skipping(() -> RouteTable.of(all).served()).orElse(List.of()).stream()
        .filter(entry -> entry.service().getId().equals(service.getId())).map(entry -> entry.route().name())
        .filter(dropped::contains).toList();
    if (names.isEmpty()) {
      return List.of();
    }
    ReleasedService release = ReleasedService.newBuilder().setServiceId(service.getId()).setSpec(routingPart(service.getSpec()))
        .setReleasedAt(WireTime.timestamp(now)).addAllNames(names).build();
    Secret record = toRecord(Stream.concat(Stream.of(release), released(all).stream()).toList(), all);
    if (record.getSerializedSize() <= MAX_RECORD_BYTES) {
      Records.put(all, Table.SECRET, record);
      return List.of();
    }
    String warning = "the routes that service " + labels.getName() + " gives up end at once, with their access rules: "
        + "recently changed services have over " + (MAX_RECORD_BYTES >> 10) + " KiB of labels";
    log.warn("route handover skipped: {}", warning);
    return List.of(warning);
  }

  private static ServiceSpec routingPart(ServiceSpec spec) {
    ServiceSpec.Builder part = ServiceSpec.newBuilder().setAnnotations(spec.getAnnotations()).setEndpoint(spec.getEndpoint());
    part.getTaskBuilder().addAllNetworks(NetworkTraits.requestedBy(spec));
    return part.build();
  }

  public static Instant holdEnd(ReleasedService release) {
    return WireTime.instant(release.getReleasedAt()).plus(HOLD);
  }

  /** A service that shares a route with another is halfway through a swap, however long ago the deploy was interrupted. */
  public static boolean isHeld(ReleasedService release, RouteTable table, Instant now) {
    boolean isRecent = now.isBefore(holdEnd(release)) && now.plus(HOLD).isAfter(WireTime.instant(release.getReleasedAt()));
    return isRecent || !table.sharedInStack(release.getServiceId()).isEmpty();
  }

  /** Whether one deploy may write both. */
  static boolean areSiblings(Service one, Service other, StoreView view) {
    String stack = Stack.of(one.getSpec().getAnnotations());
    return !stack.isEmpty() && !one.getId().equals(other.getId()) && stack.equals(Stack.of(other.getSpec().getAnnotations()))
        && Teams.of(one, view).equals(Teams.of(other, view));
  }
}
