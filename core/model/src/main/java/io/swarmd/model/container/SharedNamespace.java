package io.swarmd.model.container;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.route.Route;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A kernel namespace that tasks take from another service, its owner (docs/reference/orchestration/groups.md). These are not
 * values of {@link ContainerSetting}s, because earlier releases ignore values that they do not know. Pure.
 */
public enum SharedNamespace {

  NETWORK("swarmd.network-of"), IPC("swarmd.ipc-of"), PID("swarmd.pid-of");

  /** On a container: the runs of the containers whose namespaces it was created for. */
  public static final String JOINED_LABEL = "swarmd.joined";

  private static final Pattern SERVICE = Pattern.compile("[a-zA-Z0-9][\\w-]*");

  private final String label;

  SharedNamespace(String label) {
    this.label = label;
  }

  public String label() {
    return label;
  }

  /** The owner's name in the cluster. The label omits the stack, so it cannot name a service of another one. */
  public Optional<String> owner(Annotations service) {
    return Optional.ofNullable(service.getLabelsMap().get(label))
        .map(name -> Stack.of(service).isEmpty() ? name : Stack.of(service) + "_" + name);
  }

  /** The owners of all namespaces that a service joins. */
  public static List<String> owners(Annotations service) {
    return Stream.of(values()).flatMap(namespace -> namespace.owner(service).stream()).distinct().toList();
  }

  /** Returns why managers reject the label. */
  public Optional<String> validate(ServiceSpec spec) {
    return owner(spec.getAnnotations()).flatMap(owner -> problem(spec, owner)).map(why -> "label " + label + ": " + why);
  }

  private Optional<String> problem(ServiceSpec spec, String owner) {
    Annotations labels = spec.getAnnotations();
    if (!SERVICE.matcher(labels.getLabelsOrThrow(label)).matches() || owner.equalsIgnoreCase(labels.getName())) {
      return Optional.of("'" + labels.getLabelsOrThrow(label) + "' is not the name of another service");
    }
    if (PlacementGroup.key(labels).isEmpty()) {
      return Optional.of("give this service and " + owner + " the same label " + PlacementGroup.LABEL);
    }
    boolean hasOwnNetwork = !NetworkTraits.requestedBy(spec).isEmpty() || spec.getEndpoint().getPortsCount() > 0
        || labels.containsLabels(Route.LABEL);
    return this == NETWORK && hasOwnNetwork
        ? Optional.of("the service uses the network of " + owner + ": move its networks, ports and routes there")
        : Optional.empty();
  }
}
