package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TunnelOptionsTest {

  private static TunnelOptions read(String... flags) {
    return Options.read(List.of(flags)).tunnel;
  }

  @ParameterizedTest
  @CsvSource({
      "example.com, example.com:51820", "example.com:7000, example.com:7000", "203.0.113.5, 203.0.113.5:51820",
      "2001:db8::5, [2001:db8::5]:51820", "[2001:db8::5], [2001:db8::5]:51820", "[2001:db8::5]:7000, [2001:db8::5]:7000"})
  void thePortMayBeLeftOut(String given, String outside) {
    assertThat(read("--tunnel-addr", given).external()).hasToString("Optional[" + outside + "]");
  }

  @Test
  void externalPortDefaultsToTunnelPort() {
    assertThat(read("--tunnel-addr", "example.com", "--tunnel-port", "7000").external())
        .hasToString("Optional[example.com:7000]");
  }

  @Test
  void noneTurnsTunnelsOff() {
    assertThat(read("--tunnel-addr", "none").isOff()).isTrue();
    assertThat(read("--tunnel-addr", "none").external()).isEmpty();
    assertThat(read().isOff()).isFalse();
  }
}
