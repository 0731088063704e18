package io.swarmd.allocator.book;

import io.swarmd.allocator.pool.AddressPool;
import io.swarmd.api.Network;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.FixedAddresses;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A network with its resources.
 *
 * @param network as stored
 * @param pools its addresses; empty for networks that each node creates itself
 * @param vxlanIds one for each IPv4 subnet
 */
public record AllocatedNetwork(Network network, List<AddressPool> pools, List<Integer> vxlanIds) {

  /** Whether each node creates this network itself, so that the cluster allocates no addresses. */
  public boolean nodeLocal() {
    return pools.isEmpty();
  }

  /** The same allocation with the latest version of the network. */
  public AllocatedNetwork as(Network stored) {
    return new AllocatedNetwork(stored, pools, vxlanIds);
  }

  /** Whether the stored network has this allocation. */
  public boolean sameState(Network stored) {
    return stored.getIpam().equals(network.getIpam()) && stored.getDriverState().equals(network.getDriverState());
  }

  /** The address families of the network. Each member gets one address of each. */
  public List<AddressFamily> families() {
    return pools.stream().map(AddressPool::family).distinct().sorted().toList();
  }

  public boolean take(IpAddress address) {
    return pools.stream().anyMatch(pool -> pool.take(address));
  }

  public Optional<IpAddress> takeNext(AddressFamily family) {
    return takeNext(family, _ -> true);
  }

  Optional<IpAddress> takeNext(AddressFamily family, Predicate<IpAddress> allowed) {
    List<IpAddress> reserved = FixedAddresses.reservedIn(network);
    return pools.stream().filter(pool -> pool.family() == family)
        .map(pool -> pool.takeNext(allowed.and(address -> !reserved.contains(address)))).flatMap(Optional::stream).findFirst();
  }

  /** Chooses the next address after this one. */
  public void continueAfter(IpAddress address) {
    pools.forEach(pool -> pool.continueAfter(address));
  }

  public void release(IpAddress address) {
    pools.forEach(pool -> pool.release(address));
  }

  /** How many addresses of a family can still be chosen. */
  public long free(AddressFamily family) {
    return pools.stream().filter(pool -> pool.family() == family).mapToLong(AddressPool::free).sum();
  }

  public long taken(AddressFamily family) {
    return pools.stream().filter(pool -> pool.family() == family).mapToLong(AddressPool::taken).sum();
  }

  /** The address in its stored form, with the prefix length of its subnet. */
  public String withPrefix(IpAddress address) {
    Subnet subnet = pools.stream().map(AddressPool::subnet).filter(one -> one.contains(address)).findFirst()
        .orElseThrow();
    return subnet.withPrefix(address);
  }
}
