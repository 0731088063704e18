package io.swarmd.network.kernel.linux;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** A netlink message of the kernel. Its body is valid until the socket receives again. */
record Received(int type, int flags, int sequence, ByteBuffer body) {

  /** Splits a datagram into its messages. */
  static List<Received> split(ByteBuffer bytes) {
    List<Received> messages = new ArrayList<>();
    int at = 0;
    while (at + Message.HEADER_BYTES <= bytes.limit()) {
      int length = bytes.getInt(at);
      if (length < Message.HEADER_BYTES || at + length > bytes.limit()) {
        throw new IllegalStateException("a message of the kernel says it has " + length + " bytes");
      }
      ByteBuffer body = bytes.slice(at + Message.HEADER_BYTES, length - Message.HEADER_BYTES).order(ByteOrder.nativeOrder());
      messages.add(new Received(bytes.getShort(at + 4), bytes.getShort(at + 6), bytes.getInt(at + 8), body));
      at += (length + 3) & ~3;
    }
    return messages;
  }
}
