package io.swarmd.network.names.wire;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/** A message from a client, as parsed. */
public sealed interface Received {

  /** A message that must stay unanswered, such as a response: answering one could cause an endless loop. */
  record Ignored() implements Received {}

  /** A malformed or unsupported query. */
  record Rejected(byte[] answer) implements Received {}

  /**
   * A valid query.
   *
   * @param bytes the message as received
   * @param message the parsed message
   */
  record Question(byte[] bytes, Message message) implements Received {

    private static final int ID = 2;
    private static final int MIN_PACKET_LIMIT = 512;
    private static final int MAX_UDP_PAYLOAD = 65_507;

    public Record queried() {
      return message.getQuestion();
    }

    /** Returns a key that is equal for queries with the same answer. */
    public ByteBuffer key() {
      return ByteBuffer.wrap(bytes, ID, bytes.length - ID).slice();
    }

    /** Returns the largest UDP packet that the client accepts, in bytes. */
    public int packetLimit() {
      OPTRecord options = message.getOPT();
      return options == null
          ? MIN_PACKET_LIMIT : Math.clamp(options.getPayloadSize(), MIN_PACKET_LIMIT, MAX_UDP_PAYLOAD);
    }
  }

  static Received read(byte[] bytes) {
    Header header;
    try {
      header = new Header(bytes);
    } catch (IOException tooShort) {
      return new Ignored();
    }
    if (header.getFlag(Flags.QR)) {
      return new Ignored();
    }
    if (header.getOpcode() != Opcode.QUERY) {
      return new Rejected(errorResponse(header, Rcode.NOTIMP));
    }
    try {
      Message message = new Message(bytes);
      return message.getSection(Section.QUESTION).size() == 1
          ? new Question(bytes, message) : new Rejected(errorResponse(header, Rcode.FORMERR));
    } catch (IOException | RuntimeException malformed) { // the library throws various exceptions
      return new Rejected(errorResponse(header, Rcode.FORMERR));
    }
  }

  private static byte[] errorResponse(Header header, int code) {
    Header answer = new Header(header.getID());
    answer.setFlag(Flags.QR);
    answer.setOpcode(header.getOpcode());
    answer.setRcode(code);
    return answer.toWire();
  }
}
