package io.swarmd.allocator.rule;

import io.swarmd.allocator.book.AllocatedNetwork;
import io.swarmd.allocator.book.Book;
import io.swarmd.allocator.book.Claim;
import io.swarmd.allocator.book.StoredClaims;
import io.swarmd.allocator.book.Subject;
import io.swarmd.api.Endpoint;
import io.swarmd.api.Endpoint.VirtualIP;
import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.port.PortIdentity;
import io.swarmd.model.port.PortNumber;
import io.swarmd.model.rollout.ServingVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Allocates virtual IPs and published ports to services (scheduling sheet, 3.7 and 3.8). A service keeps what it still needs. The
 * rest is released after the change was stored. A service that cannot get everything it needs keeps its earlier allocation.
 */
public final class ServiceRule {

  private ServiceRule() {}

  public static Verdict<Service> decide(Service service, Book book, Optional<AllocatedNetwork> ingress) {
    Subject subject = new Subject(Subject.Kind.SERVICE, service.getId());
    Set<Claim> before = book.heldBy(subject);
    try {
      Service allocated = allocated(service, subject, book, ingress);
      return allocated.equals(service) ? new Verdict.Settled<>() : Verdict.write(allocated);
    } catch (UnavailableException refusal) {
      book.settle(subject, before);
      return Verdict.waits(refusal.shortOf(), refusal.getMessage());
    }
  }

  /** While a deploy runs two versions, each has its own ports, and they share the virtual IPs of all their networks. */
  private static Service allocated(Service service, Subject subject, Book book, Optional<AllocatedNetwork> ingress) {
    List<ServiceSpec> specs = ServingVersion.specs(service);
    // Checked before ports are chosen, so that a service that waits for a network uses no port numbers.
    specs.forEach(spec -> wantedNetworks(spec, ingress).forEach(id -> requireNetwork(id, book)));
    Endpoint.Builder endpoint = withPorts(service, service.getSpec(), subject, book);
    Optional<Endpoint.Builder> previous = Optional.of(specs.getLast())
        .filter(spec -> !spec.getEndpoint().equals(endpoint.getSpec())).map(spec -> withPorts(service, spec, subject, book));
    List<VirtualIP> virtualIps = virtualIps(service, subject, book, ingress);
    Stream.concat(Stream.of(endpoint), previous.stream()).filter(each -> each.getSpec().getMode() == ResolutionMode.VIP)
        .forEach(each -> each.addAllVirtualIps(virtualIps));
    Service.Builder changed = service.toBuilder().clearEndpoint().clearPreviousEndpoint();
    if (endpoint.hasSpec() || endpoint.getVirtualIpsCount() > 0) {
      changed.setEndpoint(endpoint);
    }
    previous.ifPresent(changed::setPreviousEndpoint);
    return changed.build();
  }

  private static Endpoint.Builder withPorts(Service service, ServiceSpec spec, Subject subject, Book book) {
    Endpoint.Builder endpoint = Endpoint.newBuilder();
    if (spec.hasEndpoint()) {
      endpoint.setSpec(spec.getEndpoint());
    }
    return endpoint.addAllPorts(
        new PortChoice(subject, book).choose(spec.getEndpoint().getPortsList(), ServingVersion.endpoint(service, spec)));
  }

  /** The ingress network first, then those of the spec in their order. */
  private static Set<String> wantedNetworks(ServiceSpec spec, Optional<AllocatedNetwork> ingress) {
    Set<String> wanted = new LinkedHashSet<>();
    if (NetworkTraits.needsIngress(spec.getEndpoint())) {
      wanted.add(ingress.map(network -> network.network().getId())
          .orElseThrow(() -> new UnavailableException(Lack.INGRESS, "ingress network is missing")));
    }
    for (NetworkAttachmentConfig config : NetworkTraits.requestedBy(spec)) {
      wanted.add(config.getTarget());
    }
    return wanted;
  }

  private static AllocatedNetwork requireNetwork(String id, Book book) {
    return book.network(id)
        .orElseThrow(() -> new UnavailableException(Lack.network(id), "network " + id + " is not allocated"));
  }

  /**
   * A network in which a service has a virtual IP. In networks that each node creates itself, an entry without an address is
   * stored.
   */
  private record NetworkAddress(String networkId, Optional<AddressFamily> family) {

    static NetworkAddress of(VirtualIP stored) {
      return new NetworkAddress(stored.getNetworkId(), Subnet.parseAddress(stored.getAddr()).map(IpAddress::family));
    }

    static Stream<NetworkAddress> in(AllocatedNetwork network) {
      String id = network.network().getId();
      return network.nodeLocal() ? Stream.of(new NetworkAddress(id, Optional.empty()))
          : network.families().stream().map(family -> new NetworkAddress(id, Optional.of(family)));
    }
  }

