package io.swarmd.model.port;

import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.rollout.ServingVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Detects services that publish the same port twice, or the same port as another service (scheduling sheet, 3.8). The texts are
 * those of the API.
 */
public final class PortConflict {

  private PortConflict() {}

  /** Whether one endpoint lists a published port twice, in any mode. */
  public static Optional<String> withinSpec(EndpointSpec spec) {
    Set<PortNumber> seen = new HashSet<>();
    boolean twice = published(spec.getPortsList()).anyMatch(port -> !seen.add(PortNumber.published(port)));
    return twice ? Optional.of("EndpointSpec: duplicate published ports provided") : Optional.empty();
  }

  /** A port of a spec that another service has, and how that one publishes it. */
  public record Collision(int port, Service other, PublishMode mode) {

    public String message() {
      return "port '" + port + "' " + ReasonCode.PORT_IN_USE + " by service '" + other.getSpec().getAnnotations().getName()
          + "' (" + other.getId() + ") as " + (mode == PublishMode.INGRESS ? "an ingress port" : "a host-published port");
    }
  }

  /** The conflict with the first other service that has one; the service with the given id is skipped. */
  public static Optional<String> withOthers(EndpointSpec spec, String serviceId, Iterable<Service> services) {
    return firstCollision(spec, serviceId, services).map(Collision::message);
  }

  public static Optional<Collision> firstCollision(EndpointSpec spec, String serviceId, Iterable<Service> services) {
    return StreamSupport.stream(services.spliterator(), false).filter(other -> !other.getId().equals(serviceId))
        .flatMap(other -> with(other, spec.getPortsList()).stream()).findFirst();
  }

  private static Optional<Collision> with(Service other, List<PortConfig> wanted) {
    Map<PortNumber, List<PortConfig>> taken = Stream.concat(published(other.getSpec().getEndpoint().getPortsList()),
        published(ServingVersion.allocatedPorts(other))).collect(Collectors.groupingBy(PortNumber::published));
    for (PortConfig port : wanted) {
      for (PortConfig existing : taken.getOrDefault(PortNumber.published(port), List.of())) {
        if (collide(port, existing)) {
          return Optional.of(new Collision(port.getPublishedPort(), other, existing.getPublishMode()));
        }
      }
    }
    return Optional.empty();
  }

  /** Two host-mode ports may be equal: the scheduler places their tasks on different nodes. */
  private static boolean collide(PortConfig wanted, PortConfig existing) {
    return wanted.getPublishMode() != PublishMode.HOST || existing.getPublishMode() != PublishMode.HOST;
  }

  private static Stream<PortConfig> published(List<PortConfig> ports) {
    return ports.stream().filter(port -> port.getPublishedPort() != 0);
  }
}
