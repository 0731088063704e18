package io.swarmd.simulation.check;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Checks that no version of a service is lost or changed across leader changes (docs/reference/control/api.md, 7.6). */
final class VersionRules {

  private static final int RETAINED_VERSIONS = 10;

  private final Violations violations;
  /** All versions that each service has had, by their numbers. */
  private final Map<String, Map<Long, ServiceSpec>> seen = new HashMap<>();

  VersionRules(Violations violations) {
    this.violations = violations;
  }

  void check(ChangeSet committed) {
    for (Change<?> change : committed.changes()) {
      if (change.object() instanceof Service service) {
        if (!(change instanceof Change.Deleted<?>)) {
          check(service, committed.after());
        } else if (committed.after().get(Table.RESOURCE, service.getId()).isPresent()) {
          violations.add("a history outlives its service " + service.getId());
        }
      }
    }
  }

  void check(StoreView view) {
    view.all(Table.SERVICE).forEach(service -> check(service, view));
  }

  private void check(Service service, StoreView view) {
    List<ServiceVersion> versions = ServiceHistory.of(service, view.get(Table.RESOURCE, service.getId()));
    Map<Long, ServiceSpec> known = seen.computeIfAbsent(service.getId(), id -> new HashMap<>());
    long present = versions.getLast().getNumber();
    if (versions.size() != Math.min(present, RETAINED_VERSIONS + 1)) {
      violations.add("service " + service.getId() + " has version " + present + " and a history of " + versions.size());
    }
    for (int at = 0; at < versions.size(); at++) {
      ServiceVersion version = versions.get(at);
      long expected = present - versions.size() + 1 + at;
      // The last good version outlives newer ones.
      if (at == 0 && versions.size() > RETAINED_VERSIONS ? version.getNumber() > expected : version.getNumber() != expected) {
        violations.add("versions of service " + service.getId() + " are not in order: " + version.getNumber());
      }
      if (at > 0 && version.getSpec().equals(versions.get(at - 1).getSpec())) {
        violations.add("version " + version.getNumber() + " of service " + service.getId() + " changed nothing");
      }
      ServiceSpec before = known.putIfAbsent(version.getNumber(), version.getSpec());
      if (before != null && !before.equals(version.getSpec())) {
        violations.add("version " + version.getNumber() + " of service " + service.getId() + " is another than it was");
      }
    }
  }
}