  /**
   * The virtual IPs: existing ones first, in their order. In each network, IPv4 comes first, because Docker Engines use the first
   * one.
   */
  private static List<VirtualIP> virtualIps(Service service, Subject subject, Book book,
      Optional<AllocatedNetwork> ingress) {
    Set<NetworkAddress> missing = new LinkedHashSet<>();
    ServingVersion.specs(service).stream().filter(spec -> spec.getEndpoint().getMode() == ResolutionMode.VIP)
        .flatMap(spec -> wantedNetworks(spec, ingress).stream())
        .forEach(id -> NetworkAddress.in(requireNetwork(id, book)).forEach(missing::add));
    List<VirtualIP> result = new ArrayList<>();
    for (VirtualIP stored : ServingVersion.virtualIps(service)) {
      NetworkAddress place = NetworkAddress.of(stored);
      if (missing.contains(place) && still(stored, place, subject, book)) {
        missing.remove(place);
        result.add(stored);
      }
    }
    missing.forEach(place -> result.add(VirtualIP.newBuilder().setNetworkId(place.networkId())
        .setAddr(place.family().map(family -> address(place.networkId(), family, subject, book)).orElse("")).build()));
    return result;
  }

  private static boolean still(VirtualIP stored, NetworkAddress place, Subject subject, Book book) {
    return place.family().isEmpty() || StoredClaims.address(stored.getNetworkId(), stored.getAddr())
        .filter(claim -> book.take(subject, claim)).isPresent();
  }

  private static String address(String networkId, AddressFamily family, Subject subject, Book book) {
    AllocatedNetwork network = requireNetwork(networkId, book);
    return book.takeAddress(subject, network, family).map(network::withPrefix).orElseThrow(() ->
        new UnavailableException(Lack.address(networkId), "could not find an available IP while allocating VIP"));
  }

  /**
   * The ports of a service's endpoint, in the order of its spec (scheduling sheet, 3.8). Ports published on the nodes of the
   * tasks are copied unchanged. An automatic port keeps its number while its name, protocol and target port stay the same, even
   * if other ports are added or removed.
   */
  private static final class PortChoice {

    private final Subject subject;
    private final Book book;
    private final Set<PortNumber> used = new HashSet<>();

    private PortChoice(Subject subject, Book book) {
      this.subject = subject;
      this.book = book;
    }

    /** @throws UnavailableException if a port is not available */
    List<PortConfig> choose(List<PortConfig> wanted, Endpoint stored) {
      // Ports with fixed numbers come first, so that their numbers are not chosen for others.
      wanted.stream().filter(port -> !automatic(port) && port.getPublishMode() == PublishMode.INGRESS)
          .forEach(this::takeNamed);
      Map<PortIdentity, List<PortNumber>> before = allocatedNumbers(stored);
      List<PortConfig> result = new ArrayList<>();
      for (PortConfig port : wanted) {
        result.add(automatic(port)
            ? port.toBuilder().setPublishedPort(number(port, before.getOrDefault(PortIdentity.of(port), List.of()))).build()
            : port);
      }
      return result;
    }

    /** A port may be listed several times. Its automatic numbers come first, so that they stay when a fixed one is removed. */
    private static Map<PortIdentity, List<PortNumber>> allocatedNumbers(Endpoint stored) {
      Set<PortConfig> fixed = Set.copyOf(stored.getSpec().getPortsList());
      return stored.getPortsList().stream()
          .filter(port -> port.getPublishMode() == PublishMode.INGRESS && port.getPublishedPort() != 0)
          .sorted(Comparator.comparing(fixed::contains))
          .collect(Collectors.groupingBy(PortIdentity::of, Collectors.mapping(PortNumber::published, Collectors.toList())));
    }

    private static boolean automatic(PortConfig port) {
      return port.getPublishMode() == PublishMode.INGRESS && port.getPublishedPort() == 0;
    }

    private void takeNamed(PortConfig port) {
      PortNumber number = PortNumber.published(port);
      if (!used.add(number)) {
        throw new UnavailableException(Lack.NOTHING, "port " + describe(number) + " is published twice by the service");
      }
      if (!Book.portExists(number)) {
        throw new UnavailableException(Lack.NOTHING, "port " + describe(number) + " does not exist: ports are 1 to 65535");
      }
      Claim claim = new Claim.Port(number);
      if (book.portForbidden(number) && !book.holds(subject, claim)) {
        throw new UnavailableException(Lack.NOTHING, "port " + describe(number) + " is reserved for the hosts");
      }
      if (!book.take(subject, claim)) {
        throw new UnavailableException(Lack.port(number), "port " + describe(number) + " is already in use by another service");
      }
    }

    private int number(PortConfig port, List<PortNumber> before) {
      Optional<PortNumber> kept = before.stream()
          .filter(number -> !used.contains(number) && book.take(subject, new Claim.Port(number))).findFirst();
      PortNumber number = kept.or(() -> book.takePort(subject, port.getProtocol())).orElseThrow(() ->
          new UnavailableException(Lack.anyPort(port.getProtocol()),
              "no free port left to publish target port " + port.getTargetPort()));
      used.add(number);
      return number.number();
    }

    private static String describe(PortNumber port) {
      return port.number() + "/" + port.protocol().name().toLowerCase(java.util.Locale.ROOT);
    }
  }
}
