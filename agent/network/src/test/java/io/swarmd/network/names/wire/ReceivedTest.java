package io.swarmd.network.names.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.network.names.wire.Received.Ignored;
import io.swarmd.network.names.wire.Received.Question;
import io.swarmd.network.names.wire.Received.Rejected;
import java.io.IOException;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Header;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Opcode;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class ReceivedTest {

  private static Message question() {
    Message message = Message.newQuery(Record.newRecord(Name.fromConstantString("web."), Type.A, DClass.IN));
    message.addRecord(new OPTRecord(1232, 0, 0), Section.ADDITIONAL);
    // A damaged name may point to these bytes, so a random id would change what the property tries.
    message.getHeader().setID(4711);
    return message;
  }

  private static int errorCode(byte[] bytes) throws IOException {
    return new Header(((Rejected) Received.read(bytes)).answer()).getRcode();
  }

  @Test
  void rejectsUnsupportedQueries() throws IOException {
    Message two = question();
    two.addRecord(two.getQuestion(), Section.QUESTION);
    assertThat(errorCode(two.toWire(512))).isEqualTo(Rcode.FORMERR);
    assertThat(errorCode(new Message(7).toWire(512))).isEqualTo(Rcode.FORMERR);
    Message notify = question();
    notify.getHeader().setOpcode(Opcode.NOTIFY);
    assertThat(errorCode(notify.toWire(512))).isEqualTo(Rcode.NOTIMP);
  }

  @Test
  void ignoresResponses() {
    Message answer = question();
    answer.getHeader().setFlag(Flags.QR);
    assertThat(Received.read(answer.toWire(512))).isEqualTo(new Ignored());
    assertThat(Received.read(new byte[11])).isEqualTo(new Ignored());
  }

  /** Generates random bytes, and valid queries with some changed bytes, which get further in the parser. */
  @Provide
  Arbitrary<byte[]> packets() {
    Arbitrary<byte[]> any = Arbitraries.bytes().array(byte[].class).ofMaxSize(600);
    Arbitrary<byte[]> damaged = Combinators.combine(
        Arbitraries.integers().between(2, 40).list().ofMaxSize(4), Arbitraries.bytes().list().ofSize(4)).as((places, bytes) -> {
          byte[] packet = question().toWire(512);
          for (int i = 0; i < places.size(); i++) {
            packet[places.get(i) % packet.length] = bytes.get(i);
          }
          return packet;
        });
    return Arbitraries.oneOf(any, damaged);
  }

  @Property(tries = 5000)
  void neverThrowsOnArbitraryInput(@ForAll("packets") byte[] packet) throws IOException {
    switch (Received.read(packet)) {
      case Ignored noise -> { }
      case Rejected refused -> assertThat(new Header(refused.answer()).getID()).isEqualTo(new Header(packet).getID());
      case Question question -> {
        byte[] answer = Answer.authoritative(question, List.of(question.queried()), List.of(), question.packetLimit());
        assertThat(answer.length).isBetween(Header.LENGTH, question.packetLimit());
        assertThat(new Header(answer).getFlag(Flags.QR)).isTrue();
        assertThat(new Header(Answer.failure(question)).getRcode()).isEqualTo(Rcode.SERVFAIL);
        assertThat(Answer.forwarded(question, packet, 512)).hasSizeGreaterThanOrEqualTo(Header.LENGTH);
      }
    }
  }
}
