package io.swarmd.history.segment;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Records in a file, each after a marker, its length and its checksum. Damage loses only the records that it hits. Pure. */
final class Frames {

  /** Invalid in UTF-8, so no text can imitate a frame. */
  private static final short MARKER = (short) 0xfff8;
  private static final int LENGTH_OFFSET = Short.BYTES;
  private static final int CHECKSUM_OFFSET = LENGTH_OFFSET + Integer.BYTES;
  private static final int HEADER_BYTES = CHECKSUM_OFFSET + Integer.BYTES;

  private Frames() {}

  static byte[] encode(byte[] record) {
    return ByteBuffer.allocate(HEADER_BYTES + record.length).putShort(MARKER).putInt(record.length)
        .putInt(checksum(record, 0, record.length)).put(record).array();
  }

  static List<ByteBuffer> decode(byte[] file) {
    ByteBuffer bytes = ByteBuffer.wrap(file);
    List<ByteBuffer> records = new ArrayList<>();
    int position = 0;
    while (position + HEADER_BYTES < file.length) {
      int start = position + HEADER_BYTES;
      int length = bytes.getInt(position + LENGTH_OFFSET);
      if (bytes.getShort(position) == MARKER && length > 0 && length <= file.length - start
          && bytes.getInt(position + CHECKSUM_OFFSET) == checksum(file, start, length)) {
        records.add(bytes.slice(start, length));
        position = start + length;
      } else {
        position++;
      }
    }
    return records;
  }

  private static int checksum(byte[] bytes, int start, int length) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes, start, length);
    return (int) checksum.getValue();
  }
}
