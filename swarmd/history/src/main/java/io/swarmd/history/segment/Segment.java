package io.swarmd.history.segment;

import java.time.Instant;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a file. Only the process that created it adds records, so of two copies the shorter is a prefix of the longer.
 *
 * @param hour of all its records, since 1970
 * @param sequence higher than that of all segments that its writer knew, whatever the clock did
 * @param writer a random number
 */
public record Segment(Category category, long hour, long sequence, int writer) {

  static final Comparator<Segment> NEWEST_FIRST = Comparator.comparingLong(Segment::sequence).thenComparingInt(Segment::writer)
      .thenComparingLong(Segment::hour).thenComparing(Segment::category).reversed();

  private static final Pattern NAME = Pattern.compile("(changes|failures|repeats|usage)-(\\d{1,9})-(\\d{1,15})-([0-9a-f]{8})");

  /** Empty for other files, such as those of a later release. */
  static Optional<Segment> parse(String name) {
    return Optional.of(NAME.matcher(name)).filter(Matcher::matches)
        .map(parts -> new Segment(Category.valueOf(parts.group(1).toUpperCase(Locale.ROOT)), Long.parseLong(parts.group(2)),
            Long.parseLong(parts.group(3)), HexFormat.fromHexDigits(parts.group(4))))
        .filter(segment -> segment.name().equals(name));
  }

  public static long hourOf(Instant time) {
    return Math.max(0, TimeUnit.SECONDS.toHours(time.getEpochSecond()));
  }

  String name() {
    return category.name().toLowerCase(Locale.ROOT) + "-" + hour + "-" + sequence + "-" + HexFormat.of().toHexDigits(writer);
  }
}
