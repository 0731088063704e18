package io.swarmd.volumes;

import io.swarmd.csi.DriverCapabilities.Controller;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tracks each CSI plugin's capabilities and limits its concurrent calls. A plugin that hangs fills only its own queue. */
final class DriverLoad {

  /** The maximum number of concurrent calls to one plugin. */
  static final int MAX_CALLS = 20;

  private static final class Driver {
    private Optional<Controller> capabilities = Optional.empty();
    private int calls;
    /** The ids of volumes that wait for their turn. */
    private final Set<String> waiting = new LinkedHashSet<>();
  }

  private final Map<String, Driver> drivers = new HashMap<>();

  private Driver of(String name) {
    return drivers.computeIfAbsent(name, first -> new Driver());
  }

  /** Takes a permit for a call. Returns false if there is none; the volume then waits for one. */
  boolean tryAcquire(String driver, String volumeId) {
    Driver known = of(driver);
    if (known.calls >= MAX_CALLS) {
      known.waiting.add(volumeId);
      return false;
    }
    known.calls++;
    return true;
  }

  /** Releases a permit, and returns the volume that has waited longest. */
  Optional<String> release(String driver) {
    Driver known = of(driver);
    known.calls--;
    Optional<String> next = known.waiting.stream().findFirst();
    next.ifPresent(known.waiting::remove);
    return next;
  }

  Optional<Controller> capabilities(String driver) {
    return of(driver).capabilities;
  }

  void setCapabilities(String driver, Controller capabilities) {
    of(driver).capabilities = Optional.of(capabilities);
  }

  /** The plugin may have been upgraded. */
  void forgetCapabilities(String driver) {
    of(driver).capabilities = Optional.empty();
  }

  void restart() {
    drivers.values().forEach(driver -> {
      driver.capabilities = Optional.empty();
      driver.waiting.clear();
    });
  }
}
