package io.swarmd.raftstore.inspection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * The content of a segment. Reads the same format as Ratis, but is stricter: when a record's length exceeds the file, even
 * because the length field is damaged, Ratis takes the record for the last one and ignores the rest.
 *
 * @param last index of the last valid entry; one before the first when there is none
 * @param lastTerm of that entry; 0 when there is none
 * @param members the last entry that names the group's members
 * @param end offset at which the last valid entry ends
 * @param fault the invalid data after it, if any
 */
record SegmentScan(long last, long lastTerm, Optional<LogEntryProto> members, int end, Optional<Fault> fault) {

  /**
   * An invalid record.
   *
   * @param unfinished whether it looks like a record that was being written when the process ended: some bytes, then zeros
   */
  record Fault(String what, boolean unfinished) {}

  private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
  private static final int CHECKSUM_BYTES = Integer.BYTES;
  private static final int MAX_LENGTH_BYTES = 5;
  /** The first byte of every entry. It saves most checksums in the search for a record. */
  private static final byte TERM_TAG = LogEntryProto.TERM_FIELD_NUMBER << 3;

  static SegmentScan of(Segment segment) throws IOException {
    return of(segment, entry -> { });
  }

  /** As above; also passes on each valid entry. */
  static SegmentScan of(Segment segment, Consumer<LogEntryProto> entries) throws IOException {
    return new Reader(segment, Files.readAllBytes(segment.file()), entries).read();
  }

  /** As above, but continues at the next intact record after a fault. The result has the first fault. */
  static SegmentScan skippingDamage(Segment segment, Consumer<LogEntryProto> entries) throws IOException {
    Reader reader = new Reader(segment, Files.readAllBytes(segment.file()), entries);
    SegmentScan scan = reader.read();
    return scan.fault().map(reader::readAfter).orElse(scan);
  }

  private static final class Reader {

    private final byte[] bytes;
    private final int written;
    private final Consumer<LogEntryProto> entries;
    private long last;
    private long lastTerm;
    private Optional<LogEntryProto> members = Optional.empty();
    private int position;
    private boolean skipping;

    Reader(Segment segment, byte[] bytes, Consumer<LogEntryProto> entries) {
      this.entries = entries;
      this.bytes = bytes;
      this.last = segment.first() - 1;
      this.written = written(bytes);
    }

    /** The length up to the last non-zero byte: files are preallocated. */
    private static int written(byte[] bytes) {
      int end = bytes.length;
      while (end > 0 && bytes[end - 1] == 0) {
        end--;
      }
      return end;
    }

    SegmentScan read() {
      for (int i = 0; i < HEADER.length; i++) {
        if (i >= bytes.length || bytes[i] != HEADER[i]) {
          return result(new Fault("its header is wrong", written <= i));
        }
      }
      position = HEADER.length;
      while (position < written) {
        Optional<Fault> fault = record();
        if (fault.isPresent()) {
          return result(fault.get());
        }
      }
      return new SegmentScan(last, lastTerm, members, position, Optional.empty());
    }

    SegmentScan readAfter(Fault fault) {
      skipping = true;
      while (position < written) {
        if (record().isPresent()) {
          position++;
        }
      }
      return result(fault);
    }

    private SegmentScan result(Fault fault) {
      return new SegmentScan(last, lastTerm, members, position, Optional.of(fault));
    }

    /** Reads one record: its length, the entry, the checksum of both. */
    private Optional<Fault> record() {
      int bodyAt = position;
      int length = 0;
      for (int shift = 0; ; shift += 7, bodyAt++) {
        if (bodyAt >= bytes.length || bodyAt - position == MAX_LENGTH_BYTES) {
          return fault("has no length", bodyAt >= written);
        }
        length |= (bytes[bodyAt] & 0x7f) << shift;
        if (bytes[bodyAt] >= 0) {
          bodyAt++;
          break;
        }
      }
      long end = (long) bodyAt + length + CHECKSUM_BYTES;
      if (length <= 0 || end > bytes.length) {
        return fault("does not end", length > 0);
      }
      return entry(bodyAt, length, (int) end);
    }

    private Optional<Fault> entry(int bodyAt, int length, int end) {
      if (skipping && bytes[bodyAt] != TERM_TAG) {
        return fault("has no term", false);
      }
      CRC32C checksum = new CRC32C();
      checksum.update(bytes, position, bodyAt + length - position);
      if ((int) checksum.getValue() != ByteBuffer.wrap(bytes).getInt(bodyAt + length)) {
        return fault("does not match its checksum", written < end);
      }
      try {
        LogEntryProto entry = LogEntryProto.parser().parseFrom(bytes, bodyAt, length);
        if (skipping ? entry.getIndex() <= last : entry.getIndex() != last + 1) {
          return fault("is not there, but entry " + entry.getIndex(), false);
        }
        last = entry.getIndex();
        lastTerm = entry.getTerm();
        if (entry.hasConfigurationEntry()) {
          members = Optional.of(entry);
        }
        position = end;
        entries.accept(entry);
        return Optional.empty();
      } catch (InvalidProtocolBufferException unreadable) {
        return fault("cannot be read", false);
      }
    }

    private Optional<Fault> fault(String what, boolean unfinished) {
      return Optional.of(new Fault("entry " + (last + 1) + " " + what, unfinished));
    }
  }
}
