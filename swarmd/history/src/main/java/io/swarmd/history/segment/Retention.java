package io.swarmd.history.segment;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.NavigableMap;

/** Decides which segments to delete. It counts recorded hours and reads no clock, so a wrong clock expires nothing. Pure. */
final class Retention {

  /** Seven days, and a margin for hours that were recorded with a wrong clock. */
  private static final int MAX_HOURS = 7 * 24 + 12;

  /** A disk block. It also limits the number of files. */
  private static final long MIN_FILE_BYTES = 4096;

  private Retention() {}

  /** @param sizes newest first */
  static List<Segment> expired(NavigableMap<Segment, Long> sizes) {
    Set<Long> hours = new HashSet<>();
    Map<Category, Long> used = new EnumMap<>(Category.class);
    List<Segment> expired = new ArrayList<>();
    sizes.forEach((segment, size) -> {
      hours.add(segment.hour());
      long bytes = used.merge(segment.category(), Math.clamp(size, MIN_FILE_BYTES, Segments.MAX_FILE_BYTES), Long::sum);
      if (hours.size() > MAX_HOURS || bytes > segment.category().maxBytes()) {
        expired.add(segment);
      }
    });
    return expired;
  }
}
