package io.swarmd.web.entry;

import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.UpdateStatus;
import io.swarmd.api.UpdateStatus.UpdateState;
import io.swarmd.model.task.TaskTime;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An event in the swarm. Most events are derived from the current state and its timestamps, so users also see events from before
 * they opened the web UI.
 *
 * @param key identifies the event, so that deriving it again does not duplicate it
 * @param at in seconds since 1970
 */
public record SwarmEvent(String key, long at, String json) {

  private static SwarmEvent of(String key, long at, String kind, Entry about) {
    return new SwarmEvent(key, at, about.number("at", at).text("kind", kind).toString());
  }

  private static Entry about(Service service) {
    return new Entry().text("service", service.getId()).text("name", service.getSpec().getAnnotations().getName());
  }

  private static Entry about(Node node) {
    return new Entry().text("node", node.getId()).text("name", NodeEntry.name(node));
  }

  /** Returns the failure of a task; other states are no events. */
  public static Optional<SwarmEvent> of(Task task) {
    TaskStatus status = task.getStatus();
    if (status.getState() != TaskState.FAILED && status.getState() != TaskState.REJECTED) {
      return Optional.empty();
    }
    return Optional.of(of("task " + task.getId(), TaskTime.of(task).map(Instant::getEpochSecond).orElse(0L), "task-failed",
        new Entry().text("service", task.getServiceId()).text("name", task.getServiceAnnotations().getName())
            .number("slot", task.getSlot()).text("node", task.getNodeId())
            .text("text", status.getErr().isEmpty() ? status.getMessage() : status.getErr())));
  }

  /** Returns the creation of a service and its last update. */
  public static Stream<SwarmEvent> of(Service service) {
    UpdateStatus update = service.getUpdateStatus();
    Stream.Builder<SwarmEvent> all = Stream.builder();
    all.add(of("service " + service.getId(), service.getMeta().getCreatedAt().getSeconds(), "service-made", about(service)));
    if (service.hasUpdateStatus()) {
      long began = update.getStartedAt().getSeconds();
      all.add(of("update " + service.getId() + " " + began, began, "update-began", about(service)));
      if (update.getState() != UpdateState.UPDATING) {
        long at = update.hasCompletedAt() ? update.getCompletedAt().getSeconds() : service.getMeta().getUpdatedAt().getSeconds();
        all.add(of("update " + service.getId() + " " + began + update.getState(), at, "update",
            about(service).word("state", update.getState()).text("text", update.getMessage())));
      }
    }
    return all.build();
  }

  /** Returns when a node joined, and when it went down. */
  public static Stream<SwarmEvent> of(Node node) {
    SwarmEvent joined = of("node " + node.getId(), node.getMeta().getCreatedAt().getSeconds(), "node-joined", about(node));
    long down = node.getStatus().getDownSince().getSeconds();
    return down == 0 ? Stream.of(joined) : Stream.of(joined,
        of("down " + node.getId() + " " + down, down, "node-down", about(node).text("text", node.getStatus().getMessage())));
  }

  /** Returns events that only a comparison shows: a node is up again, or its availability changed. */
  public static Stream<SwarmEvent> between(Node before, Node after) {
    long at = after.getMeta().getUpdatedAt().getSeconds();
    Stream.Builder<SwarmEvent> all = Stream.builder();
    if (before.getStatus().getState() != after.getStatus().getState() && !after.getStatus().hasDownSince()) {
      all.add(of("state " + after.getId() + " " + at, at, "node-state",
          about(after).word("state", after.getStatus().getState())));
    }
    if (before.getSpec().getAvailability() != after.getSpec().getAvailability()) {
      all.add(of("availability " + after.getId() + " " + at, at, "node-availability",
          about(after).word("state", after.getSpec().getAvailability())));
    }
    return all.build();
  }

  public static SwarmEvent removed(Service service, Instant now) {
    return of("removed " + service.getId(), now.getEpochSecond(), "service-removed", about(service));
  }

  public static SwarmEvent removed(Node node, Instant now) {
    return of("removed " + node.getId(), now.getEpochSecond(), "node-removed", about(node));
  }

  /** Returns the event that another manager became leader. */
  public static SwarmEvent newLeader(Node node, Instant now) {
    return of("leader " + node.getId() + " " + now.getEpochSecond(), now.getEpochSecond(), "leader", about(node));
  }
}
