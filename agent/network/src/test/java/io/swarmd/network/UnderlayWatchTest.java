package io.swarmd.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.kernel.FakeKernel;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.overlay.Underlay;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class UnderlayWatchTest {

  private static final IpAddress ANNOUNCED = IpAddress.parse("192.0.2.1").orElseThrow();
  private static final LinkAddress HELD = new LinkAddress("eth9", ANNOUNCED, 24);

  private final FakeKernel kernel = new FakeKernel();
  private final UnderlayWatch watch = new UnderlayWatch(() -> ANNOUNCED, kernel.own(), () -> { });

  @Test
  @Tag("gossip-29")
  void rejectsNonLocalAddress() {
    assertThatThrownBy(watch::refresh).hasMessageContaining("no interface of this node has the address 192.0.2.1");
  }

  @Test
  @Tag("gossip-29")
  void reportsLostAddressOnce() {
    ListAppender<ILoggingEvent> said = new ListAppender<>();
    said.start();
    ((Logger) LoggerFactory.getLogger(UnderlayWatch.class)).addAppender(said);
    kernel.own().addBridge(HELD.link());
    kernel.own().change(List.of(), List.of(new Link(HELD.link(), 1500, Optional.empty(), Optional.empty()), HELD));
    watch.refresh();
    kernel.own().change(List.of(HELD), List.of());

    assertThat(watch.refresh().address()).isEqualTo(ANNOUNCED);
    watch.refresh();

    assertThat(said.list).extracting(ILoggingEvent::getFormattedMessage).singleElement().asString()
        .contains("192.0.2.1", "cannot reach");
  }

  @Test
  @Tag("data-plane-22")
  void theFirstAddressReplacesTheLoopbackAddressForGood() {
    AtomicReference<IpAddress> found = new AtomicReference<>(IpAddress.LOOPBACK);
    UnderlayWatch laptop = new UnderlayWatch(found::get, kernel.own(), () -> { });
    assertThat(laptop.findFirstAddress(List.of())).isFalse();

    kernel.own().addBridge(HELD.link());
    kernel.own().change(List.of(), List.of(new Link(HELD.link(), 1400, Optional.empty(), Optional.empty()), HELD));
    assertThat(laptop.findFirstAddress(List.of())).as("any bridge of this machine has an address").isFalse();
    found.set(ANNOUNCED);
    assertThat(laptop.findFirstAddress(List.of())).isTrue();

    kernel.own().change(List.of(HELD), List.of());
    found.set(IpAddress.LOOPBACK);
    assertThat(laptop.refresh()).isEqualTo(new Underlay(ANNOUNCED, 1400));
  }
}
