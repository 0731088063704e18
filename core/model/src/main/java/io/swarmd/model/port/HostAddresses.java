package io.swarmd.model.port;

import io.swarmd.api.Annotations;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.Protocol;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.address.IpAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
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
      "(?:\\[([^]]+)]|([^:\\[]+)):([0-9]{0,5})(?:-([0-9]{1,5}))?:([0-9]{1,5})(?:-([0-9]{1,5}))?(?:/([a-zA-Z]+))?");

  /** An IPv6 address whose last two numbers look like ports. */
  private static final Pattern IPV6_AND_PORT = Pattern.compile("([0-9a-fA-F:]*:[0-9a-fA-F:]*)(:[0-9]{1,5}:[0-9]{1,5})");

  /**
   * One part of the label.
   *
   * @param port the port it applies to; empty for every port that no other part names
   */
  private record Part(IpAddress address, Optional<PortSelector> port) {

    boolean names(PortConfig asked) {
      return port.isPresent() && port.get().is(asked);
    }
  }

  /**
   * @param published zero for whatever number the port is published at
   * @param size more than one for a range
   */
  private record PortSelector(Protocol protocol, int published, int target, int size) {

    boolean is(PortConfig port) {
      int offset = port.getTargetPort() - target;
      return protocol == port.getProtocol() && offset >= 0 && offset < size
          && (published == 0 || published + offset == port.getPublishedPort());
    }

    boolean sharesANumberWith(PortConfig port) {
      return protocol == port.getProtocol()
          && (covers(target, port.getTargetPort()) || (published != 0 && covers(published, port.getPublishedPort())));
    }

    private boolean covers(int first, int number) {
      return number >= first && number < first + size;
    }
  }

  private HostAddresses() {}

  /**
   * Returns the addresses that a port is bound to; empty for all addresses.
   *
   * @param service its name and labels, as a task has them too
   */
  public static List<IpAddress> of(Annotations service, PortConfig port) {
    return of(service).apply(port);
  }

  /** Like {@link #of(Annotations, PortConfig)}, but reads the label only once for all ports. */
  public static Function<PortConfig, List<IpAddress>> of(Annotations service) {
    List<Part> parts = texts(service).flatMap(text -> part(text).stream()).toList();
    List<IpAddress> general = addresses(parts.stream().filter(part -> part.port().isEmpty()).toList());
    List<Part> specific = parts.stream().filter(part -> part.port().isPresent()).toList();
    if (specific.isEmpty()) {
      return _ -> general;
    }
    // The ports of a range share their result.
    Map<List<Part>, List<IpAddress>> known = new HashMap<>(Map.of(List.of(), general));
    return port -> known.computeIfAbsent(naming(port, specific), HostAddresses::addresses);
  }

  private static List<Part> naming(PortConfig port, List<Part> parts) {
    List<Part> naming = new ArrayList<>(1);
    for (Part part : parts) {
      if (part.names(port)) {
        naming.add(part);
      }
    }
    return naming;
  }

  private static List<IpAddress> addresses(List<Part> parts) {
    return parts.stream().map(Part::address).distinct().sorted().toList();
  }

  /** Whether any of these ports is bound to specific addresses. */
  public static boolean areSpecified(Annotations service, List<PortConfig> ports) {
    return service.containsLabels(LABEL) && !ports.stream().map(of(service)).allMatch(List::isEmpty);
  }

  /** Whether the ports of a spec are bound to the same addresses as with these earlier annotations. */
  public static boolean same(ServiceSpec spec, Annotations earlier) {
    if (hasSameLabel(spec.getAnnotations(), earlier)) {
      return true;
    }
    Function<PortConfig, List<IpAddress>> now = of(spec.getAnnotations());
    Function<PortConfig, List<IpAddress>> before = of(earlier);
    return spec.getEndpoint().getPortsList().stream().allMatch(port -> now.apply(port).equals(before.apply(port)));
  }

  public static boolean hasSameLabel(Annotations one, Annotations other) {
    return one.getLabelsOrDefault(LABEL, "").equals(other.getLabelsOrDefault(LABEL, ""));
  }

  static int partCount(Annotations service) {
    return (int) texts(service).count();
  }

  /** Nodes before 0.8 ignore such a part, and would open its ports on all addresses. */
  static boolean hasRanges(Annotations service) {
    return texts(service).anyMatch(text -> text.contains("-"));
  }

  /** Returns the part of the label that binds these ports to an address. */
  public static String part(String address, PublishedRange range) {
    return (address.contains(":") ? "[" + address + "]" : address) + ":" + numbers(range)
        + (range.ports().protocol() == Protocol.TCP ? "" : "/" + range.ports().protocolName());
  }

  /**
   * Returns the label for a service whose ports change, or empty if no part is left. A port that keeps its published or its
   * target number keeps its address.
   */
  public static Optional<String> following(ServiceSpec before, List<PortConfig> ports) {
    Set<PortConfig> old = Set.copyOf(before.getEndpoint().getPortsList());
    List<String> parts = texts(before.getAnnotations()).flatMap(text -> validate(text, ports).isEmpty() ? Stream.of(text)
        : part(text).stream().flatMap(part -> successors(part, old, ports))).distinct().toList();
    return parts.isEmpty() || ports.isEmpty() ? Optional.empty() : Optional.of(String.join(",", parts));
  }

  private static Stream<String> successors(Part part, Set<PortConfig> old, List<PortConfig> ports) {
    List<PortConfig> next = ports.stream().filter(port -> part.names(port)
        || (!old.contains(port) && part.port().filter(selector -> selector.sharesANumberWith(port)).isPresent())).toList();
    return PublishedRange.of(next, Annotations.getDefaultInstance()).stream()
        .map(range -> part(part.address().toString(), range));
  }

  /** Returns why the label of a service is invalid, as a message for users. */
  public static Optional<String> validate(ServiceSpec spec) {
    return texts(spec.getAnnotations()).flatMap(text -> validate(text, spec.getEndpoint().getPortsList()).stream()).findFirst()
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
    int size = part.get().port().map(PortSelector::size).orElse(0);
    if (published.stream().filter(part.get()::names).limit(size).count() == size) {
      return Optional.empty();
    }
    String ports = PublishedRange.of(published, Annotations.getDefaultInstance()).stream()
        .map(range -> numbers(range) + "/" + range.ports().protocolName()).collect(Collectors.joining(", "));
    return Optional.of("the service does not publish the port of \"" + text + "\""
        + (ports.isEmpty() ? ", nor any other" : ": write one of " + ports + " after the address"));
  }

  private static String numbers(PublishedRange range) {
    return (range.ports().first() == 0 ? "" : range.ports().numbers()) + ":" + range.targets().numbers();
  }

  private static Stream<String> texts(Annotations service) {
    return service.containsLabels(LABEL) ? Stream.of(service.getLabelsOrThrow(LABEL).split(",", -1)).map(String::strip)
        : Stream.empty();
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
    String protocol = port.group(7) == null ? "tcp" : port.group(7).toLowerCase(Locale.ROOT);
    int published = port.group(3).isEmpty() ? 0 : Integer.parseInt(port.group(3));
    int target = Integer.parseInt(port.group(5));
    int size = size(target, port.group(6));
    boolean sizesMatch = published == 0 ? port.group(4) == null : size(published, port.group(4)) == size;
    if (size < 1 || !sizesMatch) {
      return Optional.empty();
    }
    return Stream.of(Protocol.TCP, Protocol.UDP, Protocol.SCTP)
        .filter(known -> known.name().toLowerCase(Locale.ROOT).equals(protocol)).findFirst()
        .flatMap(known -> IpAddress.parse(port.group(1) == null ? port.group(2) : port.group(1)).map(address ->
            new Part(address, Optional.of(new PortSelector(known, published, target, size)))));
  }

  /** @param last null for a single port */
  private static int size(int first, String last) {
    return last == null ? 1 : Integer.parseInt(last) - first + 1;
  }
}
