package io.swarmd.model.port;

import io.swarmd.api.Node;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.release.Release;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** How many ports a service may publish (docs/reference/data-plane.md, 4.1). Pure. */
public final class PortLimits {

  /** A stored service lists each port up to six times, and must fit into one entry of the log. */
  public static final int MAX_PORTS = 20_000;

  /** The kernel cannot add an offset to a port, so these need a rule or a map element each, on every node. */
  public static final int MAX_SEPARATE_PORTS = 1_000;

  /** A Docker Engine starts up to two proxy processes for each. Nodes before 0.8 need half a MiB for a port of either mode. */
  public static final int MAX_HOST_PORTS = 128;

  private PortLimits() {}

  /** Returns why the spec publishes too much, as a message for users. */
  public static Optional<String> validate(ServiceSpec spec) {
    int count = spec.getEndpoint().getPortsCount();
    if (count > MAX_PORTS) {
      return exceeded(count, "ports", MAX_PORTS, "use the network \"host\" instead");
    }
    int parts = HostAddresses.partCount(spec.getAnnotations());
    if (parts > MAX_SEPARATE_PORTS) {
      return Optional.of("label " + HostAddresses.LABEL + " has " + parts + " parts, and the limit is " + MAX_SEPARATE_PORTS
          + ": write ranges, such as 127.0.0.1:5000-5999:5000-5999");
    }
    List<PublishedRange> ranges = PublishedRange.of(spec);
    int onHost = ranges.stream().filter(range -> range.mode() == PortConfig.PublishMode.HOST)
        .mapToInt(range -> range.ports().size()).sum();
    if (onHost > MAX_HOST_PORTS) {
      return exceeded(onHost, "ports in host mode", MAX_HOST_PORTS, "use ingress mode, or the network \"host\" without ports");
    }
    int separate = ranges.stream().mapToInt(range -> range.target() == range.ports().first() ? 1 : range.ports().size()).sum();
    return separate <= MAX_SEPARATE_PORTS ? Optional.empty() : exceeded(separate, "separate ports", MAX_SEPARATE_PORTS,
        "a range counts as one if it has the same numbers as its target, such as 5000-9999:5000-9999");
  }

  private static Optional<String> exceeded(int count, String what, int limit, String advice) {
    return Optional.of("the service publishes " + count + " " + what + ", and the limit is " + limit + ": " + advice);
  }

  public static boolean needsCurrentRelease(ServiceSpec spec) {
    return spec.getEndpoint().getPortsCount() > MAX_HOST_PORTS || HostAddresses.hasRanges(spec.getAnnotations());
  }

  /** Returns why nodes of earlier releases cannot publish the spec's ports, with the nodes to upgrade. */
  public static Optional<String> validate(ServiceSpec spec, Collection<Node> nodes) {
    if (!needsCurrentRelease(spec)) {
      return Optional.empty();
    }
    boolean hasMany = spec.getEndpoint().getPortsCount() > MAX_HOST_PORTS;
    String older = nodes.stream().filter(Release::isOutdated)
        .map(Release::nameWithVersion).sorted().collect(Collectors.joining(", "));
    String feature = hasMany ? "more than " + MAX_HOST_PORTS + " published ports" : "ranges in label " + HostAddresses.LABEL;
    return older.isEmpty() ? Optional.empty()
        : Optional.of(feature + " need release " + Release.CURRENT + " on all nodes: upgrade " + older);
  }
}
