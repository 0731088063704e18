package io.swarmd.allocator.pool;

import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.digest.Sha256;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The IPv6 subnets of the cluster, which never overlap. Automatic ones are blocks of a prefix that is unique to the cluster. The
 * search for a free block starts at a position that depends on the network's id. So the block of a removed network is rarely
 * reused soon, even by a new leader that does not know the network.
 */
public final class LocalSubnets {

  /** The prefix fd00::/8 for local addresses, followed by 40 bits that each site chooses itself. */
  private static final long UNIQUE_LOCAL = 0xfdL << 56;
  private static final int GLOBAL_ID_BITS = 40;
  private static final int BLOCK_BITS = 16;
  private static final int PREFIX_LENGTH = 48;
  private static final int BLOCK_LENGTH = PREFIX_LENGTH + BLOCK_BITS;
  private static final int BLOCKS = 1 << BLOCK_BITS;

  private final Subnet prefix;
  private final List<Subnet> excluded;
  private final TreeMap<IpAddress, Subnet> taken = new TreeMap<>();
  /** Released blocks, the oldest first. They are used again only when there are no others. */
  private final Set<Subnet> released = new LinkedHashSet<>();

  /**
   * @param clusterId determines the prefix
   * @param excluded no automatic block overlaps these; a network may still ask for one by name
   */
  public LocalSubnets(String clusterId, List<Subnet> excluded) {
    long own = hashBits(clusterId, GLOBAL_ID_BITS);
    this.prefix = new Subnet(new IpAddress(UNIQUE_LOCAL | own << BLOCK_BITS, 0), PREFIX_LENGTH);
    this.excluded = List.copyOf(excluded);
  }

  /** A pseudo-random number that depends only on the text. */
  private static long hashBits(String text, int bits) {
    return ByteBuffer.wrap(Sha256.of(text)).getLong() >>> Long.SIZE - bits;
  }

  public Subnet prefix() {
    return prefix;
  }

  /** Takes exactly this subnet. Returns false if it overlaps one that is taken. */
  public boolean take(Subnet subnet) {
    if (!isFree(subnet)) {
      return false;
    }
    taken.put(subnet.base(), subnet);
    released.remove(subnet);
    return true;
  }

  /** Takes a free block for a network; empty if there is none. */
  public Optional<Subnet> takeNext(String networkId) {
    int start = (int) hashBits(networkId, BLOCK_BITS);
    Stream<Subnet> fresh = IntStream.range(0, BLOCKS).mapToObj(step -> block((start + step) % BLOCKS))
        .filter(block -> !released.contains(block));
    Optional<Subnet> chosen = Stream.concat(fresh, List.copyOf(released).stream())
        .filter(block -> isFree(block) && excluded.stream().noneMatch(block::overlaps)).findFirst();
    chosen.ifPresent(this::take);
    return chosen;
  }

  private Subnet block(int number) {
    return new Subnet(new IpAddress(prefix.base().high() | number, 0), BLOCK_LENGTH);
  }

  private boolean isFree(Subnet subnet) {
    Map.Entry<IpAddress, Subnet> before = taken.floorEntry(subnet.last());
    return before == null || !before.getValue().overlaps(subnet);
  }

  public void release(Subnet subnet) {
    if (taken.remove(subnet.base(), subnet) && prefix.contains(subnet.base()) && subnet.prefixLength() == BLOCK_LENGTH) {
      released.add(subnet);
    }
  }

  /** Releases a subnet that was never used. */
  public void undo(Subnet subnet) {
    taken.remove(subnet.base(), subnet);
  }

  public int taken() {
    return taken.size();
  }
}
