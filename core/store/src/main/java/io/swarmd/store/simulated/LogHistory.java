package io.swarmd.store.simulated;

import io.swarmd.store.ReplicatedLog;
import java.util.ArrayList;
import java.util.List;

/**
 * The committed entries and the state after each. Only the last ones are kept, as a real log is purged, too: a member that lacks
 * older ones gets a snapshot. Also detects members that reach different states after the same entry.
 */
final class LogHistory {

  /** How many entries are kept, in addition to those that no member has applied yet. */
  static final int KEPT = 500;

  /** The entries after the oldest kept state. */
  private final List<LogRecord> entries = new ArrayList<>();
  private final List<LogImage> images = new ArrayList<>();
  private int purged;

  LogHistory(LogImage first) {
    images.add(first);
  }

  void commit(LogRecord record) {
    entries.add(record);
  }

  /** The number of entries ever committed. */
  int size() {
    return purged + entries.size();
  }

  /** The index of the oldest state kept; no member can start from an older one. */
  int first() {
    return purged;
  }

  /** The index of the newest state that any member has reached. */
  int known() {
    return purged + images.size() - 1;
  }

  /** The entry after this index. */
  LogRecord entry(int index) {
    return entries.get(index - purged);
  }

  LogImage image(int index) {
    return images.get(index - purged);
  }

  /** A member reached this state after the given number of entries. */
  void applied(int index, ReplicatedLog.Applied applied) {
    if (index == known() + 1) {
      images.add(images.getLast().after(applied));
      purge();
    }
    if (index < purged) {
      return;
    }
    LogImage first = image(index);
    if (first.version() != applied.version() || !first.digest().equals(applied.digest())) {
      throw new AssertionError("members diverge at entry " + index + ": version " + first.version() + " and digest "
          + first.digest() + " against " + applied.version() + " and " + applied.digest());
    }
  }

  private void purge() {
    if (images.size() > 2 * KEPT) {
      images.subList(0, KEPT).clear();
      entries.subList(0, KEPT).clear();
      purged += KEPT;
    }
  }
}
