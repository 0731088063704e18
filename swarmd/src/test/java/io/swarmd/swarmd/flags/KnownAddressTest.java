package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.identity.remote.KnownManager;
import java.util.List;
import org.junit.jupiter.api.Test;

class KnownAddressTest {

  private static final KnownManager HERE = new KnownManager("m1", "127.0.0.1:2377");

  @Test
  void workerIsKnownByItsSourceAddress() {
    assertThat(KnownAddress.of("w1", List.of(new KnownManager("m0", "odd"), HERE)))
        .isEqualTo("127.0.0.1");
    assertThat(KnownAddress.of("w1", List.of())).isEmpty();
  }

  @Test
  void aManagerIsKnownByItsAdvertisedAddress() {
    assertThat(KnownAddress.of("m2", List.of(HERE, new KnownManager("m2", "[2001:db8::5]:2377"))))
        .isEqualTo("2001:db8::5");
  }

  @Test
  void aManagerAdvertisesTheAddressFromWhichItReachesOthers() {
    assertThat(KnownAddress.toAdvertise("m2", List.of())).isEmpty();
    assertThat(KnownAddress.toAdvertise("m2", List.of(new KnownManager("m2", "127.0.0.1:2377")))).isEmpty();
    assertThat(KnownAddress.toAdvertise("m2", List.of(new KnownManager("", "127.0.0.1:2377")))).contains("127.0.0.1");
    assertThat(KnownAddress.toAdvertise("m2", List.of(HERE, new KnownManager("m2", "localhost:2377"))))
        .as("the address advertised before").contains("localhost");
    assertThat(KnownAddress.toAdvertise("m2", List.of(HERE, new KnownManager("m2", "192.0.2.5:2377"))))
        .as("an address that this machine has lost").contains("127.0.0.1");
  }
}
