package io.swarmd.swarmctl.stack;

import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.task.DockerSocketMount;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The labels for services that have to run on one node: by {@code x-one-node}, or because they share a namespace. */
record GroupLabels(Project project) {

  static final String ONE_NODE = "x-one-node";

  private static final String SERVICE = "service:";
  private static final String CONTAINER = "container:";

  /** Whether the value of {@code network_mode}, {@code ipc} or {@code pid} names another container. */
  static boolean isShared(String mode) {
    return mode.startsWith(SERVICE) || mode.startsWith(CONTAINER);
  }

  private static String attribute(SharedNamespace namespace) {
    return namespace == SharedNamespace.NETWORK ? "network_mode" : namespace.name().toLowerCase(Locale.ROOT);
  }

  private static Optional<String> mode(Service service, SharedNamespace namespace) {
    Optional<String> mode = switch (namespace) {
      case NETWORK -> service.networking().networkMode();
      case IPC -> service.isolation().ipc();
      case PID -> service.isolation().pid();
    };
    return mode.filter(GroupLabels::isShared);
  }

  /** The service at the end of a chain of references. Empty if there is none, or the chain is a cycle. */
  private Optional<Service> owner(Service service, SharedNamespace namespace) {
    Optional<Service> owner = mode(service, namespace).flatMap(this::named);
    for (int step = 0; owner.isPresent() && step < project.services().size(); step++) {
      Optional<String> next = mode(owner.get(), namespace);
      if (next.isEmpty()) {
        return owner;
      }
      owner = named(next.get());
    }
    return Optional.empty();
  }

  private Optional<Service> named(String mode) {
    return project.services().values().stream().filter(other -> mode.equals(SERVICE + other.name())
        || mode.equals(CONTAINER + other.container().containerName().orElse(project.name() + "-" + other.name() + "-1")))
        .findFirst();
  }

  /** The keys of the services whose namespaces this one joins. */
  List<String> owners(Service service) {
    return Stream.of(SharedNamespace.values()).flatMap(namespace -> owner(service, namespace).stream()).map(Service::name)
        .toList();
  }

  Map<String, String> of(Service service, List<Problem> problems) {
    Map<String, String> labels = new LinkedHashMap<>();
    for (SharedNamespace namespace : SharedNamespace.values()) {
      mode(service, namespace).ifPresent(mode -> owner(service, namespace).ifPresentOrElse(
          owner -> labels.put(namespace.label(), ServiceTranslation.withoutDots(owner.name())),
          () -> problems.add(project.problem(service, "is " + mode + ", which leads to no service of this stack: add that "
              + "container as a service, and write service:NAME", attribute(namespace)))));
    }
    group(service, problems).ifPresent(name -> labels.put(PlacementGroup.LABEL, name));
    return labels;
  }

  private Optional<String> group(Service service, List<Problem> problems) {
    List<Service> joined = joined(service);
    List<String> given = joined.stream().flatMap(member -> Stream.ofNullable(member.deploy().labels().get(PlacementGroup.LABEL)))
        .distinct().toList();
    if (given.size() > 1) {
      problems.add(project.problem(service, "shares a namespace across the groups " + String.join(" and ", given)
          + ": use one group"));
    }
    boolean isGlobal = service.deploy().mode().filter(mode -> mode.startsWith("global")).isPresent();
    if (!given.isEmpty()) {
      return given.stream().findFirst();
    }
    if (isOnOneNode(problems) && !isGlobal) {
      return Optional.of(project.name());
    }
    // Named after an owner, so that another dependent service does not restart the group.
    return joined.stream().flatMap(member -> owners(member).stream()).min(Comparator.naturalOrder());
  }

  /** The service, and all that namespaces connect it with. */
  private List<Service> joined(Service service) {
    Set<String> keys = new TreeSet<>(Set.of(service.name()));
    int before = 0;
    while (keys.size() > before) {
      before = keys.size();
      for (Service other : project.services().values()) {
        List<String> owners = owners(other);
        if (keys.contains(other.name()) || !Collections.disjoint(keys, owners)) {
          keys.add(other.name());
          keys.addAll(owners);
        }
      }
    }
    return keys.stream().map(project.services()::get).toList();
  }

  private boolean isOnOneNode(List<Problem> problems) {
    String value = String.valueOf(project.extensions().getOrDefault(ONE_NODE, false));
    if (!value.equals("true") && !value.equals("false")) {
      problems.add(project.problem("is " + value + ": write true or false", ONE_NODE));
    }
    return value.equals("true");
  }

  /** Tools for swarms have constraints or run on all nodes. The others expect to see the whole project. */
  List<Problem> socketWarnings(StackSpecs wanted) {
    if (wanted.services.size() < 2 || project.extensions().containsKey(ONE_NODE)) {
      return List.of();
    }
    return wanted.services.values().stream()
        .filter(spec -> DockerSocketMount.isIn(spec.getTask()) && !ServiceMode.of(spec).everyNode()
            && spec.getTask().getPlacement().getConstraintsCount() == 0 && PlacementGroup.key(spec.getAnnotations()).isEmpty())
        .map(spec -> project.problem(wanted.source(spec.getAnnotations().getName()), "has Docker's socket, which lists only "
            + "the containers of one node: to keep the stack together, add \"" + ONE_NODE + ": true\" to the top of the file",
            "volumes")).toList();
  }
}
