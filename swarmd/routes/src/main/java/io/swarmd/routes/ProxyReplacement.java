package io.swarmd.routes;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.time.WireTime;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Interest;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.route.RouteTable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Forces an update of the proxy service when a node reports that its proxy runs old code (docs/reference/routes.md, 2.1). Uses a
 * single key.
 */
final class ProxyReplacement extends Reconciler<String> {

  static final String NAME = "proxy-replacement";

  /** Nodes that are updated at about the same time share a round, and an update that rolls back is not repeated at once. */
  private static final Duration MIN_INTERVAL = Duration.ofMinutes(1);

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.NODE).lookingUp(Table.TASK);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return change.wasOrIs(Node.class, node -> !outdatedProxies(node).isEmpty())
        || change.wasOrIs(Service.class, service -> RouteProxy.is(service.getSpec().getAnnotations()));
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    enqueue(RouteProxy.NAME);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isWokenBy(change, after)) {
      enqueue(RouteProxy.NAME);
    }
  }

  @Override
  protected void reconcile(String key, StoreView view, Instant now) {
    Optional<Service> stored = RouteTable.proxy(view);
    if (stored.isEmpty() || SpecChange.isUpdating(stored.get()) || !hasOutdatedProxy(stored.get(), view)) {
      return;
    }
    Service proxies = stored.get();
    Instant earliest = WireTime.instant(proxies.getUpdateStatus().getCompletedAt()).plus(MIN_INTERVAL);
    if (now.isBefore(earliest)) {
      enqueueAt(key, earliest);
      return;
    }
    ServiceSpec.Builder forced = proxies.getSpec().toBuilder();
    forced.getTaskBuilder().setForceUpdate(forced.getTask().getForceUpdate() + 1);
    write(key, Unit.of(key, new Unit.Update<>(Table.SERVICE, SpecChange.byManagers(proxies, forced.build()))));
  }

  private static boolean hasOutdatedProxy(Service proxies, StoreView view) {
    // A task of an earlier round is waiting for its turn, or for its node to be activated.
    return view.find(Index.TASK_BY_SERVICE, proxies.getId()).stream().filter(RouteProxy::isOpen)
        .filter(task -> task.getSpec().getForceUpdate() == proxies.getSpec().getTask().getForceUpdate())
        .anyMatch(task -> isOutdated(task, view));
  }

  private static boolean isOutdated(Task proxy, StoreView view) {
    return view.get(Table.NODE, proxy.getNodeId()).filter(node -> outdatedProxies(node).contains(proxy.getId())).isPresent();
  }

  private static List<String> outdatedProxies(Node node) {
    return node.getDescription().getOutdated().getProxyTaskIdsList();
  }
}
