package io.swarmd.swarmctl.stack;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.route.Route;
import io.swarmd.model.storage.VolumeWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The order in which a deploy writes and removes services. A route's next owner comes before its last, so that an interrupted
 * deploy leaves the route served (docs/reference/route-status.md, 4). Pure.
 *
 * @param takers the names of the services that take over a route
 */
record WriteOrder(List<Service> removedFirst, List<ServiceSpec> written, List<Service> removedLast, Set<String> takers) {

  /** @param isAccepted whether managers accept another order: ports, quotas or volumes may have to be freed first */
  static WriteOrder of(Map<String, ServiceSpec> wanted, Map<String, Service> stored, List<Service> removed,
      Predicate<WriteOrder> isAccepted) {
    Map<String, String> ownerByRoute = new HashMap<>();
    wanted.forEach((name, spec) -> Route.names(spec.getAnnotations()).forEach(route -> ownerByRoute.put(route, name)));
    Map<String, List<String>> successors = new HashMap<>();
    stored.forEach((name, service) -> successors.put(name, Route.names(service.getSpec().getAnnotations()).stream()
        .map(ownerByRoute::get).filter(next -> next != null && !next.equals(name)).sorted().toList()));
    Set<String> takers = successors.values().stream().flatMap(List::stream).collect(Collectors.toSet());

    Set<String> seen = new HashSet<>();
    List<String> names = new ArrayList<>();
    wanted.keySet().forEach(name -> addAfterSuccessors(name, successors, seen, names));
    Map<Boolean, List<Service>> isLast = removed.stream().collect(Collectors.partitioningBy(service ->
        !successors.get(StoredStack.name(service)).isEmpty() && VolumeWriter.mounts(service.getSpec()).isEmpty()));

    WriteOrder usual = new WriteOrder(removed, List.copyOf(wanted.values()), List.of(), takers);
    WriteOrder preferred = new WriteOrder(isLast.get(false), names.stream().map(wanted::get).toList(), isLast.get(true), takers);
    return !preferred.equals(usual) && isAccepted.test(preferred) ? preferred : usual;
  }

  private static void addAfterSuccessors(String name, Map<String, List<String>> successors, Set<String> seen, List<String> to) {
    if (seen.add(name)) {
      successors.getOrDefault(name, List.of()).forEach(next -> addAfterSuccessors(next, successors, seen, to));
      to.add(name);
    }
  }
}
