package io.swarmd.images;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Holds one block of a blob at a time, both plain and encoded (docs/reference/dispatch/images.md, 13.7). Each block is compressed
 * by itself, so a transfer can continue at any block and from any node. Not thread-safe.
 */
final class Block {

  /** Part of the wire format. Larger blocks compress better, but each node of a chain waits for a whole one. */
  static final int SIZE = 1 << 18;

  private static final int HEADER = Integer.BYTES;
  private static final int LEVEL = 3;

  private final byte[] plain = new byte[SIZE];
  /** Bytes that cannot be compressed grow a little. */
  private final byte[] encoded = new byte[HEADER + SIZE + SIZE / 128];
  private int plainLength;
  private int contentLength;

  /** Reads plain bytes and encodes them. Returns their number, which is less than asked for only at the end of the stream. */
  int readPlain(InputStream input, int length) throws IOException {
    plainLength = input.readNBytes(plain, 0, length);
    contentLength = !CompressedBlobs.isAvailable() ? plainLength
        : (int) Zstd.compressByteArray(encoded, HEADER, encoded.length - HEADER, plain, 0, plainLength, LEVEL);
    if (contentLength >= plainLength) {
      contentLength = plainLength;
      System.arraycopy(plain, 0, encoded, HEADER, plainLength);
    }
    ByteBuffer.wrap(encoded).putInt(contentLength);
    return plainLength;
  }

  /**
   * Reads an encoded block and decodes it. Returns false if the stream ends first.
   *
   * @param length the number of plain bytes that the block must have; no more are ever decompressed
   */
  boolean readEncoded(InputStream input, int length) throws IOException {
    if (input.readNBytes(encoded, 0, HEADER) < HEADER) {
      return false;
    }
    plainLength = length;
    contentLength = ByteBuffer.wrap(encoded).getInt();
    if (contentLength <= 0 || contentLength > length) {
      throw new IOException("a block of " + length + " bytes cannot take " + contentLength);
    }
    if (input.readNBytes(encoded, HEADER, contentLength) < contentLength) {
      return false;
    }
    if (contentLength == length) {
      System.arraycopy(encoded, HEADER, plain, 0, length);
    } else {
      decompress();
    }
    return true;
  }

  private void decompress() throws IOException {
    try {
      long length = Zstd.decompressByteArray(plain, 0, plainLength, encoded, HEADER, contentLength);
      if (length != plainLength) {
        throw new IOException("a block has " + length + " bytes instead of " + plainLength);
      }
    } catch (ZstdException | LinkageError failure) {
      throw new IOException("a block cannot be decompressed: " + failure.getMessage(), failure);
    }
  }

  /** Skips encoded blocks without decoding them. */
  static void skip(InputStream input, long blocks) throws IOException {
    DataInputStream lengths = new DataInputStream(input);
    for (long left = blocks; left > 0; left--) {
      input.skipNBytes(lengths.readInt());
    }
  }

  /** Valid until the next read. */
  ByteBuffer plain() {
    return ByteBuffer.wrap(plain, 0, plainLength);
  }

  /** Valid until the next read. */
  ByteBuffer encoded() {
    return ByteBuffer.wrap(encoded, 0, HEADER + contentLength);
  }
}
