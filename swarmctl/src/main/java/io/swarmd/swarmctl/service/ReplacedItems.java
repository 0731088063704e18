package io.swarmd.swarmctl.service;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.text.Pairs;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns about what a flag such as {@code --env} has removed. Docker's users expect it to add. */
final class ReplacedItems {

  private record ListFlag(String name, String adding, Function<ServiceSpec, Stream<String>> items) {}

  private static final List<ListFlag> FLAGS = List.of(
      new ListFlag("--env", "--env-add",
          spec -> spec.getTask().getContainer().getEnvList().stream().map(variable -> Pairs.lenient(variable).getKey())),
      new ListFlag("--label", "--label-add", spec -> spec.getAnnotations().getLabelsMap().keySet().stream()),
      new ListFlag("--constraint", "--constraint-add", spec -> spec.getTask().getPlacement().getConstraintsList().stream()),
      new ListFlag("--ulimit", "--ulimit-add",
          spec -> spec.getTask().getContainer().getUlimitsList().stream().map(ContainerSpec.Ulimit::getName)),
      new ListFlag("--network", "--network-add",
          spec -> spec.getTask().getNetworksList().stream().map(NetworkAttachmentConfig::getTarget)),
      new ListFlag("--ports", "--publish-add",
          spec -> spec.getEndpoint().getPortsList().stream().map(port -> Integer.toString(port.getTargetPort()))));

  private ReplacedItems() {}

  static void warn(Invocation in, ServiceSpec before, ServiceSpec after) {
    for (ListFlag flag : FLAGS) {
      Set<String> removed = flag.items.apply(before).collect(Collectors.toCollection(TreeSet::new));
      flag.items.apply(after).forEach(removed::remove);
      if (in.given(flag.name) && !removed.isEmpty()) {
        in.warn(List.of(flag.name + " replaces the whole list, and removed " + String.join(", ", removed)
            + "; to keep them, roll back and use " + flag.adding));
      }
    }
  }
}
