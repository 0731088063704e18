package io.swarmd.routes;

import io.swarmd.api.Placement;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Version;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.ReleasedService;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.model.update.SpecChange;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.route.RouteHandover;
import io.swarmd.store.route.RouteTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Creates the proxy service with the first route, syncs its ports with the settings, and removes it after the last route. Admins
 * may change the rest of its spec. It also ends handovers of routes. Uses a single key.
 */
public final class ProxyService extends Reconciler<String> {

  private final RandomGenerator ids;

  public ProxyService(RandomGenerator ids) {
    this.ids = ids;
  }

  @Override
  public String name() {
    return "doors";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.SERVICE, Table.SECRET, Table.NETWORK, Table.RESOURCE);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return RouteTable.isChangedBy(change, after)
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
    RouteTable table = RouteTable.of(view);
    DoorSettings settings = table.settings();
    Optional<Service> stored = RouteTable.proxy(view);
    List<ReleasedService> released = RouteHandover.released(view);
    List<ReleasedService> held = released.stream().filter(release -> RouteHandover.isHeld(release, table, now)).toList();
    held.stream().map(RouteHandover::holdEnd).filter(now::isBefore).min(Comparator.naturalOrder())
        .ifPresent(end -> enqueueAt(key, end));
    if (held.size() < released.size()) {
      write(key, Unit.of(key, RouteHandover.ending(released.stream().filter(release -> !held.contains(release)).toList())));
    } else if (RouteHandover.hasEmptyRecord(view)) {
      write(key, new Unit(key, Records.deleting(view, Table.SECRET, ProxySecrets.RELEASED)));
    } else if (table.served().isEmpty()) {
      stored.ifPresent(proxy -> write(key, new Unit(key, removal(proxy, settings, view))));
    } else if (stored.isEmpty()) {
      write(key, Unit.of(key, new Unit.Create<>(Table.SERVICE, Service.newBuilder().setId(ObjectId.next(ids))
          .setSpec(RouteProxy.spec(settings)).setSpecVersion(Version.getDefaultInstance()).build())));
    } else if (!hasPorts(stored.get(), settings)) {
      write(key, Unit.of(key, new Unit.Update<>(Table.SERVICE, SpecChange.byManagers(stored.get(),
          stored.get().getSpec().toBuilder().setEndpoint(RouteProxy.endpoint(settings)).build()))));
    }
  }

  /** The docker command sorts the ports when it updates a service. */
  private static boolean hasPorts(Service proxy, DoorSettings settings) {
    return proxy.getSpec().getEndpoint().getPortsList().containsAll(RouteProxy.endpoint(settings).getPortsList());
  }

  /** An admin's choice of nodes carries over to the next proxy service. */
  private static List<Unit.Write> removal(Service proxy, DoorSettings settings, StoreView view) {
    List<Unit.Write> writes = new ArrayList<>();
    writes.add(new Unit.Delete<>(Table.SERVICE, proxy.getId(), Table.SERVICE.version(proxy)));
    writes.addAll(Records.deleting(view, Table.RESOURCE, proxy.getId()));
    Placement placement = proxy.getSpec().getTask().getPlacement();
    if (!placement.equals(RouteProxy.spec(settings).getTask().getPlacement())) {
      Optional<Secret> stored = view.get(Table.SECRET, ProxySecrets.SETTINGS);
      Secret kept = InternalSecrets.with(ProxySecrets.SETTINGS, settings.toBuilder().setPlacement(placement).build(), stored);
      writes.addAll(Records.putting(view, Table.SECRET, kept));
    }
    return writes;
  }
}
