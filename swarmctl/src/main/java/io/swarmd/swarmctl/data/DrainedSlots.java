package io.swarmd.swarmctl.data;

import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.Service;
import io.swarmd.model.data.ShownHome;
import io.swarmd.model.data.ShownHome.Use;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Retry;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reports how a drain affects a node's sticky slots, and follows those that move until their data has moved. */
public final class DrainedSlots {

  public static final Flag DETACH = Flag.toggle("--detach", "-d", "do not wait until tasks and data have moved");

  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  /** A slot is without a task, or has an outdated error, for a moment while its task is replaced. */
  private static final int POLLS_UNTIL_STUCK = 4;

  private final Invocation in;
  private final String nodeId;
  /** The last line printed for each slot that had its data on the node. */
  private final Map<String, String> lastPrinted = new HashMap<>();
  private final Map<String, Integer> stuckPolls = new HashMap<>();
  private final Set<String> left = new LinkedHashSet<>();

  private DrainedSlots(Invocation in, String nodeId) {
    this.in = in;
    this.nodeId = nodeId;
  }

  /**
   * Prepares to follow a drain. Call this before the drain, as a small volume may have moved by the first poll.
   *
   * @return follows the drain, and fails if data that should move cannot
   */
  public static Runnable of(Invocation in, String nodeId) {
    DrainedSlots slots = new DrainedSlots(in, nodeId);
    for (Service service : slots.services()) {
      slots.homes(service).stream().filter(slots::isHere).forEach(shown -> slots.lastPrinted.put(StickySlots.name(service, shown),
          ""));
    }
    return slots::follow;
  }

  private void follow() {
    if (lastPrinted.isEmpty()) {
      return;
    }
    while (poll() && !in.on(DETACH.name())) {
      in.sleep(POLL_INTERVAL);
      DrainedVolumes.requireDrained(in, nodeId);
    }
    if (!left.isEmpty() && !in.on(DETACH.name())) {
      throw new CommandException("the node is drained, but still has the data of " + String.join(", ", left)
          + ": keep it running so that the data can be moved later");
    }
  }

  /** Returns whether a move is in progress. */
  private boolean poll() {
    left.clear();
    boolean underWay = false;
    for (Service service : Retry.call(in, this::services)) {
      for (ShownHome shown : Retry.call(in, () -> homes(service))) {
        String name = StickySlots.name(service, shown);
        if (lastPrinted.containsKey(name)) {
          underWay |= poll(name, shown, Sticky.of(service.getSpec()));
        }
      }
    }
    return underWay;
  }

  private boolean poll(String name, ShownHome shown, Sticky mode) {
    if (!isHere(shown)) {
      report(name, "has its data on " + shown.node() + " now");
      return false;
    }
    String idle = "has no task; its data stays on " + shown.node();
    if (mode != Sticky.MOVE) {
      report(name, shown.use() == Use.IDLE ? idle : "waits for " + shown.node() + ", which has its data");
      return false;
    }
    left.add(name);
    if (shown.use() == Use.IDLE || shown.use() == Use.WAITING) {
      boolean stuck = stuckPolls.merge(name, 1, Integer::sum) >= POLLS_UNTIL_STUCK || in.on(DETACH.name());
      if (stuck) {
        report(name, shown.use() == Use.IDLE ? idle : shown.text());
      }
      return !stuck;
    }
    stuckPolls.remove(name);
    report(name, shown.use() == Use.MOVING ? shown.text() : "is stopping so that its data can be moved");
    return true;
  }

  private void report(String name, String text) {
    if (!text.equals(lastPrinted.put(name, text))) {
      in.out().println(VisibleText.message(name + " " + text));
    }
  }

  private boolean isHere(ShownHome shown) {
    return shown.home().nodeId().equals(nodeId);
  }

  private List<Service> services() {
    return in.control().listServices(ListServicesRequest.newBuilder()
            .setFilters(ListServicesRequest.Filters.newBuilder().putLabels(Sticky.LABEL, "")).build())
        .getServicesList().stream().filter(service -> Sticky.isOn(service.getSpec())).toList();
  }

  private List<ShownHome> homes(Service service) {
    return StickySlots.of(in, service, StickySlots.stored(in, service));
  }
}
