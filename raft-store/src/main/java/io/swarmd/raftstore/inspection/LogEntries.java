package io.swarmd.raftstore.inspection;

import io.swarmd.raftstore.state.DamagedState;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Reads the entries of a log on disk without changing anything. */
public final class LogEntries {

  private LogEntries() {}

  /** The index of the first entry; empty when there is none. */
  public static OptionalLong first(Path current) throws IOException {
    List<Segment> segments = Segment.in(current);
    return segments.isEmpty() ? OptionalLong.empty()
        : OptionalLong.of(segments.getFirst().first());
  }

  /**
   * Passes all valid entries to the reader, in order; skips an incomplete one at the end.
   *
   * @param current the group's {@code current} directory
   * @throws IOException a {@link DamagedState} naming the file, after the entries before the damage were passed on
   */
  public static void read(Path current, Consumer<LogEntryProto> reader) throws IOException {
    for (Segment segment : Segment.in(current)) {
      SegmentScan scan = SegmentScan.of(segment, reader);
      if (scan.fault().isPresent() && !scan.fault().get().unfinished()) {
        throw new DamagedState(segment.file(), scan.fault().get().what());
      }
    }
  }

  /**
   * How far a log reached before it was damaged.
   *
   * @param lastIndex the highest index in an intact entry or in the name of a segment
   * @param endsIntact whether the segment that was being written exists, and shows no damage
   */
  public record Extent(long lastIndex, boolean endsIntact) {}

  /** Passes all intact entries to the reader, also those behind damaged ones. */
  public static Extent readIntact(Path current, Consumer<LogEntryProto> reader) throws IOException {
    Extent extent = new Extent(-1, false);
    for (Segment segment : Segment.in(current)) {
      SegmentScan scan = SegmentScan.skippingDamage(segment, reader);
      extent = new Extent(Math.max(extent.lastIndex(), segment.last().orElse(scan.last())),
          segment.open() && scan.fault().isEmpty());
    }
    return extent;
  }

  /** Checks the closed segments of a running manager, up to an applied entry: later ones may be truncated meanwhile. */
  public static void verify(Path current, long applied) throws IOException {
    for (Segment segment : Segment.in(current)) {
      if (segment.last().orElse(Long.MAX_VALUE) <= applied && endsEarly(segment)) {
        throw new DamagedState(segment.file(), "some of its entries cannot be read");
      }
    }
  }

  private static boolean endsEarly(Segment segment) throws IOException {
    try {
      return SegmentScan.of(segment).last() != segment.last().orElseThrow();
    } catch (NoSuchFileException purged) {
      return false;
    }
  }
}
