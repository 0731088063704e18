package io.swarmd.model.port;

import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.rollout.ServingVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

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

  /** The conflict with the first other service that has one; the service with the given id is skipped. */
  public static Optional<String> withOthers(EndpointSpec spec, String serviceId, Iterable<Service> services) {
    List<PortConfig> wanted = published(spec.getPortsList()).toList();
    if (wanted.isEmpty()) {
      return Optional.empty();
    }
    for (Service other : services) {
      Optional<String> conflict = other.getId().equals(serviceId) ? Optional.empty() : with(other, wanted);
      if (conflict.isPresent()) {
        return conflict;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> with(Service other, List<PortConfig> wanted) {
    List<PortConfig> taken = Stream.concat(published(other.getSpec().getEndpoint().getPortsList()),
        published(ServingVersion.allocatedPorts(other))).toList();
    for (PortConfig port : wanted) {
      for (PortConfig existing : taken) {
        if (collide(port, existing)) {
          String mode = existing.getPublishMode() == PublishMode.INGRESS ? "an ingress port" : "a host-published port";
          return Optional.of("port '" + port.getPublishedPort() + "' " + ReasonCode.PORT_IN_USE + " by service '"
              + other.getSpec().getAnnotations().getName() + "' (" + other.getId() + ") as " + mode);
        }
      }
    }
    return Optional.empty();
  }

  /** Two host-mode ports may be equal: the scheduler places their tasks on different nodes. */
  private static boolean collide(PortConfig wanted, PortConfig existing) {
    boolean bothHost = wanted.getPublishMode() == PublishMode.HOST && existing.getPublishMode() == PublishMode.HOST;
    return !bothHost && PortNumber.published(wanted).equals(PortNumber.published(existing));
  }

  private static Stream<PortConfig> published(List<PortConfig> ports) {
    return ports.stream().filter(port -> port.getPublishedPort() != 0);
  }
}
