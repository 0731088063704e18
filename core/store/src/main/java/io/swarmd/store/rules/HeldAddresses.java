package io.swarmd.store.rules;

import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.SubnetUse;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The addresses that tasks, nodes and services hold in the swarm's networks. Creating it reads all of them. Pure. */
public final class HeldAddresses {

  private final Map<String, Set<IpAddress>> held = new HashMap<>();

  /** @param counts selects among the tasks that have not ended */
  public HeldAddresses(StoreView view, Predicate<Task> counts) {
    view.all(Table.TASK).stream().filter(task -> !TaskStates.terminal(task) && counts.test(task))
        .forEach(task -> add(task.getNetworksList()));
    view.all(Table.NODE).forEach(node -> add(node.getAttachmentsList()));
    view.all(Table.SERVICE).forEach(service ->
        service.getEndpoint().getVirtualIpsList().forEach(vip -> add(vip.getNetworkId(), vip.getAddr())));
  }

  private void add(List<NetworkAttachment> attachments) {
    attachments.forEach(attachment ->
        attachment.getAddressesList().forEach(address -> add(attachment.getNetwork().getId(), address)));
  }

  private void add(String networkId, String address) {
    Subnet.parseAddress(address).ifPresent(held.computeIfAbsent(networkId, _ -> new HashSet<>())::add);
  }

  /** Empty for a network that has no addresses yet, or none from the cluster. */
  public List<SubnetUse> in(Network network) {
    Set<IpAddress> taken = new HashSet<>(held.getOrDefault(network.getId(), Set.of()));
    List<IPAMConfig> configs = network.getIpam().getConfigsList();
    configs.stream().flatMap(config -> Stream.concat(Stream.of(config.getGateway()), config.getReservedMap().values().stream()))
        .flatMap(address -> IpAddress.parse(address).stream()).forEach(taken::add);
    return configs.stream().flatMap(config -> Subnet.parse(config.getSubnet()).stream().map(subnet ->
        SubnetUse.of(subnet, Subnet.parse(config.getRange()).orElse(subnet), taken))).toList();
  }
}
