package io.swarmd.dispatcher.network;

import io.swarmd.api.Endpoint.VirtualIP;
import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.IngressPort;
import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkService;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.rollout.ServingVersion;
import io.swarmd.model.service.Stack;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The names and virtual IPs of services in their networks, and their published ports. */
final class PublishedServices {

  private record Offer(List<NetworkService> items, List<IngressPort> ports) {
    static final Offer NONE = new Offer(List.of(), List.of());
  }

  private final Topics topics;
  private final PublishedPorts published;
  private final Map<String, Offer> services = new HashMap<>();

  PublishedServices(Topics topics, PublishedPorts published) {
    this.topics = topics;
    this.published = published;
  }

  Set<String> serviceIds() {
    return Set.copyOf(services.keySet());
  }

  void put(Service stored) {
    Service service = ServingVersion.of(stored);
    set(service.getId(), new Offer(ServiceItems.of(service, id -> topics.network(id).isPresent()),
        AttachedTask.ingress(service.getEndpoint().getPortsList(), service.getSpec().getAnnotations())));
  }

  void remove(String serviceId) {
    set(serviceId, Offer.NONE);
    services.remove(serviceId);
  }

  private void set(String serviceId, Offer now) {
    Offer before = services.put(serviceId, now);
    if (now.equals(before)) {
      return;
    }
    if (before != null) {
      before.items.stream().map(NetworkService::getNetworkId)
          .filter(id -> now.items.stream().noneMatch(item -> item.getNetworkId().equals(id)))
          .forEach(id -> publish(id, Removals.service(id, serviceId)));
      before.ports.forEach(port -> published.withdraw(serviceId, port));
    }
    now.items.forEach(item -> publish(item.getNetworkId(), NetworkChange.newBuilder().setService(item).build()));
    now.ports.forEach(port -> published.publish(serviceId, port));
  }

  private void publish(String networkId, NetworkChange change) {
    topics.network(networkId).ifPresent(topic -> topics.publish(topic, change, false));
  }

  /** The items of a service, one for each of its networks. Networks that were not allocated yet are skipped. Pure. */
  static final class ServiceItems {

    private ServiceItems() {}

    /** @param isOverlay whether the network with this id spans nodes */
    static List<NetworkService> of(Service service, Predicate<String> isOverlay) {
      if (!service.hasEndpoint()) {
        return List.of();
      }
      Map<String, NetworkService.Builder> items = new LinkedHashMap<>();
      if (service.getEndpoint().getSpec().getMode() == ResolutionMode.DNSRR) {
        NetworkTraits.requestedBy(service.getSpec()).forEach(config -> item(items, service, config.getTarget()));
      } else {
        for (VirtualIP virtual : service.getEndpoint().getVirtualIpsList()) {
          if (!virtual.getAddr().isEmpty()) {
            item(items, service, virtual.getNetworkId()).addVirtualAddresses(withoutPrefix(virtual.getAddr()));
          }
        }
      }
      NetworkTraits.requestedBy(service.getSpec()).stream().filter(config -> items.containsKey(config.getTarget()))
          .forEach(config -> items.get(config.getTarget()).addAllAliases(config.getAliasesList()));
      if (ServingVersion.overlaps(service)) {
        // In a network that only the other version has, the name would resolve to an address without tasks.
        List<String> own = networkIds(service.getSpec());
        networkIds(service.getPreviousSpec()).stream().filter(id -> !own.contains(id)).forEach(items::remove);
      }
      return items.values().stream().filter(item -> isOverlay.test(item.getNetworkId()))
          .map(NetworkService.Builder::build).toList();
    }

    private static List<String> networkIds(ServiceSpec spec) {
      return NetworkTraits.requestedBy(spec).stream().map(NetworkAttachmentConfig::getTarget).toList();
    }

    private static NetworkService.Builder item(
        Map<String, NetworkService.Builder> items, Service service, String networkId) {
      return items.computeIfAbsent(networkId, id -> NetworkService.newBuilder().setServiceId(service.getId())
          .setNetworkId(id).setName(service.getSpec().getAnnotations().getName())
          .setStack(Stack.of(service.getSpec().getAnnotations())));
    }

    private static String withoutPrefix(String address) {
      int slash = address.indexOf('/');
      return slash < 0 ? address : address.substring(0, slash);
    }
  }
}
