package io.swarmd.model.access;

import io.swarmd.api.Annotations;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Driver;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PortRange;
import io.swarmd.api.v1.TeamAllowances;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks a team member's networks, aliases and published ports (docs/reference/teams/fields.md, 3.2 and 3.4). */
final class MemberNetworks {

  private static final Set<String> OPTIONS = Set.of("encrypted", NetworkTraits.ENCRYPTION, "com.docker.network.driver.mtu");
  private static final List<Subnet> PRIVATE = Stream.of("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7")
      .map(text -> Subnet.parse(text).orElseThrow()).toList();
  /** Asks managers to choose a subnet of that size. */
  private static final String SIZE_ONLY = "0.0.0.0/";
  private static final int MIN_IPV4_PREFIX = 16;
  private static final int MIN_IPV6_PREFIX = 64;
  /** No dots, which would allow {@code tasks.pay_web} or a public domain name. */
  private static final Pattern ONE_WORD = Pattern.compile("[\\w*-]+");

  private MemberNetworks() {}

  static Optional<String> port(Member member, PortConfig port) {
    int number = port.getPublishedPort();
    List<PortRange> ranges = member.team().getPortsList();
    if (number != 0 && ranges.stream().anyMatch(range -> range.getFirst() <= number && number <= range.getLast())) {
      return Optional.empty();
    }
    String own = ranges.stream()
        .map(range -> range.getFirst() + (range.getFirst() == range.getLast() ? "" : "-" + range.getLast()))
        .collect(Collectors.joining(", "));
    return Optional.of("publish port " + (number == 0 ? port.getTargetPort() + " without an explicit port number" : number)
        + (own.isEmpty() ? ": it has no ports" : ": its ports are " + own));
  }

  static Optional<String> attachment(Member member, NetworkAttachmentConfig attachment) {
    Optional<Network> found = member.objects().network(attachment.getTarget());
    if (found.filter(network -> mayUse(member, network)).isEmpty()) {
      String known = found.filter(network -> member.owns(network.getSpec().getAnnotations())
          || network.getSpec().getAnnotations().containsLabels("com.docker.swarm.predefined"))
          .map(MemberNetworks::name).orElse(attachment.getTarget());
      return Optional.of("use the network " + known + ": it is neither an overlay network of its own nor allowed");
    }
    if (!isShared(member, found.get())) {
      return Optional.empty();
    }
    String service = member.service().getAnnotations().getName();
    String where = " in the shared network " + name(found.get()) + ": " + member.namePrefixHint();
    return !member.ownsName(service) ? Optional.of("have the name " + service + where)
        : Member.first(attachment.getAliasesList(), alias -> isOwnWord(member, alias) || isShortName(member, alias)
            ? Optional.empty() : Optional.of("have the alias " + alias + where));
  }

  static boolean mayUseAll(Member member, ServiceSpec spec) {
    return NetworkTraits.requestedBy(spec).stream().allMatch(
        attachment -> member.objects().network(attachment.getTarget()).filter(network -> mayUse(member, network)).isPresent());
  }

  /** In a shared network, a member could take the address at which others expect a service. */
  static Optional<String> fixedAddresses(Member member) {
    return Member.first(NetworkTraits.requestedBy(member.service()), attachment -> member.objects()
        .network(attachment.getTarget()).filter(network -> mayUse(member, network) && isShared(member, network))
        .filter(network -> !FixedAddresses.in(network, member.service().getAnnotations()).isEmpty())
        .map(network -> "have a fixed address in the shared network " + name(network)));
  }

  private static String name(Network network) {
    return network.getSpec().getAnnotations().getName();
  }

  private static boolean mayUse(Member member, Network network) {
    return isOwn(member, network) || Member.containsName(member.allow().getNetworksList(), name(network));
  }

  /** Other network types reach the host or its neighbours, and may predate the policy. */
  private static boolean isOwn(Member member, Network network) {
    return member.owns(network.getSpec().getAnnotations()) && NetworkTraits.overlay(network) && !NetworkTraits.ingress(network)
        && network.getSpec().getNetwork().isEmpty();
  }

  private static boolean isShared(Member member, Network network) {
    return member.isAllowedToAny(TeamAllowances::getNetworksList, name(network));
  }

  private static boolean isOwnWord(Member member, String name) {
    return ONE_WORD.matcher(name).matches() && member.ownsName(name);
  }

  /** {@code docker stack deploy} gives {@code shop_web} the alias {@code web} in all its networks. */
  private static boolean isShortName(Member member, String name) {
    Annotations service = member.service().getAnnotations();
    return service.getName().equalsIgnoreCase(Stack.of(service) + "_" + name) && ONE_WORD.matcher(name).matches()
        && !member.mayBelongToOtherTeam(name)
        && member.objects().serviceNamed(name).filter(other -> !member.owns(other.getSpec().getAnnotations())).isEmpty();
  }

  /** Docker Engines resolve container host names like aliases. */
  static Optional<String> hostname(Member member, ContainerSpec spec) {
    if (spec.getHostname().isEmpty()) {
      return Optional.empty();
    }
    String name = member.expanded(spec.getHostname());
    boolean isOfTask = name.equals(member.service().getAnnotations().getName() + "." + Member.UNKNOWN);
    if (isOfTask || name.equals(String.valueOf(Member.UNKNOWN)) || isOwnWord(member, name) || isShortName(member, name)) {
      return Optional.empty();
    }
    return Stream.concat(member.service().getTask().getNetworksList().stream(), member.service().getNetworksList().stream())
        .flatMap(attachment -> member.objects().network(attachment.getTarget()).stream())
        .filter(network -> isShared(member, network) && mayUse(member, network))
        .findFirst().map(network -> "have the hostname " + spec.getHostname() + " in the shared network " + name(network) + ": "
            + member.namePrefixHint());
  }

  static Optional<String> options(Member member, Driver driver) {
    return Member.first(driver.getOptionsMap().keySet(), option ->
        OPTIONS.contains(option) ? Optional.empty() : Optional.of("set the network option " + option));
  }

  static Optional<String> subnet(Member member, IPAMConfig config) {
    String text = config.getSubnet();
    return text.isEmpty() ? Optional.empty()
        : Subnet.parse(text).map(subnet -> subnetProblem(member, subnet, text.startsWith(SIZE_ONLY)))
            .orElse(Optional.of("it is not a subnet")).map(fault -> "use the subnet " + text + ": " + fault);
  }

  private static Optional<String> subnetProblem(Member member, Subnet subnet, boolean isSizeOnly) {
    int minPrefix = subnet.isIpv4() ? MIN_IPV4_PREFIX : MIN_IPV6_PREFIX;
    if (subnet.prefixLength() < minPrefix) {
      return Optional.of("it is larger than /" + minPrefix);
    }
    if (isSizeOnly) {
      return Optional.empty();
    }
    if (PRIVATE.stream().noneMatch(range -> range.contains(subnet.base()))) {
      return Optional.of("its addresses are not private ones");
    }
    if (member.objects().nodes().stream().flatMap(node -> IpAddress.parse(node.getStatus().getAddr()).stream())
        .anyMatch(subnet::contains)) {
      return Optional.of("a node has an address in it");
    }
    return member.objects().networks().stream().filter(network -> !member.owns(network.getSpec().getAnnotations()))
        .flatMap(network -> (network.hasIpam() ? network.getIpam() : network.getSpec().getIpam()).getConfigsList().stream())
        .flatMap(other -> Subnet.parse(other.getSubnet()).stream()).anyMatch(subnet::overlaps)
        ? Optional.of("it overlaps that of another network") : Optional.empty();
  }
}
