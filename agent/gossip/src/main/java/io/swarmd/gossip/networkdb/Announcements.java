package io.swarmd.gossip.networkdb;

import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.networkdb.AnnouncedEndpoint.Step;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.address.IpAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Updates the announced endpoints of other nodes in one network. */
final class Announcements {

  private static final AnnouncedNetwork NOTHING = new AnnouncedNetwork(Map.of());

  private final Environment environment;
  private final EventLoop loop;
  private final OwnRows rows;
  private final String network;
  private final Consumer<String> finished;
  private final Map<String, AnnouncedEndpoint> known = new HashMap<>();
  private final Set<String> draining = new HashSet<>();
  private AnnouncedNetwork wanted = NOTHING;
  private boolean ready;
  private boolean leaving;

  /** @param finished called with the network once it is left and all endpoints are removed */
  Announcements(Environment environment, EventLoop loop, OwnRows rows, String network, Consumer<String> finished) {
    this.environment = environment;
    this.loop = loop;
    this.rows = rows;
    this.network = network;
    this.finished = finished;
  }

  /** Allows this member to write rows. */
  void ready() {
    if (!ready) {
      ready = true;
      update(new HashSet<>(wanted.endpoints().keySet()));
    }
  }

  /** Sets the endpoints to announce. Returns at once if the instance is the same as before. */
  void setDesired(AnnouncedNetwork all) {
    leaving = false;
    if (all != wanted) {
      change(all);
    }
  }

  void leave() {
    leaving = true;
    change(NOTHING);
  }

  private void change(AnnouncedNetwork all) {
    Map<String, Endpoint> before = wanted.endpoints();
    Map<String, Endpoint> after = all.endpoints();
    wanted = all;
    Set<String> changed = before.keySet().stream().filter(id -> !after.containsKey(id)).collect(Collectors.toSet());
    after.forEach((id, endpoint) -> {
      if (!Objects.equals(endpoint, before.get(id))) {
        changed.add(id);
      }
    });
    update(changed);
  }

  /**
   * Removes old endpoints before it adds new ones, because an address may pass from one to the other. Those that stay are
   * disabled last: Engines act row by row, and would otherwise have no task behind a service during a blue-green promotion.
   */
  private void update(Set<String> ids) {
    if (ready) {
      Map<Boolean, List<String>> disabled = ids.stream().sorted().collect(Collectors.partitioningBy(this::isOnlyDisabled));
      disabled.get(false).forEach(this::end);
      List<String> added = ids.stream().filter(id -> wanted.endpoints().containsKey(id) && !known.containsKey(id)).sorted()
          .toList();
      removeConflicting(added);
      added.forEach(id -> known.put(id, rows.create(network, id, wanted.endpoints().get(id))));
      disabled.get(true).forEach(this::end);
    }
    if (leaving && known.isEmpty()) {
      leaving = false;
      finished.accept(network);
    }
  }

  private boolean isOnlyDisabled(String id) {
    Optional<Endpoint> next = Optional.ofNullable(wanted.endpoints().get(id));
    return next.isPresent() && known.containsKey(id) && known.get(id).next(next, environment.monotonicNanos()) == Step.DISABLE;
  }

  private void end(String id) {
    AnnouncedEndpoint announced = known.get(id);
    if (announced == null) {
      return;
    }
    Optional<Endpoint> next = Optional.ofNullable(wanted.endpoints().get(id));
    Step step = announced.next(next, environment.monotonicNanos());
    switch (step) {
      case KEEP -> { }
      case ADD_RECORD -> known.put(id, rows.addRecord(network, announced, next.orElseThrow()));
      case DISABLE -> known.put(id, rows.disable(network, announced));
      case WAIT -> { }
      case DELETE, REPLACE -> delete(id);
    }
    if (next.isEmpty() && step != Step.DELETE && draining.add(id)) {
      loop.schedule(AnnouncedEndpoint.DRAIN_PERIOD, () -> {
        draining.remove(id);
        update(Set.of(id));
      });
    }
  }

  private void delete(String id) {
    rows.delete(network, known.remove(id));
  }

  /** Removes disabled endpoints at once if a new one has the same address, so that it does not lead to the old node. */
  private void removeConflicting(List<String> added) {
    if (!draining.isEmpty() && !added.isEmpty()) {
      Set<IpAddress> taken = added.stream().map(id -> wanted.endpoints().get(id).peer().address()).collect(Collectors.toSet());
      List.copyOf(draining).stream().filter(known::containsKey).filter(id -> !wanted.endpoints().containsKey(id))
          .filter(id -> taken.contains(known.get(id).endpoint().peer().address())).forEach(this::delete);
    }
  }
}
