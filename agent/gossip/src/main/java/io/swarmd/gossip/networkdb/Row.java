package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.wire.proto.TableEvent;
import java.time.Duration;

/**
 * The latest version of a row in a table. Deleted rows are kept for half an hour, so that an older message does not bring them
 * back.
 *
 * @param owner the only member that may change it
 * @param time Lamport time of the change
 * @param change the type of the last change
 * @param expiresNanos when a deleted row is dropped
 */
record Row(RowId id, String owner, long time, TableEvent.Type change, ByteString value, long expiresNanos) {

  static final Duration TOMBSTONE_RETENTION = Duration.ofMinutes(30);

  boolean isDeleted() {
    return change == TableEvent.Type.DELETE;
  }

  Row delete(long newTime, long nowNanos) {
    return new Row(id, owner, newTime, TableEvent.Type.DELETE, value, nowNanos + TOMBSTONE_RETENTION.toNanos());
  }

  /** Creates the event that reports this row. */
  TableEvent event(String network, TableEvent.Type type, long nowNanos) {
    TableEvent.Builder event = TableEvent.newBuilder().setType(type).setLTime(time).setNodeName(owner).setNetworkId(network)
        .setTableName(id.table()).setKey(id.key()).setValue(value);
    if (isDeleted()) {
      event.setResidualReapTime((int) Math.max(1, Duration.ofNanos(expiresNanos - nowNanos).toSeconds()));
    }
    return event.build();
  }
}
