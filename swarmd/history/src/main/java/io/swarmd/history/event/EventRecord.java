package io.swarmd.history.event;

import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.api.v1.HistoryEvent;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.history.segment.Category;
import io.swarmd.history.segment.Fingerprint;
import io.swarmd.history.segment.Segment;
import io.swarmd.history.segment.Segments;
import io.swarmd.model.time.WireTime;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** An event in a file. Its header lets a query skip it without parsing. */
record EventRecord(ByteBuffer bytes) {

  private static final int KEY_OFFSET = Long.BYTES;
  private static final int GROUP_OFFSET = KEY_OFFSET + Long.BYTES;
  private static final int TASK_OFFSET = GROUP_OFFSET + Long.BYTES;
  private static final int HEADER_BYTES = TASK_OFFSET + Integer.BYTES;

  static byte[] encode(StoredEvent stored) {
    HistoryEvent event = stored.getEvent();
    byte[] body = stored.toBuilder().clearKey().build().toByteArray();
    long group = Fingerprint.of(
        event.getType(), event.getKind(), event.getName(), event.getStack(), event.getNodeId(), stored.getService());
    return ByteBuffer.allocate(HEADER_BYTES + body.length).putLong(EventPosition.micros(WireTime.instant(event.getAt())))
        .putLong(stored.getKey()).putLong(group).putInt(event.getTaskId().hashCode()).put(body).array();
  }

  /** The last written comes first. */
  static List<EventRecord> in(Segment segment, Segments segments) {
    return segment.category() == Category.USAGE ? List.of()
        : segments.records(segment).stream().filter(bytes -> bytes.limit() > HEADER_BYTES).map(EventRecord::new).toList()
            .reversed();
  }

  EventPosition position() {
    return new EventPosition(bytes.getLong(0), key());
  }

  long key() {
    return bytes.getLong(KEY_OFFSET);
  }

  /** Equal for events with the same type, object and node. */
  long group() {
    return bytes.getLong(GROUP_OFFSET);
  }

  boolean mayBeOfTask(String taskId) {
    return bytes.getInt(TASK_OFFSET) == taskId.hashCode();
  }

  Optional<StoredEvent> parse() {
    try {
      return Optional.of(StoredEvent.parseFrom(bytes.slice(HEADER_BYTES, bytes.limit() - HEADER_BYTES)));
    } catch (InvalidProtocolBufferException damaged) {
      return Optional.empty();
    }
  }
}
