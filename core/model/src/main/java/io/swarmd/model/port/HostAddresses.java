package io.swarmd.model.port;

import io.swarmd.api.Annotations;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.address.IpAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The host addresses that a label binds a service's published ports to. Docker drops the address of {@code 127.0.0.1:80:80}
 * before it reaches a manager (docs/reference/labels.md).
 */
public final class HostAddresses {

  /** On a service: addresses for all its ports, or ports in the short form of compose files, separated by commas. */
  public static final String LABEL = "swarmd.host-ip";

  private static final Pattern PORT = Pattern.compile(
      "(?:\\[([^]]+)]|([^:\\[]+)):([0-9]{0,5}):([0-9]{1,5})(?:/([a-zA-Z]+))?");

  /** An IPv6 address whose last two numbers look like ports. */
  private static final Pattern IPV6_AND_PORT = Pattern.compile("([0-9a-fA-F:]*:[0-9a-fA-F:]*)(:[0-9]{1,5}:[0-9]{1,5})");

  /**
   * One part of the label.
   *
   * @param port the port it applies to; empty for every port that no other part names
   */
  private record Part(IpAddress address, Optional<PortSelector> port) {

    boolean names(PortConfig asked) {
      return port.filter(chosen -> chosen.is(asked)).isPresent();
    }
  }

  /** @param published zero for whatever number the port is published at */
  private record PortSelector(Protocol protocol, int published, int target) {

    boolean is(PortConfig port) {
      return protocol == port.getProtocol() && target == port.getTargetPort()
          && (published == 0 || published == port.getPublishedPort());
    }
  }

  private HostAddresses() {}

  /**
   * Returns the addresses that a port is bound to; empty for all addresses.
   *
   * @param service its name and labels, as a task has them too
   */
  public static List<IpAddress> of(Annotations service, PortConfig port) {
    if (!service.containsLabels(LABEL)) {
      return List.of();
    }
    List<Part> parts = texts(service).flatMap(text -> part(text).stream()).toList();
    List<Part> own = parts.stream().filter(part -> part.names(port)).toList();
    return (own.isEmpty() ? parts.stream().filter(part -> part.port().isEmpty()) : own.stream())
        .map(Part::address).distinct().sorted().toList();
  }

  /** Whether any of these ports is bound to specific addresses. */
  public static boolean areSpecified(Annotations service, List<PortConfig> ports) {
    return service.containsLabels(LABEL) && ports.stream().anyMatch(port -> !of(service, port).isEmpty());
  }

  /** Whether the ports of a spec are bound to the same addresses as with these earlier annotations. */
  public static boolean same(ServiceSpec spec, Annotations earlier) {
    return spec.getEndpoint().getPortsList().stream().allMatch(port -> of(spec.getAnnotations(), port).equals(of(earlier, port)));
  }

  /** Returns why the label of a service is invalid, as a message for users. */
  public static Optional<String> validate(ServiceSpec spec) {
    return !spec.getAnnotations().containsLabels(LABEL) ? Optional.empty()
        : texts(spec.getAnnotations()).flatMap(text -> validate(text, spec.getEndpoint().getPortsList()).stream()).findFirst()
            .map(problem -> "label " + LABEL + ": " + problem);
  }

  private static Optional<String> validate(String text, List<PortConfig> published) {
    Optional<Part> part = part(text);
    if (part.isEmpty()) {
      return Optional.of("\"" + text + "\" is not an IP address: write 127.0.0.1 for all ports of the service, or "
          + "127.0.0.1:8080:80 for port 80 published as 8080");
    }
    Matcher unbracketed = IPV6_AND_PORT.matcher(text);
    if (unbracketed.matches()) {
      String bracketed = "[" + unbracketed.group(1) + "]" + unbracketed.group(2);
      if (part(bracketed).filter(meant -> published.stream().anyMatch(meant::names)).isPresent()) {
        return Optional.of("\"" + text + "\" is one IPv6 address: write " + bracketed + " for the port");
      }
    }
    if (part.get().port().isEmpty() || published.stream().anyMatch(part.get()::names)) {
      return Optional.empty();
    }
    String ports = published.stream().map(HostAddresses::name).collect(Collectors.joining(", "));
    return Optional.of("the service does not publish the port of \"" + text + "\""
        + (ports.isEmpty() ? ", nor any other" : ": write one of " + ports + " after the address"));
  }

  private static String name(PortConfig port) {
    return (port.getPublishedPort() == 0 ? "" : port.getPublishedPort()) + ":" + port.getTargetPort() + "/"
        + port.getProtocol().name().toLowerCase(Locale.ROOT);
  }

  private static Stream<String> texts(Annotations service) {
    return Stream.of(service.getLabelsOrThrow(LABEL).split(",", -1)).map(String::strip);
  }

  private static Optional<Part> part(String text) {
    Optional<IpAddress> all = IpAddress.parse(text.replaceFirst("^\\[(.*)]$", "$1"));
    return all.isPresent() ? all.map(address -> new Part(address, Optional.empty())) : ofPort(text);
  }

  private static Optional<Part> ofPort(String text) {
    Matcher port = PORT.matcher(text);
    if (!port.matches()) {
      return Optional.empty();
    }
    String protocol = port.group(5) == null ? "tcp" : port.group(5).toLowerCase(Locale.ROOT);
    int published = port.group(3).isEmpty() ? 0 : Integer.parseInt(port.group(3));
    return Stream.of(Protocol.TCP, Protocol.UDP, Protocol.SCTP)
        .filter(known -> known.name().toLowerCase(Locale.ROOT).equals(protocol)).findFirst()
        .flatMap(known -> IpAddress.parse(port.group(1) == null ? port.group(2) : port.group(1)).map(address ->
            new Part(address, Optional.of(new PortSelector(known, published, Integer.parseInt(port.group(4)))))));
  }
}
