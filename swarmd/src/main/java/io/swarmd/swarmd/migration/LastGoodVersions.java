package io.swarmd.swarmd.migration;

import com.google.protobuf.Any;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ServiceVersions;
import io.swarmd.model.history.LastGoodVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Stores the last good version in the history of each service. Unreadable histories stay as they are. */
final class LastGoodVersions implements StoreMigration {

  @Override
  public String name() {
    return "last-good-versions";
  }

  @Override
  public Release release() {
    return new Release(6);
  }

  @Override
  public List<Unit> units(StoreView view) {
    List<Unit> units = new ArrayList<>();
    for (Service service : view.all(Table.SERVICE)) {
      view.get(Table.RESOURCE, service.getId()).flatMap(history -> withLastGood(service, history))
          .ifPresent(history -> units.add(Unit.of(service.getId(), new Unit.Update<>(Table.RESOURCE, history))));
    }
    return units;
  }

  private static Optional<Resource> withLastGood(Service service, Resource history) {
    Optional<Resource> stored = Optional.of(history);
    Optional<ServiceVersions> versions =
        UnreadableRecordException.skipping(() -> InternalResources.read(stored, ServiceVersions.getDefaultInstance()));
    if (versions.isEmpty() || versions.get().getPresent().getLastGood() != 0) {
      return Optional.empty();
    }
    return LastGoodVersion.choose(ServiceHistory.of(service, stored)).map(good -> {
      ServiceVersions.Builder changed = versions.get().toBuilder();
      changed.getPresentBuilder().setLastGood(good.getNumber());
      return history.toBuilder().setPayload(Any.pack(changed.build())).build();
    });
  }
}
