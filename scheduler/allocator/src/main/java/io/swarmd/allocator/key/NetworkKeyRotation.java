package io.swarmd.allocator.key;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.EncryptionKey;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Outcome;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Creates the network keys in the cluster object, and replaces the oldest key of each subsystem after every twelve hours of
 * leadership. The only key of this reconciler is the cluster's id.
 */
public final class NetworkKeyRotation extends Reconciler<String> {

  /** The time between rotations, counted from the start of the leadership. */
  public static final Duration PERIOD = Duration.ofHours(12);

  private static final List<String> SUBSYSTEMS = List.of("networking:gossip", "networking:ipsec");
  private static final int KEYS_PER_SUBSYSTEM = 3;
  private static final int KEY_BYTES = 16;
  private static final int FIRST_CLOCK_BOUND = 65_536;

  private final RandomGenerator secrets;
  private final Duration period;
  private Instant nextRotation = Instant.MAX;

  /** @param secrets a secure random generator */
  public NetworkKeyRotation(RandomGenerator secrets) {
    this(secrets, PERIOD);
  }

  /** @param period the time between rotations */
  public NetworkKeyRotation(RandomGenerator secrets, Duration period) {
    this.secrets = secrets;
    this.period = period;
  }

  @Override
  public String name() {
    return "network key rotation";
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.CLUSTER);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    nextRotation = now.plus(period);
    super.restart(view, now);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    enqueue(change.id());
  }

  @Override
  protected void reconcile(String clusterId, StoreView view, Instant now) {
    view.get(Table.CLUSTER, clusterId).ifPresent(cluster -> {
      if (cluster.getNetworkBootstrapKeysCount() == 0) {
        write(withFirstKeys(cluster));
      } else if (!now.isBefore(nextRotation)) {
        write(withNewKeys(cluster));
      } else {
        enqueueAt(clusterId, nextRotation);
      }
    });
  }

  private void write(Cluster cluster) {
    write(cluster.getId(), Unit.of(cluster.getId(), new Unit.Update<>(Table.CLUSTER, cluster)));
  }

  @Override
  protected void settled(String clusterId, Outcome outcome, Instant now) {
    if (outcome instanceof Outcome.Committed && !now.isBefore(nextRotation)) {
      nextRotation = now.plus(period);
    }
  }

  private Cluster withFirstKeys(Cluster cluster) {
    long clock = secrets.nextInt(FIRST_CLOCK_BOUND);
    List<EncryptionKey> keys = new ArrayList<>();
    for (String subsystem : SUBSYSTEMS) {
      for (int i = 0; i < KEYS_PER_SUBSYSTEM; i++) {
        keys.add(key(subsystem, ++clock));
      }
    }
    return with(keys, clock, cluster);
  }

  private Cluster withNewKeys(Cluster cluster) {
    long clock = cluster.getEncryptionKeyLamportClock();
    List<EncryptionKey> keys = new ArrayList<>(cluster.getNetworkBootstrapKeysList());
    for (String subsystem : SUBSYSTEMS) {
      keys.stream().filter(key -> key.getSubsystem().equals(subsystem))
          .min(Comparator.comparing(EncryptionKey::getLamportTime, Long::compareUnsigned))
          .ifPresent(keys::remove);
      keys.add(key(subsystem, ++clock));
    }
    return with(keys, clock, cluster);
  }

  private static Cluster with(List<EncryptionKey> keys, long clock, Cluster cluster) {
    return cluster.toBuilder().clearNetworkBootstrapKeys().addAllNetworkBootstrapKeys(keys)
        .setEncryptionKeyLamportClock(clock).build();
  }

  /** A new key. Its time must be unique across all subsystems, because Docker Engines identify keys by it. */
  private EncryptionKey key(String subsystem, long lamportTime) {
    byte[] bytes = new byte[KEY_BYTES];
    secrets.nextBytes(bytes);
    return EncryptionKey.newBuilder().setSubsystem(subsystem).setAlgorithm(EncryptionKey.Algorithm.AES_128_GCM)
        .setKey(ByteString.copyFrom(bytes)).setLamportTime(lamportTime).build();
  }
}
