package io.swarmd.allocator.book;

import io.swarmd.api.Endpoint.VirtualIP;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the addresses and ports that former leaders allocated last, which are those of the newest objects, including ended tasks.
 * A new leader continues after them, so that it does not start with resources that were released a moment ago.
 */
public final class LastAllocated {

  private record Address(Instant at, String text) {}

  private final Map<String, Address> byNetwork = new HashMap<>();

  private LastAllocated() {}

  /** Sets the book's positions to the last allocated addresses and ports. */
  public static void continueAfter(StoreView state, Book book) {
    LastAllocated last = new LastAllocated();
    state.all(Table.SERVICE).forEach(last::observe);
    state.all(Table.TASK).forEach(last::observe);
    last.byNetwork.forEach(
        (networkId, address) -> StoredClaims.address(networkId, address.text).ifPresent(book::continueAfter));
    state.all(Table.SERVICE).stream().sorted(Comparator.comparing(service -> WireTime.instant(service.getMeta().getCreatedAt())))
        .flatMap(service -> StoredClaims.of(service).stream()).filter(Claim.Port.class::isInstance)
        .forEach(book::continueAfter);
  }

  private void observe(Service service) {
    Instant at = WireTime.instant(service.getMeta().getCreatedAt());
    for (VirtualIP vip : service.getEndpoint().getVirtualIpsList()) {
      observe(vip.getNetworkId(), new Address(at, vip.getAddr()));
    }
  }

  private void observe(Task task) {
    if (task.getSpec().getNetworksList().stream().anyMatch(asked -> asked.getAddressesCount() > 0)) {
      return;
    }
    Instant at = WireTime.instant(task.getMeta().getCreatedAt());
    for (NetworkAttachment attachment : task.getNetworksList()) {
      if (attachment.getAddressesCount() > 0) {
        observe(attachment.getNetwork().getId(), new Address(at, attachment.getAddresses(0)));
      }
    }
  }

  private void observe(String networkId, Address address) {
    byNetwork.merge(networkId, address, (known, other) -> other.at.isBefore(known.at) ? known : other);
  }
}
