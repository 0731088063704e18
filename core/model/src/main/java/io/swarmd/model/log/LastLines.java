package io.swarmd.model.log;

import io.swarmd.api.LogMessage;
import io.swarmd.model.time.WireTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/** Keeps the newest of the lines that it is given, without a gap between them. Not thread-safe. */
public final class LastLines {

  /** What a reader keeps. Nodes keep more, so that the reader notices when they have dropped lines. */
  public static final long READER_BYTES = 4 << 20;
  public static final long NODE_BYTES = 6 << 20;

  private record Line(Instant at, long number, LogMessage message) {}

  private static final Comparator<Line> ORDER = Comparator.comparing(Line::at)
      .thenComparing(line -> line.message.getContext().getTaskId()).thenComparingLong(Line::number);

  private final int maxLines;
  private final long maxBytes;
  private final PriorityQueue<Line> lines = new PriorityQueue<>(ORDER);
  private Optional<Line> dropped = Optional.empty();
  private long count;
  private long bytes;

  public LastLines(int maxLines, long maxBytes) {
    this.maxLines = maxLines;
    this.maxBytes = maxBytes;
  }

  public void add(LogMessage message) {
    Line line = new Line(WireTime.instant(message.getTimestamp()), count++, message);
    if (dropped.filter(newest -> ORDER.compare(line, newest) < 0).isPresent()) {
      return;
    }
    lines.add(line);
    bytes += message.getData().size();
    while (lines.size() > maxLines || bytes > maxBytes) {
      dropped = Optional.of(lines.remove());
      bytes -= dropped.get().message.getData().size();
    }
  }

  /** The time of the newest line that was dropped. */
  public Optional<Instant> droppedUntil() {
    return dropped.map(Line::at);
  }

  /** Oldest first. */
  public List<LogMessage> lines() {
    return lines.stream().sorted(ORDER).map(Line::message).toList();
  }
}
