package io.swarmd.simulation.check;

import io.swarmd.api.Network;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.data.Sticky;
import io.swarmd.orchestrator.startorder.Readiness;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.stream.Stream;

/** Decides whether a task that does not run has to wait until somebody changes something. */
final class BlockedTasks {

  /** The number of addresses for tasks in a small network: a /28 without its first and last address and its gateway. */
  private static final int SMALL_NETWORK = 13;

  private BlockedTasks() {}

  static boolean isLegitimatelyBlocked(StoreView view, OwnedResources claims, Service service, Task task) {
    if (task.getWaitsForOthers() && service.getWaitsForOthers() && Readiness.missing(service, view).isPresent()) {
      return true;
    }
    return switch (task.getStatus().getState()) {
      case NEW -> cannotAllocate(view, claims, service, task);
      case PENDING -> nodes(view, service, task).stream()
          .allMatch(node -> Placement.refusal(view, task, node).isPresent());
      default -> false;
    };
  }

  static boolean isLegitimatelyBlocked(StoreView view, OwnedResources claims, Service service, Collection<Task> tasks) {
    return tasks.stream().anyMatch(task -> task.getStatus().getStateValue() <= TaskState.PENDING_VALUE
        && isLegitimatelyBlocked(view, claims, service, task));
  }

  private static Collection<io.swarmd.api.Node> nodes(StoreView view, Service service, Task task) {
    if (Sticky.isOn(service.getSpec())) {
      return StickyRules.nodes(view, service, task);
    }
    return task.getNodeId().isEmpty()
        ? view.all(Table.NODE) : view.get(Table.NODE, task.getNodeId()).stream().toList();
  }

  /**
   * Whether a network is missing or full, or another service uses a requested port. A task of an earlier version waits for the
   * networks of its service, too (docs/reference/scheduling/networks.md, 3.2).
   */
  private static boolean cannotAllocate(StoreView view, OwnedResources claims, Service service, Task task) {
    return Stream.of(task.getSpec(), service.getSpec().getTask()).flatMap(spec -> spec.getNetworksList().stream())
            .anyMatch(wanted -> view.get(Table.NETWORK, wanted.getTarget())
                .map(network -> full(claims, network)).orElse(true))
        || service.getSpec().getEndpoint().getPortsList().stream()
            .anyMatch(port -> port.getPublishMode() == PublishMode.INGRESS && port.getPublishedPort() != 0
                && claims.portTaken(port, service));
  }

  private static boolean full(OwnedResources claims, Network network) {
    return network.getSpec().hasIpam() && claims.heldIn(network.getId()) >= SMALL_NETWORK || !network.hasIpam();
  }
}
