package io.swarmd.store.control;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.swarmd.store.Change;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects an object that a control loop keeps updating without a cause: it does not accept its own output, or it undoes the
 * writes of another loop. Such writes would fill the Raft log, and every update by a user would fail as out of sequence.
 *
 * <p>A cause is a change of any object that the loop is not rewriting, or a new spec from another writer. Throttling ends when
 * the object gets such a spec, or when the loop stops updating it.
 */
final class RewriteThrottle {

  /** How long each write of a throttled object is delayed. */
  static final Duration DELAY = Duration.ofSeconds(5);
  static final int MAX_REWRITES = 50;

  /** An update after a longer pause was caused by a timer. */
  private static final Duration MAX_PAUSE = Duration.ofMillis(500);
  private static final Logger log = LoggerFactory.getLogger(RewriteThrottle.class);

  private record Key(Table<?> table, String id) {}

  /**
   * Consecutive updates of one object.
   *
   * @param object as the last update proposes it
   * @param version the one that the last update replaces
   * @param proposedAt when the last update goes to the store, in monotonic nanoseconds
   */
  private record Rewrites(int count, Message object, long version, long proposedAt) {
    boolean hasEnded(long now) {
      return now - proposedAt > MAX_PAUSE.toNanos();
    }
  }

  private final String loopName;
  private final Map<Key, Rewrites> throttled = new HashMap<>();
  private Map<Key, Rewrites> sinceLastCause = new HashMap<>();

  RewriteThrottle(String loopName) {
    this.loopName = loopName;
  }

  /** Counts the unit's updates, and returns whether it must wait for {@link #DELAY}. */
  boolean delays(Unit unit, long now) {
    boolean delays = false;
    for (Unit.Write write : unit.writes()) {
      if (write instanceof Unit.Update<?> update) {
        delays |= count(update, now);
      }
    }
    return delays;
  }

  private <T extends Message> boolean count(Unit.Update<T> update, long now) {
    Key key = new Key(update.table(), update.table().id(update.object()));
    long version = update.table().version(update.object());
    boolean wasThrottled = throttled.containsKey(key);
    Rewrites last = (wasThrottled ? throttled : sinceLastCause).remove(key);
    int count = 1;
    if (last != null && !last.hasEnded(now)) {
      // The retry of a failed write has the same version.
      count = last.version() == version ? last.count() : last.count() + 1;
    }
    if (count <= MAX_REWRITES) {
      sinceLastCause.put(key, new Rewrites(count, update.object(), version, now));
      return false;
    }
    if (!wasThrottled) {
      log.error("the leader's loop {} keeps rewriting {} {} without a cause, and is throttled to one write in {} s. This is a bug"
          + " in swarmd: undo the last change of that object, or remove it", loopName, key.table(), key.id(), DELAY.toSeconds());
    }
    throttled.put(key, new Rewrites(count, update.object(), version, now + DELAY.toNanos()));
    return true;
  }

  /** Takes a committed change that the loop is about to see. */
  void observe(Change<?> change) {
    if (sinceLastCause.isEmpty() && throttled.isEmpty()) {
      return;
    }
    Key key = new Key(change.table(), change.id());
    Rewrites last = throttled.getOrDefault(key, sinceLastCause.get(key));
    if (last == null || !(change instanceof Change.Updated<?> update) || isNewSpecOfAnotherWriter(update, last)) {
      throttled.remove(key);
      // Clearing a map takes time proportional to its peak size.
      sinceLastCause = new HashMap<>();
    }
  }

  private static <T extends Message> boolean isNewSpecOfAnotherWriter(Change.Updated<T> update, Rewrites last) {
    FieldDescriptor field = update.object().getDescriptorForType().findFieldByName("spec");
    if (field == null) {
      return update.table().version(update.old()) != last.version();
    }
    Object spec = update.object().getField(field);
    return !spec.equals(update.old().getField(field)) && !spec.equals(last.object().getField(field));
  }
}
