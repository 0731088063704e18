package io.swarmd.network.names.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.names.wire.Received.Question;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class AnswerTest {

  private static final Name WEB = Name.fromConstantString("tasks.Web.");

  private static Question question(int payload) {
    Message message = Message.newQuery(Record.newRecord(WEB, Type.A, DClass.IN));
    if (payload > 0) {
      message.addRecord(new OPTRecord(payload, 0, 0), Section.ADDITIONAL);
    }
    return (Question) Received.read(message.toWire(Answer.MAX_BYTES));
  }

  private static List<Record> addresses(int count) {
    return IntStream.range(0, count).<Record>mapToObj(i ->
        new ARecord(WEB, DClass.IN, 5, InetAddress.ofLiteral("10.0." + i / 250 + "." + (i % 250 + 1)))).toList();
  }

  @Test
  void responseMatchesQuery() throws IOException {
    Question question = question(0);
    Message answer = new Message(Answer.authoritative(question, addresses(3), List.of(), question.packetLimit()));

    assertThat(answer.getHeader().getID()).isEqualTo(question.message().getHeader().getID());
    assertThat(answer.getHeader().printFlags()).isEqualTo("qr aa rd ra ");
    assertThat(answer.getQuestion()).hasToString(question.queried().toString());
    assertThat(answer.getSection(Section.ANSWER)).hasSize(3);
    assertThat(answer.getOPT()).isNull();
  }

  @Test
  void aPacketHoldsAsManyRecordsAsTheClientTakes() throws IOException {
    for (int payload : new int[] {0, 100, 1232, 4096}) {
      Question question = question(payload);
      int limit = Math.max(512, payload);
      byte[] packet = Answer.authoritative(question, addresses(1000), List.of(), question.packetLimit());
      Message answer = new Message(packet);

      assertThat(packet.length).isBetween(limit - 27, limit); // a record takes 16 bytes, options 11
      assertThat(answer.getHeader().getFlag(Flags.TC)).isTrue();
      assertThat(answer.getSection(Section.ANSWER)).hasSizeGreaterThan(27);
      assertThat(answer.getOPT() != null).isEqualTo(payload > 0);
    }
  }

  @Test
  void tcpResponseIsComplete() throws IOException {
    Message answer = new Message(Answer.authoritative(question(0), addresses(1000), List.of(), Answer.MAX_BYTES));

    assertThat(answer.getHeader().getFlag(Flags.TC)).isFalse();
    assertThat(answer.getSection(Section.ANSWER)).hasSize(1000);
  }

  @Test
  void forwardsUpstreamResponseUnchangedOrTruncated() throws IOException {
    Question theirs = question(0);
    byte[] answer = Answer.authoritative(theirs, addresses(100), List.of(), Answer.MAX_BYTES);
    Question ours = question(0);

    byte[] whole = Answer.forwarded(ours, answer, Answer.MAX_BYTES);
    assertThat(whole).hasSameSizeAs(answer);
    assertThat(new Message(whole).getHeader().getID()).isEqualTo(ours.message().getHeader().getID());

    byte[] part = Answer.forwarded(ours, answer, 512);
    assertThat(part.length).isBetween(485, 512);
    assertThat(new Message(part).getHeader().getFlag(Flags.TC)).isTrue();
    assertThat(new Message(Answer.forwarded(ours, new byte[600], 512)).getRcode()).isEqualTo(Rcode.SERVFAIL);
  }
}
