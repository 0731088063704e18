package io.swarmd.swarmd.swarmmode;

import static io.swarmd.swarmd.swarmmode.RememberedAddresses.ADVERTISE;
import static io.swarmd.swarmd.swarmmode.RememberedAddresses.DATA_PATH;
import static io.swarmd.swarmd.swarmmode.RememberedAddresses.LISTEN;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangedAddressTest {

  private static final Map<String, String> CHOSEN = Map.of(LISTEN, "0.0.0.0:2377", ADVERTISE, "10.0.0.1:2377");

  @TempDir private Path directory;

  private RememberedAddresses on(String machine) {
    return new RememberedAddresses(directory, () -> InterfaceAddresses.parse(machine.replace(';', '\n')));
  }

  private Map<String, String> start(String machine) {
    Map<String, String> effective = on(machine).effective(Map.of());
    on(machine).write(effective, Map.of());
    return effective;
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
      "replaced, 10.0.0.1 eth0, 10.0.0.2 eth0;fd00::2 eth0;10.1.0.1 eth1, 10.0.0.2",
      "added, 10.0.0.1 eth0, 10.0.0.1 eth0;10.0.0.2 eth0, 10.0.0.1",
      "behind NAT, 10.9.0.1 eth0, 10.9.0.2 eth0, 10.0.0.1",
      "ambiguous, 10.0.0.1 eth0, 10.0.0.2 eth0;10.0.0.3 eth0, 10.0.0.1",
      "floating address, 10.0.0.1 eth0;10.0.0.2 eth0, 10.0.0.2 eth0, 10.0.0.1",
      "private network down, 10.0.0.1 wg0;192.0.2.1 eth0, 192.0.2.2 eth0, 10.0.0.1"})
  void followsOnlyAReplacement(String name, String before, String now, String advertised) {
    on(before).write(CHOSEN, Map.of());
    assertThat(start(now)).as(name).isEqualTo(Map.of(LISTEN, "0.0.0.0:2377", ADVERTISE, advertised + ":2377"));
  }

  @Test
  void followsRepeatedlyAndAfterAStartWithoutNetwork() {
    on("fd00::1 eth0").write(Map.of(LISTEN, "[fd00::1]:7000", DATA_PATH, "fd00::1"), Map.of());
    start("fd00::2 eth0");
    start("");
    assertThat(start("fd00::3 eth0")).isEqualTo(Map.of(LISTEN, "[fd00::3]:7000", DATA_PATH, "fd00::3"));
  }

  @Test
  void keepsTheFlagsOfTheDaemon() {
    on("10.0.0.1 eth0").write(CHOSEN, CHOSEN);
    assertThat(on("10.0.0.2 eth0").effective(CHOSEN)).isEqualTo(CHOSEN);
  }
}
