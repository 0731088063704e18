package io.swarmd.network.names.rule;

import io.swarmd.api.v1.NetworkEndpoint;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.network.names.rule.QueryContext.Requester;
import io.swarmd.network.state.NetworkMembers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The names in one network, in lower case. Addresses are parsed only for queries, so that a change in a large network stays
 * cheap.
 */
final class NetworkNames {

  /** The prefix that asks for the addresses of all tasks of a service, even if it has a virtual IP. */
  static final String TASKS = "tasks.";

  /** The prefix that asks for the tasks of a version that waits for its promotion. */
  private static final String NEXT = "next.";

  private final NetworkMembers members;
  private final Map<String, List<NetworkService>> services = new HashMap<>();
  private final Map<String, List<NetworkEndpoint>> endpoints = new HashMap<>();
  private final Map<String, List<NetworkEndpoint>> tasks = new HashMap<>();
  private final Map<String, List<NetworkEndpoint>> nextTasks = new HashMap<>();
  private final Map<String, List<NetworkEndpoint>> startingTasks = new HashMap<>();
  private final Map<String, List<NetworkEndpoint>> heldTasks = new HashMap<>();
  private final Map<String, NetworkEndpoint> endpointsByAddress = new HashMap<>();
  private final Map<String, NetworkService> servicesByAddress = new HashMap<>();

  NetworkNames(NetworkMembers members) {
    this.members = members;
    members.services().values().forEach(this::index);
    members.endpoints().values().forEach(this::index);
  }

  private void index(NetworkService service) {
    namesOf(service).forEach(name -> services.computeIfAbsent(name, none -> new ArrayList<>()).add(service));
    service.getVirtualAddressesList().forEach(address -> servicesByAddress.put(normalized(address), service));
  }

  private void index(NetworkEndpoint endpoint) {
    endpoint.getNamesList().stream().map(NetworkNames::lowerCase).distinct()
        .forEach(name -> endpoints.computeIfAbsent(name, none -> new ArrayList<>()).add(endpoint));
    if (endpoint.getServing() && !endpoint.getServiceId().isEmpty()) {
      tasks.computeIfAbsent(endpoint.getServiceId(), none -> new ArrayList<>()).add(endpoint);
    }
    if (!endpoint.getStartingInStack().isEmpty()) {
      startingTasks.computeIfAbsent(endpoint.getServiceId(), none -> new ArrayList<>()).add(endpoint);
    }
    if (endpoint.getHeld()) {
      heldTasks.computeIfAbsent(endpoint.getServiceId(), none -> new ArrayList<>()).add(endpoint);
    }
    if (endpoint.getStandby() == NetworkEndpoint.Standby.NEXT) {
      nextTasks.computeIfAbsent(endpoint.getServiceId(), none -> new ArrayList<>()).add(endpoint);
    }
    endpoint.getAddressesList().forEach(address -> endpointsByAddress.put(normalized(address), endpoint));
  }

  private static Stream<String> namesOf(NetworkService service) {
    return Stream.concat(Stream.of(service.getName()), service.getAliasesList().stream()).map(NetworkNames::lowerCase).distinct();
  }

  /** Returns the members that this index was built from. */
  NetworkMembers members() {
    return members;
  }

  /**
   * Returns the target of a name, or empty when the network does not know it. A service has priority over a container with the
   * same name.
   *
   * @param stack that of the client
   */
  Optional<NameTarget> find(String name, String stack, Predicate<String> nodeIsReady) {
    List<NetworkService> named = named(name, stack);
    if (!named.isEmpty()) {
      return Optional.of(addressesOf(named, stack, nodeIsReady));
    }
    if (name.startsWith(TASKS) && services.containsKey(name.substring(TASKS.length()))) {
      return Optional.of(new NameTarget(
          withServingTasks(named(name.substring(TASKS.length()), stack)).stream()
              .flatMap(service -> tasksOf(service, stack, nodeIsReady)).distinct().toList(), false));
    }
    List<NetworkEndpoint> next = name.startsWith(NEXT) ? nextTasksOf(name.substring(NEXT.length()), stack) : List.of();
    if (!next.isEmpty()) {
      return Optional.of(
          new NameTarget(addresses(preferred(next, task -> nodeIsReady.test(task.getNodeId()))).distinct().toList(), false));
    }
    return Optional.ofNullable(endpoints.get(name)).map(all -> new NameTarget(
        addresses(preferred(preferred(all, task -> isOf(stack, task)), NetworkEndpoint::getServing)).distinct().toList(), false));
  }

  /** Returns the services with a name. One of the client's own stack hides the others, even while it has no tasks. */
  private List<NetworkService> named(String name, String stack) {
    return preferred(services.getOrDefault(name, List.of()), service -> isOf(stack, service));
  }

  /** Returns whether a service of this stack has the name here, also after tasks. or next. */
  boolean isNameOf(String stack, String name) {
    String prefix = Stream.of(TASKS, NEXT).filter(name::startsWith).findFirst().orElse("");
    return Stream.of(name, name.substring(prefix.length())).flatMap(plain -> services.getOrDefault(plain, List.of()).stream())
        .anyMatch(service -> isOf(stack, service));
  }

