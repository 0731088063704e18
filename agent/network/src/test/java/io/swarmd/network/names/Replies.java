package io.swarmd.network.names;

import io.swarmd.network.names.wire.Answer;
import java.net.InetAddress;
import java.util.function.Function;
import java.util.stream.Stream;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;

/** Answers of upstream name servers. */
public final class Replies {

  private Replies() {}

  /** Answers every query with the same addresses. */
  public static Function<Message, byte[]> of(String... addresses) {
    return question -> answer(question, Rcode.NOERROR, addresses);
  }

  /** Returns a negative answer that may be cached for this time. */
  public static byte[] negative(Message question, int code, long seconds) {
    Name zone = Name.fromConstantString("example.com.");
    Message answer = reply(question, code);
    answer.addRecord(new SOARecord(zone, DClass.IN, 3600, zone, zone, 1, 3600, 600, 86400, seconds), Section.AUTHORITY);
    return answer.toWire(Answer.MAX_BYTES);
  }

  public static byte[] answer(Message question, int code, String... addresses) {
    Message answer = reply(question, code);
    Stream.of(addresses).forEach(address -> answer.addRecord(new ARecord(
        question.getQuestion().getName(), DClass.IN, 60, InetAddress.ofLiteral(address)), Section.ANSWER));
    return answer.toWire(Answer.MAX_BYTES);
  }

  private static Message reply(Message question, int code) {
    Message answer = new Message(question.getHeader().getID());
    answer.getHeader().setFlag(Flags.QR);
    answer.getHeader().setRcode(code);
    answer.addRecord(question.getQuestion(), Section.QUESTION);
    return answer;
  }
}
