package io.swarmd.orchestrator.work;

import io.swarmd.model.task.Slot;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Unit;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The slots and services to check, and the units in flight (design notes, D1). A slot is returned only when it has no unit in
 * flight, a service only when none of its slots has one. While a service waits for that, its slots wait too, so that a service
 * that changes constantly is still reconciled.
 *
 * <p>The number of units in flight is limited for each service. The remaining changes wait and are computed only when they are
 * due. So a large service does not block others, and its own changes take effect at once.
 *
 * <p>Holds at most one entry for each slot and service of the cluster. Not thread-safe.
 */
public final class Worklist {

  /** How long to wait before checking the slot of a failed unit again. By then the conflicting write is committed or lost. */
  public static final Duration RETRY_AFTER = Duration.ofMillis(10);
  /** The same for a refused unit, which succeeds only after another decision. */
  public static final Duration REFUSED_RETRY_AFTER = Duration.ofSeconds(10);

  /** The maximum number of units in flight for one service. More follow once half of them are done. */
  public static final int MAX_FLIGHTS_OF_SERVICE = 4_000;

  private final Map<Slot, EnumSet<Reason>> wanted = new HashMap<>();
  private final LinkedHashSet<Slot> ready = new LinkedHashSet<>();
  private final Set<String> dirtyServices = new HashSet<>();
  private final LinkedHashSet<String> readyServices = new LinkedHashSet<>();
  /** Slots of services that wait to be reconciled. They are released afterwards. */
  private final Map<String, LinkedHashSet<Slot>> held = new HashMap<>();
  /** Slots of services that have reached the limit of units in flight. */
  private final Map<String, LinkedHashSet<Slot>> crowded = new HashMap<>();
  private final Map<String, Backlog> backlogs = new LinkedHashMap<>();
  private final Map<String, PendingUnit> flights = new HashMap<>();
  private final Map<String, Integer> flightsOfService = new HashMap<>();
  private final TimedQueue<PendingUnit> retries = new TimedQueue<>();
  private List<Unit> outbox = new ArrayList<>();

  /** A slot that represents the service itself. Its number, -1, is never used by a real slot. */
  public static Slot whole(String serviceId) {
    return Slot.numbered(serviceId, -1);
  }

  /** Adds the slot to the list. */
  public void want(Slot slot, Reason reason) {
    wanted.computeIfAbsent(slot, key -> EnumSet.noneOf(Reason.class)).add(reason);
    makeReady(slot);
  }

  /** Adds the whole service to the list. Its earlier decisions that are not in flight yet are dropped. */
  public void wantService(String serviceId) {
    backlogs.remove(serviceId);
    if (dirtyServices.add(serviceId) && !flightsOfService.containsKey(serviceId)) {
      readyServices.add(serviceId);
    }
  }

  private void makeReady(Slot slot) {
    if (flights.containsKey(key(slot))) {
      return;
    }
    if (dirtyServices.contains(slot.serviceId()) && !ready.contains(slot)) {
      held.computeIfAbsent(slot.serviceId(), id -> new LinkedHashSet<>()).add(slot);
    } else {
      ready.add(slot);
    }
  }

  /** The next slot to check. The caller gets its reasons from {@link #reasons}. */
  public Optional<Slot> nextSlot() {
    while (!ready.isEmpty() || makeRoom()) {
      Slot slot = ready.removeFirst();
      if (flightsOf(slot.serviceId()) < MAX_FLIGHTS_OF_SERVICE || slot.equals(whole(slot.serviceId()))) {
        return Optional.of(slot);
      }
      crowded.computeIfAbsent(slot.serviceId(), id -> new LinkedHashSet<>()).add(slot);
    }
    return Optional.empty();
  }

  /** Releases slots of services at the limit, once half of their units are done. */
  private boolean makeRoom() {
    crowded.forEach((serviceId, slots) -> {
      if (halfDone(serviceId)) {
        for (int room = MAX_FLIGHTS_OF_SERVICE; room > 0 && !slots.isEmpty(); room--) {
          makeReady(slots.removeFirst());
        }
      }
    });
    crowded.values().removeIf(Set::isEmpty);
    return !ready.isEmpty();
  }

  private int flightsOf(String serviceId) {
    return flightsOfService.getOrDefault(serviceId, 0);
  }

  private boolean halfDone(String serviceId) {
    return flightsOf(serviceId) <= MAX_FLIGHTS_OF_SERVICE / 2;
  }

  /** Removes and returns the reasons to check the slot. */
  public EnumSet<Reason> reasons(Slot slot) {
    EnumSet<Reason> reasons = wanted.remove(slot);
    return reasons == null ? EnumSet.noneOf(Reason.class) : reasons;
  }

