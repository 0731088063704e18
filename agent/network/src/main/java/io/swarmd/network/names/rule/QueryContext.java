package io.swarmd.network.names.rule;

import io.swarmd.api.ContainerSpec.DNSConfig;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.service.Stack;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The context of a task's DNS queries.
 *
 * @param networks the networks whose names the task can resolve, in search order
 * @param internalOnly whether all its networks are internal, so that its queries are not forwarded. Name servers in its own spec
 *     are still queried from its namespace
 * @param keepsSingleNames whether its resolver adds search domains to names without a dot, which are then not forwarded as
 *     they are
 * @param servers its own name servers for unknown names; empty for those of the node
 * @param requester the task. Without its spec, this node knows only its id and its stack
 */
public record QueryContext(List<VisibleNetwork> networks, boolean internalOnly, boolean keepsSingleNames, List<String> servers,
    Optional<Requester> requester) {

  /**
   * A task that may look up its own service.
   *
   * @param stack empty if it has none
   * @param addresses by network id
   */
  public record Requester(String taskId, String serviceId, String stack, Map<String, List<IpAddress>> addresses) {

    private static Requester of(Task task) {
      return new Requester(task.getId(), task.getServiceId(), Stack.of(task.getServiceAnnotations()),
          task.getNetworksList().stream().collect(Collectors.toMap(attachment -> attachment.getNetwork().getId(),
              attachment -> attachment.getAddressesList().stream().flatMap(text -> Subnet.parseAddress(text).stream()).toList(),
              (first, _) -> first)));
    }
  }

  /** A network, with the name that may follow the names of its members. */
  public record VisibleNetwork(String id, String name) {

    private static VisibleNetwork of(Network network) {
      return new VisibleNetwork(network.getId(), network.getSpec().getAnnotations().getName());
    }
  }

  private static final String DOTS = "ndots:";

  /** Docker's order: networks with outside access first, then by name. */
  private static final Comparator<Network> ORDER = Comparator
      .comparing((Network network) -> network.getSpec().getInternal())
      .thenComparing(network -> network.getSpec().getAnnotations().getName());

  /** Returns the context of an assigned task. */
  public static QueryContext of(Task task) {
    DNSConfig dns = task.getSpec().getContainer().getDnsConfig();
    QueryContext context = in(task.getNetworksList().stream().map(NetworkAttachment::getNetwork).toList());
    return new QueryContext(context.networks(), context.internalOnly() && dns.getNameserversCount() == 0,
        dns.getOptionsList().stream().anyMatch(QueryContext::setsNdots), dns.getNameserversList(),
        Optional.of(Requester.of(task)));
  }

  /** Returns the context without the networks in which the task has one of these addresses. */
  public QueryContext withoutNetworksOf(Predicate<IpAddress> lost) {
    Map<String, List<IpAddress>> addresses = requester.map(Requester::addresses).orElse(Map.of());
    return new QueryContext(
        networks.stream().filter(network -> addresses.getOrDefault(network.id(), List.of()).stream().noneMatch(lost)).toList(),
        internalOnly, keepsSingleNames, servers, requester);
  }

  QueryContext askedBy(Requester task) {
    return new QueryContext(networks, internalOnly, keepsSingleNames, servers, Optional.of(task));
  }

  /** Returns the context of a client of which only the networks are known. */
  static QueryContext in(List<Network> networks) {
    return new QueryContext(
        networks.stream().filter(QueryContext::hasNames).sorted(ORDER).map(VisibleNetwork::of).toList(),
        !networks.isEmpty() && networks.stream().allMatch(network -> network.getSpec().getInternal()), false, List.of(),
        Optional.empty());
  }

  /**
   * Returns whether the network has names. The ingress network only carries published ports, and networks local to the node have
   * no names of the cluster.
   */
  private static boolean hasNames(Network network) {
    return NetworkTraits.overlay(network) && !NetworkTraits.ingress(network);
  }

  private static boolean setsNdots(String option) {
    return option.startsWith(DOTS) && !option.substring(DOTS.length()).matches("0*");
  }
}
