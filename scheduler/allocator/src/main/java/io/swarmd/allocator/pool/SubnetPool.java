package io.swarmd.allocator.pool;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The IPv4 subnets of the cluster, which never overlap. Automatic ones are blocks of the default pools in ascending order, each
 * after the last one. A released block is used again only when there are no others, because nodes need some time to remove the
 * old network.
 */
public final class SubnetPool {

  /** The pool of clusters that do not set one. */
  public static final Subnet DEFAULT_POOL = Subnet.parse("10.0.0.0/8").orElseThrow();
  public static final int DEFAULT_SIZE = 24;

  /** For machines that route all of the default pool. Docker's bridges start at the next block. */
  private static final Subnet SPARE_POOL = Subnet.parse("172.16.0.0/16").orElseThrow();

  private final List<Subnet> bases;
  private final int defaultSize;
  private final List<Subnet> excluded;
  private final Map<String, List<Subnet>> routesByNode = new TreeMap<>();
  private final DistinctSubnets taken = new DistinctSubnets();
  private final DistinctSubnets resting = new DistinctSubnets();
  /** The address at which the search for the next block starts. */
  private long next;

  /**
   * @param bases the pools. Of two that overlap, the one with the higher address is ignored.
   * @param defaultSize the prefix length of the blocks
   * @param excluded no automatic block overlaps these; a network may still ask for one by name
   */
  public SubnetPool(List<Subnet> bases, int defaultSize, List<Subnet> excluded) {
    List<Subnet> ordered = new ArrayList<>(bases);
    ordered.sort((a, b) -> Long.compare(a.base().ipv4Bits(), b.base().ipv4Bits()) != 0
        ? Long.compare(a.base().ipv4Bits(), b.base().ipv4Bits()) : Integer.compare(a.prefixLength(), b.prefixLength()));
    List<Subnet> kept = new ArrayList<>();
    for (Subnet base : ordered) {
      if (kept.stream().noneMatch(base::overlaps)) {
        kept.add(base);
      }
    }
    this.bases = List.copyOf(kept);
    this.defaultSize = defaultSize;
    this.excluded = List.copyOf(excluded);
  }

  /** Takes exactly this subnet. Returns false if it overlaps one that is taken. */
  public boolean take(Subnet subnet) {
    if (taken.overlapping(subnet).isPresent()) {
      return false;
    }
    taken.add(subnet);
    for (Optional<Subnet> rests = resting.overlapping(subnet); rests.isPresent(); rests = resting.overlapping(subnet)) {
      resting.remove(rests.get());
    }
    return true;
  }

  public Optional<Subnet> takeNext() {
    return takeNext(defaultSize);
  }

  /** Sets the routes of a node's machine. Automatic blocks overlap them only if no other is free. */
  public void avoid(String nodeId, List<Subnet> routes) {
    routesByNode.compute(nodeId, (_, _) -> routes.isEmpty() ? null : routes);
  }

  /** Takes the next free block with this prefix length, or else the block that was released first; empty if there is none. */
  public Optional<Subnet> takeNext(int prefixLength) {
    List<Subnet> routes = routesByNode.values().stream().flatMap(List::stream).distinct().toList();
    List<Subnet> spare = bases.equals(List.of(DEFAULT_POOL)) && !routes.isEmpty() ? List.of(SPARE_POOL) : List.of();
    Optional<Subnet> free = find(new Search(bases, routes, prefixLength))
        .or(() -> find(new Search(spare, routes, prefixLength)))
        .or(() -> find(new Search(bases, List.of(), prefixLength)));
    free.ifPresent(block -> {
      taken.add(block);
      continueAfter(block);
    });
    return free;
  }

  /** Looks for the next block after this one. */
  public void continueAfter(Subnet subnet) {
    next = end(subnet);
  }

  /** Releases a subnet. It is not used again while there are others. */
  public void release(Subnet subnet) {
    if (taken.remove(subnet)) {
      resting.add(subnet);
    }
  }

  /** Releases a subnet that was never used. */
  public void undo(Subnet subnet) {
    if (taken.remove(subnet) && next == end(subnet)) {
      next = subnet.base().ipv4Bits();
    }
  }

  /** Marks a subnet as recently released, unless it is in use again. */
  public void rest(Subnet subnet) {
    if (taken.overlapping(subnet).isEmpty() && resting.overlapping(subnet).isEmpty()) {
      resting.add(subnet);
    }
  }

  public int taken() {
    return taken.size();
  }

  private record Search(List<Subnet> pools, List<Subnet> avoided, int prefixLength) {}

  private Optional<Subnet> find(Search wanted) {
    Optional<Subnet> free = search(wanted, true);
    if (free.isEmpty() && search(wanted, false).isPresent()) {
      while (free.isEmpty()) {
        resting.remove(resting.oldest());
        free = search(wanted, true);
      }
    }
    return free;
  }

  private Optional<Subnet> search(Search wanted, boolean sparing) {
    return Stream.of(next, 0L).flatMap(from -> wanted.pools().stream()
        .filter(base -> wanted.prefixLength() >= base.prefixLength())
        .map(base -> firstFree(base, from, wanted, sparing)).flatMap(Optional::stream)).findFirst();
  }

  /**
   * Finds the first free block. Skips from one overlapping subnet to the next, so the cost depends on their number and not on the
   * size of the pool.
   */
  private Optional<Subnet> firstFree(Subnet base, long from, Search wanted, boolean sparing) {
    int prefixLength = wanted.prefixLength();
    long size = 1L << (32 - prefixLength);
    long at = aligned(Math.max(from, base.base().ipv4Bits()), size);
    while (at + size <= end(base)) {
      Subnet block = new Subnet(IpAddress.ofIpv4(at), prefixLength);
      Optional<Subnet> inTheWay = taken.overlapping(block)
          .or(() -> Stream.concat(excluded.stream(), wanted.avoided().stream()).filter(block::overlaps).findFirst())
          .or(() -> sparing ? resting.overlapping(block) : Optional.empty());
      if (inTheWay.isEmpty()) {
        return Optional.of(block);
      }
      at = aligned(end(inTheWay.get()), size);
    }
    return Optional.empty();
  }

  private static long aligned(long address, long size) {
    return (address + size - 1) / size * size;
  }

  private static long end(Subnet subnet) {
    return subnet.base().ipv4Bits() + subnet.ipv4Size();
  }

  /** IPv4 subnets that do not overlap, in the order in which they were added. */
  private static final class DistinctSubnets {

    private final TreeMap<Long, Subnet> byLowest = new TreeMap<>();
    private final Set<Subnet> inOrder = new LinkedHashSet<>();

    void add(Subnet subnet) {
      byLowest.put(subnet.base().ipv4Bits(), subnet);
      inOrder.add(subnet);
    }

    /** Removes a subnet. Returns whether it was in the set. */
    boolean remove(Subnet subnet) {
      return inOrder.remove(subnet) && byLowest.remove(subnet.base().ipv4Bits(), subnet);
    }

    /** A subnet of the set that overlaps this one. */
    Optional<Subnet> overlapping(Subnet subnet) {
      Map.Entry<Long, Subnet> before = byLowest.floorEntry(subnet.last().ipv4Bits());
      return before != null && before.getValue().overlaps(subnet) ? Optional.of(before.getValue()) : Optional.empty();
    }

    /** The subnet that was added first. The set must not be empty. */
    Subnet oldest() {
      return inOrder.iterator().next();
    }

    int size() {
      return inOrder.size();
    }
  }
}
