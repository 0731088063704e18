package io.swarmd.network.names.rule;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.names.rule.QueryContext.VisibleNetwork;
import io.swarmd.network.state.ClusterNetworks;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A directory as text, with all names resolved in advance for the standby DNS server. Tabs separate entries, and spaces their
 * fields. Addresses are hexadecimal.
 */
public record NameTables(Directory directory) {

  private static final HexFormat HEX = HexFormat.of();

  /** Returns the ids of the networks whose tables may differ from those of an earlier directory. */
  public List<String> changedSince(Directory earlier) {
    ClusterNetworks before = earlier.state();
    ClusterNetworks now = directory.state();
    boolean sameNodes = readyNodes(before).equals(readyNodes(now));
    return Stream.concat(before.networks().keySet().stream(), now.networks().keySet().stream()).distinct()
        .filter(id -> !isIngress(id) && !(sameNodes && before.members(id).equals(now.members(id)))).toList();
  }

  private static Set<String> readyNodes(ClusterNetworks state) {
    return state.nodes().keySet().stream().filter(state::isReady).collect(Collectors.toSet());
  }

  private boolean isIngress(String networkId) {
    return directory.state().members(networkId).network().filter(known -> NetworkTraits.ingress(known.getNetwork())).isPresent();
  }

  /** Returns the entries {@code name NAME ADDRESS...} and {@code address ADDRESS NAME} of a network; none if it is unknown. */
  public String network(String networkId) {
    NetworkNames names = directory.in(networkId);
    StringJoiner table = new StringJoiner("\t");
    names.candidates().filter(NameTables::isPrintable).forEach(name -> names.find(name, directory.state()::isReady)
        .ifPresent(target -> table.add("name " + name + " " + hex(target.addresses(), " "))));
    names.allAddresses().forEach(address -> names.nameOf(address).filter(NameTables::isPrintable)
        .ifPresent(name -> table.add("address " + hex(address) + " " + name)));
    return table.toString();
  }

  /** Returns whether the managers have sent all networks of a task. */
  public boolean covers(QueryContext context) {
    return context.networks().stream().allMatch(directory::knows);
  }

  /** Returns the flags of a task, and for each of its networks {@code ID NAME ADDRESS,... OWN_NAME...}. */
  public String view(QueryContext context) {
    StringJoiner view = new StringJoiner("\t").add(context.internalOnly() + "\t" + context.keepsSingleNames());
    context.networks().forEach(network -> view.add(membership(context.requester().orElseThrow(), network)));
    return view.toString();
  }

  private String membership(QueryContext.Requester task, VisibleNetwork network) {
    List<IpAddress> addresses = task.addresses().getOrDefault(network.id(), List.of());
    Stream<String> ownNames = addresses.isEmpty() ? Stream.empty() : directory.in(network.id()).ownNames(task);
    return Stream.concat(Stream.of(network.id(), network.name(), hex(addresses, ",")), ownNames.filter(NameTables::isPrintable))
        .collect(Collectors.joining(" "));
  }

  /** An alias may be any text. Others could contain separators, and no query matches them. */
  private static boolean isPrintable(String name) {
    return !name.isEmpty() && name.chars().allMatch(character -> character > ' ' && character <= '~');
  }

  private static String hex(List<IpAddress> addresses, String separator) {
    return addresses.stream().map(NameTables::hex).collect(Collectors.joining(separator));
  }

  private static String hex(IpAddress address) {
    return address.isIpv4() ? HEX.toHexDigits((int) address.ipv4Bits())
        : HEX.toHexDigits(address.high()) + HEX.toHexDigits(address.low());
  }
}
