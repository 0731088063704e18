package io.swarmd.controlapi.service;

import io.swarmd.api.ServiceSpec;
import io.swarmd.model.container.SharedNamespace;
import io.swarmd.model.data.PlacementGroup;
import io.swarmd.model.port.HostAddresses;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Keeps the restrictions that Docker's clients drop when they translate a Compose file, such as a port's loopback address. A
 * client that edits the stored spec removes them by their labels. Pure.
 */
final class KeptRestrictions {

  private static final List<String> LABELS = Stream.concat(Stream.of(HostAddresses.LABEL, PlacementGroup.LABEL),
      Stream.of(SharedNamespace.values()).map(SharedNamespace::label)).toList();

  private KeptRestrictions() {}

  static ServiceSpec in(ServiceSpec requested, ServiceSpec stored) {
    Map<String, String> dropped = new TreeMap<>(stored.getAnnotations().getLabelsMap());
    dropped.keySet().retainAll(LABELS);
    dropped.keySet().removeAll(requested.getAnnotations().getLabelsMap().keySet());
    if (dropped.remove(HostAddresses.LABEL) != null) {
      HostAddresses.following(stored, requested.getEndpoint().getPortsList())
          .ifPresent(label -> dropped.put(HostAddresses.LABEL, label));
    }
    if (dropped.isEmpty()) {
      return requested;
    }
    ServiceSpec.Builder kept = requested.toBuilder();
    kept.getAnnotationsBuilder().putAllLabels(dropped);
    if (dropped.containsKey(SharedNamespace.NETWORK.label())) {
      // They give every service the stack's default network.
      kept.getTaskBuilder().clearNetworks();
    }
    SpecRules.check(true, kept.build());
    return kept.build();
  }
}