  /** The next service to reconcile. None of its slots has a unit in flight. */
  public Optional<String> nextService() {
    if (readyServices.isEmpty()) {
      return Optional.empty();
    }
    String serviceId = readyServices.removeFirst();
    dirtyServices.remove(serviceId);
    return Optional.of(serviceId);
  }

  /** Releases the slots that waited for the service to be reconciled. */
  public void release(String serviceId) {
    LinkedHashSet<Slot> slots = held.remove(serviceId);
    if (slots != null) {
      slots.forEach(this::makeReady);
    }
  }

  /**
   * Adds a unit for a slot, which must not have one in flight.
   *
   * @param again why to check the slot again if the unit fails; if empty, the whole service is reconciled again
   */
  public void launch(Slot slot, List<Unit.Write> writes, EnumSet<Reason> again, Landing landing) {
    String key = key(slot);
    if (flights.putIfAbsent(key, new PendingUnit(slot, again, landing)) != null) {
      throw new IllegalStateException("a unit about " + key + " is in flight already");
    }
    flightsOfService.merge(slot.serviceId(), 1, Integer::sum);
    readyServices.remove(slot.serviceId());
    ready.remove(slot);
    outbox.add(new Unit(key, writes));
  }

  /** Changes many slots of a service. Those over the limit wait until earlier units are done. */
  public void launchAll(String serviceId, Collection<Slot> slots, Backlog.Decision decision) {
    if (!slots.isEmpty()) {
      backlogs.computeIfAbsent(serviceId, id -> new Backlog()).add(slots, decision);
    }
  }

  /** Adds units for waiting changes of services where half of the units in flight are done. */
  public void goOn(StoreView view, Instant now) {
    for (String serviceId : List.copyOf(backlogs.keySet())) {
      if (halfDone(serviceId)) {
        goOn(serviceId, backlogs.get(serviceId), view, now);
      }
    }
  }

  private void goOn(String serviceId, Backlog backlog, StoreView view, Instant now) {
    while (!backlog.isEmpty() && flightsOf(serviceId) < MAX_FLIGHTS_OF_SERVICE) {
      Backlog.Step step = backlog.next();
      if (inFlight(step.slot())) {
        // Another unit changes this slot, so the decision about it is outdated.
        wantService(serviceId);
        return;
      }
      List<Unit.Write> writes = step.decision().writes(step.slot(), view, now);
      if (!writes.isEmpty()) {
        launch(step.slot(), writes, EnumSet.noneOf(Reason.class), Landing.NOTHING);
      }
    }
    if (backlog.isEmpty()) {
      backlogs.remove(serviceId);
    }
  }

  public boolean inFlight(Slot slot) {
    return flights.containsKey(key(slot));
  }

  /** Removes a committed unit from those in flight, and returns the callback to run. */
  public Landing land(String key) {
    return remove(key).map(PendingUnit::landing).orElse(Landing.NOTHING);
  }

  /** Removes a unit that failed or whose outcome is unknown. Its slot is checked again at the given time. */
  public void failed(String key, Instant again) {
    remove(key).ifPresent(flight -> retries.add(flight, again));
  }

  private Optional<PendingUnit> remove(String key) {
    PendingUnit flight = flights.remove(key);
    if (flight == null) {
      return Optional.empty();
    }
    String serviceId = flight.slot().serviceId();
    if (flightsOfService.merge(serviceId, -1, Integer::sum) == 0) {
      flightsOfService.remove(serviceId);
      if (dirtyServices.contains(serviceId)) {
        readyServices.add(serviceId);
      }
    }
    if (wanted.containsKey(flight.slot())) {
      makeReady(flight.slot());
    }
    return Optional.of(flight);
  }

  /** Adds the slots and services of failed units whose pause is over. */
  public void retry(Instant now) {
    for (PendingUnit flight : retries.take(now)) {
      if (flight.again().isEmpty()) {
        wantService(flight.slot().serviceId());
      } else {
        flight.again().forEach(reason -> want(flight.slot(), reason));
      }
    }
  }

  public Optional<Instant> nextRetry() {
    return retries.next();
  }

  /** Returns the units added since the last call. */
  public List<Unit> takeUnits() {
    List<Unit> units = outbox;
    outbox = new ArrayList<>();
    return units;
  }

  private static String key(Slot slot) {
    return Index.slotKey(slot);
  }

  /**
   * A unit whose outcome is not known yet.
   *
   * @param again why to check the slot again if the unit fails; if empty, the whole service is reconciled again
   */
  private record PendingUnit(Slot slot, EnumSet<Reason> again, Landing landing) {}
}
