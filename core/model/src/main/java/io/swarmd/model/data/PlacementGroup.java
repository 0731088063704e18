package io.swarmd.model.data;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.service.Stack;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The services of a stack that run on one node (docs/reference/orchestration/groups.md). Pure. */
public final class PlacementGroup {

  public static final String LABEL = "swarmd.group";

  private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][\\w.-]{0,127}");

  private PlacementGroup() {}

  /** Empty for a service without a group. */
  public static String name(Annotations service) {
    return service.getLabelsOrDefault(LABEL, "");
  }

  /** Identifies the group in the cluster. Each stack has its own names, so no team can move the services of another. */
  public static Optional<String> key(Annotations service) {
    return name(service).isEmpty() ? Optional.empty() : Optional.of(Stack.of(service) + "/" + name(service));
  }

  public static Optional<String> key(Task task) {
    return key(task.getServiceAnnotations());
  }

  /** The selected services, and the other members of their groups. */
  public static List<ServiceSpec> withPeers(Collection<ServiceSpec> all, Predicate<ServiceSpec> selected) {
    Set<String> groups =
        all.stream().filter(selected).flatMap(spec -> key(spec.getAnnotations()).stream()).collect(Collectors.toSet());
    return all.stream().filter(selected.or(spec -> key(spec.getAnnotations()).filter(groups::contains).isPresent())).toList();
  }

  /** Returns why managers reject the label. */
  public static Optional<String> validate(ServiceSpec spec) {
    return key(spec.getAnnotations()).flatMap(_ -> problem(spec)).map(why -> "label " + LABEL + ": " + why);
  }

  private static Optional<String> problem(ServiceSpec spec) {
    if (!NAME.matcher(name(spec.getAnnotations())).matches()) {
      return Optional.of("'" + name(spec.getAnnotations()) + "' is not a name: use letters, digits and hyphens");
    }
    if (ServiceMode.of(spec).everyNode()) {
      return Optional.of("a group runs on one node, but a global service on all");
    }
    long perNode = spec.getTask().getPlacement().getMaxReplicas();
    if (perNode > 0 && perNode < spec.getReplicated().getReplicas()) {
      return Optional.of("a group runs on one node, but the service has more replicas than it allows per node");
    }
    return ServiceOption.REBALANCE.isOn(spec) || Sticky.of(spec) == Sticky.MOVE
        ? Optional.of(ServiceOption.REBALANCE.label() + " and " + Sticky.LABEL + "=move would take tasks out of their group")
        : Optional.empty();
  }
}
