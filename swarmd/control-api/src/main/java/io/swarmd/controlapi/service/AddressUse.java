package io.swarmd.controlapi.service;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Endpoint;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.FixedAddresses;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** Rejects fixed addresses that a task would wait for forever (docs/reference/orchestration/groups.md). Pure. */
final class AddressUse {

  private AddressUse() {}

  static void check(StoreView view, ServiceSpec spec, String serviceId) {
    for (IpAddress address : FixedAddresses.of(spec.getAnnotations())) {
      Network network = NetworkTraits.requestedBy(spec).stream()
          .flatMap(attachment -> view.get(Table.NETWORK, attachment.getTarget()).stream())
          .filter(found -> NetworkTraits.overlay(found) && FixedAddresses.pool(found, address).isPresent()).findFirst()
          .orElseThrow(() -> rejection(address, "is in no subnet of the service's overlay networks"));
      String name = network.getSpec().getAnnotations().getName();
      if (FixedAddresses.in(network, spec.getAnnotations()).stream().filter(other -> other.family() == address.family())
          .count() > 1) {
        throw rejection(address, "is not the only one in network " + name + ": keep one");
      }
      if (isReserved(FixedAddresses.pool(network, address).orElseThrow(), address)
          || used(view, network.getId(), serviceId).anyMatch(address::equals)) {
        throw rejection(address, "is taken in network " + name + ": choose another");
      }
    }
  }

  private static StatusRuntimeException rejection(IpAddress address, String why) {
    return Refusal.invalidArgument("fixed address " + address + " " + why);
  }

  /** The allocator takes the first address for a missing gateway, and the next IPv6 address for Docker Engines. */
  private static boolean isReserved(IPAMConfig pool, IpAddress address) {
    Subnet subnet = Subnet.parse(pool.getSubnet()).orElseThrow();
    IpAddress first = Subnet.parse(pool.getRange()).map(Subnet::base).filter(base -> !base.equals(subnet.base()))
        .orElse(subnet.base().plus(1));
    IpAddress gateway = IpAddress.parse(pool.getGateway()).orElse(first);
    IpAddress special = address.isIpv4() ? subnet.last() : first.plus(gateway.equals(first) ? 1 : 0);
    return List.of(subnet.base(), gateway, special).contains(address)
        || pool.getReservedMap().values().stream().flatMap(text -> IpAddress.parse(text).stream()).anyMatch(address::equals);
  }

  /** Omits the addresses of tasks that are about to stop. */
  private static Stream<IpAddress> used(StoreView view, String networkId, String serviceId) {
    Collection<Service> services = view.find(Index.SERVICE_BY_NETWORK, networkId);
    Stream<NetworkAttachment> ofTasks = view.find(Index.TASK_BY_NETWORK, networkId).stream()
        .filter(task -> !task.getServiceId().equals(serviceId) && TaskStates.wanted(task) && !TaskStates.terminal(task)
            && !FixedAddresses.areSet(task.getServiceAnnotations())).flatMap(task -> task.getNetworksList().stream());
    Stream<String> attached =
        Stream.concat(ofTasks, view.all(Table.NODE).stream().flatMap(node -> node.getAttachmentsList().stream()))
            .flatMap(attachment -> attachment.getAddressesList().stream());
    Stream<String> virtual = services.stream().flatMap(service -> service.getEndpoint().getVirtualIpsList().stream())
        .map(Endpoint.VirtualIP::getAddr);
    return Stream.concat(Stream.concat(attached, virtual).flatMap(text -> Subnet.parseAddress(text).stream()),
        services.stream().filter(other -> !other.getId().equals(serviceId))
            .flatMap(other -> FixedAddresses.of(other.getSpec().getAnnotations()).stream()));
  }
}
