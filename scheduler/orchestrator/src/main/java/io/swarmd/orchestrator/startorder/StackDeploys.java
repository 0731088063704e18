package io.swarmd.orchestrator.startorder;

import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.model.service.Stack;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.store.Change;
import io.swarmd.store.stack.DeployActivity;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Detects a stack deploy in progress (docs/reference/orchestration/nodes-order-and-schedules.md, 20.1). {@code docker stack
 * deploy} writes every service, in random order. A service written before its dependency would treat the dependency's previous
 * version as ready.
 */
final class StackDeploys {

  /** Maximum hold time, even if changes keep coming. */
  static final Duration MAX_HOLD = Duration.ofMinutes(2);

  /** @param written the names of its services so far */
  private record Deploy(Instant last, Set<String> written) {}

  /** @param unwritten the services that it waits for, and that the deploy has yet to write */
  record Hold(Instant until, Set<String> unwritten) {}

  /** By stack. */
  private final Map<String, Deploy> deploys = new HashMap<>();
  /** By service id. Their times are upper bounds. */
  private final Map<String, Hold> holds = new HashMap<>();
  private final DeployActivity activity;

  StackDeploys(DeployActivity activity) {
    this.activity = activity;
  }

  /** Whether the change gives a stack's service a new spec version, possibly with equal content. */
  static boolean isWrite(Change<?> change) {
    return change.object() instanceof Service service && !Stack.of(service.getSpec().getAnnotations()).isEmpty()
        && (change instanceof Change.Created<?> || change instanceof Change.Updated<?> updated
            && !((Service) updated.old()).getSpecVersion().equals(service.getSpecVersion()));
  }

  void clear() {
    deploys.clear();
    holds.clear();
  }

  void forget(String serviceId) {
    holds.remove(serviceId);
  }

  /** @param dependents the services that wait for this one */
  void written(Service service, Collection<Service> dependents, Instant now) {
    deploys.keySet().removeIf(stack -> !now.isBefore(end(stack, now)));
    Annotations annotations = service.getSpec().getAnnotations();
    String name = annotations.getName();
    // A service that is written again belongs to the next deploy.
    Set<String> written = Optional.ofNullable(deploys.remove(Stack.of(annotations))).map(Deploy::written)
        .filter(names -> !names.contains(name)).orElseGet(HashSet::new);
    written.add(name);
    deploys.put(Stack.of(annotations), new Deploy(now, written));
    dependents.stream().map(other -> holds.get(other.getId())).filter(Objects::nonNull)
        .forEach(hold -> hold.unwritten().remove(name));
    if (service.getWaitsForOthers()) {
      holds.put(service.getId(), new Hold(now.plus(MAX_HOLD), StartOrder.of(annotations).stream()
          .map(other -> other.name(annotations)).filter(other -> !written.contains(other))
          .collect(Collectors.toCollection(TreeSet::new))));
    }
  }

  /** Empty if the service need not wait for the rest of a deploy. */
  Optional<Hold> hold(Service service, Instant now) {
    Hold hold = holds.get(service.getId());
    String stack = Stack.of(service.getSpec().getAnnotations());
    if (hold == null || !deploys.containsKey(stack) || hold.unwritten().isEmpty()) {
      return Optional.empty();
    }
    Instant until = Collections.min(List.of(hold.until(), end(stack, now)));
    return now.isBefore(until) ? Optional.of(new Hold(until, hold.unwritten())) : Optional.empty();
  }

  private Instant end(String stack, Instant now) {
    Instant written = deploys.get(stack).last();
    return activity.last(stack, now).filter(written::isBefore).orElse(written).plus(DeployActivity.QUIET_PERIOD);
  }
}
