package io.swarmd.raftstore.sealing;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data keys of a running manager, which may change at any time. To decrypt data whose key has not arrived yet, it asks the
 * other managers. Thread-safe.
 */
public final class LiveKeyRing implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(LiveKeyRing.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  /** A majority has every current key, so this many rounds outlast a network partition; they do not help against a lost key. */
  private static final int MOST_ROUNDS = 60;

  private final RingStorage storage;
  private final OtherRings others;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile KeyRing ring;
  private boolean closed;

  /** The key rings of the other managers. */
  @FunctionalInterface
  public interface OtherRings {

    /** Waits for the managers that answer now and returns their rings; empty when there is nobody to ask. */
    Optional<List<KeyRing>> ask();
  }

  public LiveKeyRing(RingStorage storage, OtherRings others) {
    this.storage = storage;
    this.others = others;
    this.ring = storage.read().ring();
  }

  /** A ring that never changes. */
  public static LiveKeyRing fixed(KeyRing ring) {
    return new LiveKeyRing(new RingStorage() {
      @Override
      public KeptKeys read() {
        return new KeptKeys(ring, false, false);
      }

      @Override
      public KeptKeys change(UnaryOperator<KeptKeys> change) {
        throw new UnsupportedOperationException("this key ring does not change");
      }
    }, Optional::empty);
  }

  public KeyRing ring() {
    return ring;
  }

  KeptKeys kept() {
    return storage.read();
  }

  /** Changes the stored keys, then uses them. */
  KeptKeys change(UnaryOperator<KeptKeys> change) {
    KeptKeys after;
    int before;
    synchronized (this) {
      after = storage.change(change);
      before = ring.current().id();
      ring = after.ring();
    }
    if (after.ring().current().id() != before) {
      log.info("new data is sealed with {} from now on", after.ring().current());
      listeners.forEach(Runnable::run);
    }
    return after;
  }

  /** The listener runs each time another key becomes current, on the thread that brought it; it must not block. */
  public void onNewKey(Runnable listener) {
    listeners.add(listener);
  }

  /**
   * The key with this id. Waits while managers that may have it do not answer.
   *
   * @throws SealException when no other manager can have it, or after about a minute
   */
  DataKey key(int id) {
    for (int round = 0; round < MOST_ROUNDS && !ring.holds(id); round++) {
      Optional<List<KeyRing>> rings = others.ask();
      rings.orElse(List.of()).stream().filter(theirs -> theirs.holds(id)).findFirst()
          .ifPresent(theirs -> change(kept -> kept.merged(theirs)));
      if (!ring.holds(id) && (rings.isEmpty() || !pause())) {
        break;
      }
    }
    return ring.key(id);
  }

  /** Returns false when the wait was cut short because this manager stops. */
  private synchronized boolean pause() {
    long end = System.nanoTime() + PAUSE.toNanos();
    try {
      for (long left = PAUSE.toNanos(); left > 0 && !closed; left = end - System.nanoTime()) {
        wait(Math.max(1, left / 1_000_000));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    }
    return !closed;
  }

  /** Ends all waits for keys. */
  @Override
  public synchronized void close() {
    closed = true;
    notifyAll();
  }
}
