package io.swarmd.network.names.wire;

import io.swarmd.network.names.wire.Received.Question;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

/**
 * Builds DNS messages that the client accepts. Records beyond the size limit are left out, and the truncation flag tells the
 * client to retry by TCP.
 */
public final class Answer {

  /** The size limit of any message in bytes, which applies over TCP. */
  public static final int MAX_BYTES = 65_535;

  /** The size limit of received UDP packets in bytes. */
  public static final int MAX_PACKET_BYTES = 4_096;

  private static final int[] KEPT_FLAGS = {Flags.QR, Flags.AA, Flags.RD, Flags.RA, Flags.AD, Flags.CD};
  private static final int FLAGS = 2;
  private static final int TRUNCATED = 0x02;
  private static final int MIN_RECORD_BYTES = 12;

  private Answer() {}

  /** Builds an authoritative answer with these records. */
  public static byte[] authoritative(Question question, List<Record> answers, List<Record> additional, int limit) {
    Message message = reply(question, Rcode.NOERROR);
    message.getHeader().setFlag(Flags.AA);
    additional.forEach(record -> message.addRecord(record, Section.ADDITIONAL));
    return truncated(message, answers, limit);
  }

  /** Builds an authoritative "no such name" answer (NXDOMAIN). */
  public static byte[] nxdomain(Question question) {
    Message message = reply(question, Rcode.NXDOMAIN);
    message.getHeader().setFlag(Flags.AA);
    return message.toWire(MAX_BYTES);
  }

  public static byte[] failure(Question question) {
    return reply(question, Rcode.SERVFAIL).toWire(MAX_BYTES);
  }

  /** Builds the answer to a client from another server's answer to the same query. */
  public static byte[] forwarded(Question question, byte[] answer, int limit) {
    byte[] ours = answer.clone();
    System.arraycopy(question.bytes(), 0, ours, 0, FLAGS);
    if (ours.length <= limit) {
      return ours;
    }
    try {
      Message whole = new Message(ours);
      return truncated(withoutRecords(whole), whole.getSection(Section.ANSWER), limit);
    } catch (IOException | RuntimeException malformed) {
      return failure(question);
    }
  }

  private static Message reply(Question question, int code) {
    Header asked = question.message().getHeader();
    Message message = new Message(asked.getID());
    Header header = message.getHeader();
    header.setFlag(Flags.QR);
    header.setFlag(Flags.RA);
    if (asked.getFlag(Flags.RD)) {
      header.setFlag(Flags.RD);
    }
    header.setRcode(code);
    message.addRecord(question.queried(), Section.QUESTION);
    if (question.message().getOPT() != null) {
      message.addRecord(new OPTRecord(MAX_PACKET_BYTES, 0, 0), Section.ADDITIONAL);
    }
    return message;
  }

  /** Returns the answer without records, except its question and its EDNS options. */
  private static Message withoutRecords(Message whole) {
    Message message = new Message(whole.getHeader().getID());
    IntStream.of(KEPT_FLAGS).filter(whole.getHeader()::getFlag).forEach(message.getHeader()::setFlag);
    message.getHeader().setRcode(whole.getHeader().getRcode());
    message.addRecord(whole.getQuestion(), Section.QUESTION);
    if (whole.getOPT() != null) {
      message.addRecord(whole.getOPT(), Section.ADDITIONAL);
    }
    return message;
  }

  /**
   * Returns the message with as many of these records as fit. The DNS library would drop all records of a name together, and
   * clients without TCP support would get none.
   */
  private static byte[] truncated(Message message, List<Record> answers, int limit) {
    byte[] packet = with(message, answers, 0, limit);
    int fits = 0;
    int tooMany = Math.min(answers.size(), limit / MIN_RECORD_BYTES) + 1;
    for (int tried = tooMany - 1; tried > fits; tried = (fits + tooMany) / 2) {
      byte[] longer = with(message, answers, tried, limit);
      if (isTruncated(longer)) {
        tooMany = tried;
      } else {
        fits = tried;
        packet = longer;
      }
    }
    if (fits < answers.size()) {
      packet[FLAGS] |= TRUNCATED;
    }
    return packet;
  }

  private static byte[] with(Message message, List<Record> answers, int count, int limit) {
    Message candidate = message.clone();
    answers.subList(0, count).forEach(record -> candidate.addRecord(record, Section.ANSWER));
    return candidate.toWire(limit);
  }

  private static boolean isTruncated(byte[] message) {
    return (message[FLAGS] & TRUNCATED) != 0;
  }
}
