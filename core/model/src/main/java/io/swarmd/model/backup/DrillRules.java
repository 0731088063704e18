package io.swarmd.model.backup;

import io.swarmd.api.Annotations;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.ExternalStorage;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.startorder.StartOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Which tasks may start in a restore drill. Pure. */
public final class DrillRules {

  private DrillRules() {}

  /** @param action such as "call CSI controllers" */
  public static String refusal(String action) {
    return "this swarm is a restore drill, and does not " + action;
  }

  /** Why the task must not start. */
  public static Optional<String> obstacle(Task task, boolean isIsolated) {
    if (ExternalStorage.isUsedBy(task.getSpec())) {
      return Optional.of(refusal("mount external volumes, which the original may be using"));
    }
    if (isIsolated && !canBeIsolated(task)) {
      return Optional.of(refusal("start tasks outside overlay networks, unless it is restored with --open"));
    }
    return Optional.empty();
  }

  /** Why they do not start, by the name of the service. That includes those that need another one among them. */
  public static Map<String, String> heldServices(List<Task> tasks, boolean isIsolated) {
    Map<String, String> reasons = new TreeMap<>();
    int known;
    do {
      known = reasons.size();
      for (Task task : tasks) {
        Annotations service = task.getServiceAnnotations();
        Optional<String> needed = Stream.concat(SharedNamespace.owners(service).stream(),
            StartOrder.of(service).stream().map(dependency -> dependency.name(service))).filter(reasons::containsKey).findFirst();
        obstacle(task, isIsolated).or(() -> needed.map(name -> "it needs " + name))
            .ifPresent(why -> reasons.putIfAbsent(service.getName(), why));
      }
    } while (reasons.size() > known);
    return reasons;
  }

  /** Only in overlay networks does a node write a container's rules before its process starts. */
  private static boolean canBeIsolated(Task task) {
    List<Network> networks = task.getNetworksList().stream().map(NetworkAttachment::getNetwork)
        .filter(network -> !NetworkTraits.ingress(network)).toList();
    if (!networks.isEmpty()) {
      return networks.stream().allMatch(NetworkTraits::overlay);
    }
    Annotations service = task.getServiceAnnotations();
    return RouteProxy.is(task) || service.containsLabels(ContainerSetting.NETWORK_MODE.label())
        || service.containsLabels(SharedNamespace.NETWORK.label());
  }
}
