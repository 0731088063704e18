package io.swarmd.gossip;

import com.google.protobuf.ByteString;
import io.swarmd.api.EncryptionKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The keys for gossip messages (docs/reference/gossip.md, 5).
 *
 * @param ring the first key encrypts; all keys decrypt
 */
public record GossipKeys(List<ByteString> ring) {

  private static final String SUBSYSTEM = "networking:gossip";

  public GossipKeys {
    ring = List.copyOf(ring);
  }

  /**
   * Selects the gossip keys of a cluster. The middle one by time encrypts, because nodes that are one rotation late or early
   * have it too.
   */
  public static GossipKeys of(Collection<EncryptionKey> keysOfCluster) {
    List<ByteString> byTime = keysOfCluster.stream().filter(key -> key.getSubsystem().equals(SUBSYSTEM))
        .sorted(Comparator.comparingLong(EncryptionKey::getLamportTime)).map(EncryptionKey::getKey).toList();
    if (byTime.isEmpty()) {
      return new GossipKeys(byTime);
    }
    ByteString middle = byTime.get((byTime.size() - 1) / 2);
    return new GossipKeys(Stream.concat(Stream.of(middle), byTime.stream().filter(key -> !key.equals(middle))).toList());
  }

  /** Leaves out the keys, so that it can be logged. */
  @Override
  public String toString() {
    return ring.size() + " keys";
  }
}