  private static boolean isOf(String stack, NetworkService service) {
    return !stack.isEmpty() && service.getStack().equals(stack);
  }

  private boolean isOf(String stack, NetworkEndpoint task) {
    return isOf(stack, members.services().getOrDefault(task.getServiceId(), NetworkService.getDefaultInstance()));
  }

  /**
   * Returns what a task finds under tasks.NAME of its own service besides the serving tasks. A new member of a cluster may wait
   * until it is listed there, and would then never be ready.
   */
  List<IpAddress> heldPeers(String name, Requester requester) {
    boolean isOwnService = name.startsWith(TASKS) && services.getOrDefault(name.substring(TASKS.length()), List.of()).stream()
        .anyMatch(service -> service.getServiceId().equals(requester.serviceId()));
    return isOwnService ? addresses(heldTasks.getOrDefault(requester.serviceId(), List.of())).toList() : List.of();
  }

  /**
   * Returns whether a task gets its own address for a name of its service, because no other task takes connections under it. So
   * a health check can use the name before the task is healthy. A task of a stack keeps that answer, as under Compose, where
   * servers listen at the address of their name.
   */
  boolean resolvesToSelf(String name, Requester requester) {
    List<NetworkService> named = named(name, requester.stack());
    return named.stream().anyMatch(service -> service.getServiceId().equals(requester.serviceId()))
        && named.stream().allMatch(service -> tasks.getOrDefault(service.getServiceId(), List.of()).stream()
            .allMatch(serving -> !requester.stack().isEmpty() && serving.getTaskId().equals(requester.taskId())));
  }

  /**
   * Returns the addresses of services. If several services have the same name, clients are spread over those with running tasks.
   * A virtual IP is returned even without tasks: it refuses connections until the next task starts, while programs cache a
   * missing name for long.
   */
  private NameTarget addressesOf(List<NetworkService> named, String stack, Predicate<String> nodeIsReady) {
    List<NetworkService> working = withServingTasks(named);
    List<NetworkService> alive = preferred(working, service -> tasks.getOrDefault(service.getServiceId(), List.of()).stream()
        .anyMatch(task -> nodeIsReady.test(task.getNodeId()) && !members.suspects().contains(task.getTaskId())));
    return new NameTarget(
        alive.stream().flatMap(service -> service.getVirtualAddressesCount() == 0
            ? tasksOf(service, stack, nodeIsReady)
            : service.getVirtualAddressesList().stream().flatMap(text -> IpAddress.parse(text).stream()))
            .distinct().toList(),
        alive.stream().anyMatch(service -> service.getVirtualAddressesCount() > 0));
  }

  /** Without such tasks the name is unknown here, so that an alias like example.org does not hide next.example.org. */
  private List<NetworkEndpoint> nextTasksOf(String serviceName, String stack) {
    return named(serviceName, stack).stream()
        .flatMap(service -> nextTasks.getOrDefault(service.getServiceId(), List.of()).stream()).toList();
  }

  private List<NetworkService> withServingTasks(List<NetworkService> named) {
    return preferred(named, service -> tasks.containsKey(service.getServiceId()));
  }

  /** The members of a cluster may need each other to become healthy, so starting tasks stand in while there is no other. */
  private Stream<IpAddress> tasksOf(NetworkService service, String stack, Predicate<String> nodeIsReady) {
    List<NetworkEndpoint> candidates = Stream.concat(tasks.getOrDefault(service.getServiceId(), List.of()).stream(),
        startingTasks.getOrDefault(service.getServiceId(), List.of()).stream()
            .filter(task -> task.getStartingInStack().equals(stack))).toList();
    return addresses(preferred(preferred(candidates, task -> nodeIsReady.test(task.getNodeId())), NetworkEndpoint::getServing));
  }

  /**
   * Returns the preferred elements, or all when there are none. So a name still resolves when contact to its node is lost for a
   * moment.
   */
  private static <T> List<T> preferred(List<T> all, Predicate<T> better) {
    List<T> preferred = all.stream().filter(better).toList();
    return preferred.isEmpty() ? all : preferred;
  }

  private static Stream<IpAddress> addresses(List<NetworkEndpoint> endpoints) {
    return endpoints.stream().flatMap(endpoint -> endpoint.getAddressesList().stream())
        .flatMap(text -> Subnet.parseAddress(text).stream());
  }

  /** Returns the name of the task, container or service that has an address. */
  Optional<String> nameOf(IpAddress address) {
    return endpointAt(address).flatMap(endpoint -> endpoint.getNamesList().stream().findFirst())
        .or(() -> Optional.ofNullable(servicesByAddress.get(address.toString())).map(NetworkService::getName));
  }

  /** Returns the task or container that has an address. */
  Optional<NetworkEndpoint> endpointAt(IpAddress address) {
    return Optional.ofNullable(endpointsByAddress.get(address.toString()));
  }

  /** Formats an address like {@link IpAddress}. IPv4 addresses have only one form, so they are not parsed. */
  private static String normalized(String address) {
    String bare = address.split("/")[0];
    return bare.indexOf(':') < 0 ? bare : IpAddress.parse(bare).map(IpAddress::toString).orElse(bare);
  }

  private static String lowerCase(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
