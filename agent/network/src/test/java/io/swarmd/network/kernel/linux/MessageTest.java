package io.swarmd.network.kernel.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.MacAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.AlphaChars;
import net.jqwik.api.constraints.StringLength;
import org.junit.jupiter.api.Test;

/** Tests that messages are read as they were written. Needs no kernel. */
class MessageTest {

  private static ByteBuffer sent(Message message, int sequence) {
    return ByteBuffer.wrap(message.encode(sequence)).order(ByteOrder.nativeOrder());
  }

  @Property(edgeCases = EdgeCasesMode.NONE)
  void attributesAreReadAsTheyWereWritten(@ForAll int number, @ForAll @AlphaChars @StringLength(max = 40) String text,
      @ForAll long high, @ForAll long low) {
    IpAddress ipv4 = IpAddress.ofIpv4(low);
    IpAddress ipv6 = new IpAddress(high | 1, low);
    MacAddress mac = new MacAddress(low & (1L << 48) - 1);
    Message message = new Message(99, 0).bytes(1, 2, 3, 4)
        .attribute(1, text)
        .nested(2, inside -> inside.attribute(1, number).attribute(3, ipv4))
        .attribute(4, ipv6)
        .attribute(5, mac.bytes());
    Attributes read = new Attributes(sent(message, 7), Message.HEADER_BYTES + 4);
    assertThat(read.text(1)).contains(text);
    assertThat(read.nested(2).integer(1)).isEqualTo(number);
    assertThat(read.nested(2).address(3)).contains(ipv4);
    assertThat(read.address(4)).contains(ipv6);
    assertThat(read.mac(5)).contains(mac);
    assertThat(read.has(3)).isFalse();
    assertThat(read.nested(9).text(1)).isEmpty();
  }

  @Property
  void parsesArbitraryBytes(@ForAll byte[] bytes, @ForAll int type) {
    assertThatCode(() -> new Attributes(ByteBuffer.wrap(bytes), 0).nested(type & 7).has(type & 7))
        .doesNotThrowAnyException();
  }

  @Test
  void matchesResponsesToRequests() {
    List<Integer> data = new ArrayList<>();
    Exchange exchange = new Exchange(10, 2, each -> data.add(each.type()));
    exchange.receive(sent(new Message(2, 0).integers(-13), 9));
    exchange.receive(sent(new Message(16, 0).integers(5), 10));
    assertThat(exchange.isComplete()).isFalse();
    exchange.receive(sent(new Message(2, 0).integers(-17), 11));
    exchange.receive(sent(new Message(3, 0).integers(0), 10));
    assertThat(exchange.isComplete()).isTrue();
    assertThat(exchange.responses()).extracting(Exchange.Response::errno).containsExactly(0, 17);
    assertThat(data).containsExactly(16);
  }

  @Test
  void detectsInterruptedDump() {
    int changed = 0x10;
    Exchange exchange = new Exchange(1, 1, each -> { });
    exchange.receive(sent(new Message(16, changed), 1));
    exchange.receive(sent(new Message(3, 0).integers(0), 1));
    assertThat(exchange.responses()).extracting(Exchange.Response::errno).containsExactly(Errno.EINTR);
  }
}
