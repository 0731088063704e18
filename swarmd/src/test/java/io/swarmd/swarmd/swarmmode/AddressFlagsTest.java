package io.swarmd.swarmd.swarmmode;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressFlagsTest {

  @TempDir
  private Path directory;

  @Test
  void requestedAddressesSurviveRestart() {
    AddressFlags asked = new AddressFlags(directory, Map.of());
    asked.choose("192.0.2.5", "198.51.100.5:7000", "eth1");
    asked.remember();

    AddressFlags again = new AddressFlags(directory, Map.of());

    assertThat(again.flags()).containsExactly("--listen-remote-api", "192.0.2.5:2377", "--advertise-remote-api",
        "198.51.100.5:7000", "--data-path-addr", "eth1");
    assertThat(again.advertisedHost()).isEqualTo("198.51.100.5");
  }

  @Test
  void strayPastedCharactersAreIgnored() {
    assertThat(AddressFlags.withPort("10.0.0.1:4242\r\n")).isEqualTo("10.0.0.1:4242");
    assertThat(new AddressFlags(directory, Map.of()).choose("10.0.0.1\r", " '10.0.0.2'", ""))
        .containsExactly("--listen-remote-api", "10.0.0.1:2377", "--advertise-remote-api", "10.0.0.2:2377");
  }

  @ParameterizedTest
  @CsvSource({
      "0.0.0.0:2377, 2001:db8::5, '[::]:2377 [2001:db8::5]:2377', 2001:db8::5",
      "0.0.0.0:2377, [2001:db8::5]:7000, '[::]:2377 [2001:db8::5]:7000', 2001:db8::5",
      "[2001:db8::5]:7000, 2001:db8::5:7, '[2001:db8::5]:7000 [2001:db8::5:7]:7000', 2001:db8::5:7",
      "0.0.0.0:7000, 192.0.2.5, '0.0.0.0:7000 192.0.2.5:7000', 192.0.2.5",
      "lo, lo:7000, '127.0.0.1:2377 127.0.0.1:7000', 127.0.0.1"})
  void bothFamiliesAreTakenAsUsersWriteThem(String listen, String advertise, String flags, String own) {
    AddressFlags addresses = new AddressFlags(directory, Map.of());
    String[] chosen = flags.split(" ");
    assertThat(addresses.choose(listen, advertise, ""))
        .containsExactly("--listen-remote-api", chosen[0], "--advertise-remote-api", chosen[1]);
    assertThat(addresses.advertisedHost()).isEqualTo(own);
    assertThat(AddressFlags.withPort("2001:db8::5:7")).isEqualTo("[2001:db8::5:7]:2377");
  }

  /** The daemon itself may have been started with one. */
  @Test
  void omittedDataPathAddressAddsNoFlag() {
    assertThat(new AddressFlags(directory, Map.of()).choose("", "", "")).containsExactly("--listen-remote-api", "0.0.0.0:2377");
  }

  /** Docker sends all addresses and the default port when the user gave none. */
  @ParameterizedTest
  @CsvSource({
      "192.0.2.5:4242, '', '', 192.0.2.5:2377",
      "192.0.2.5:4242, '', 198.51.100.5, 192.0.2.5:2377",
      "192.0.2.5:4242, '', 127.0.0.1, 127.0.0.1:2377",
      "192.0.2.5:4242, 203.0.113.5:7000, '', 192.0.2.5:4242",
      "[2001:db8::5]:4242, '', '', [2001:db8::5]:2377",
      "0.0.0.0:4242, '', '', 0.0.0.0:2377"})
  void aDaemonThatWasGivenOneAddressDoesNotListenOnAll(String own, String advertised, String advertise, String listened) {
    Map<String, String> daemons = advertised.isEmpty() ? Map.of("--listen-remote-api", own)
        : Map.of("--listen-remote-api", own, "--advertise-remote-api", advertised);
    assertThat(new AddressFlags(directory, daemons).choose("0.0.0.0:2377", advertise, ""))
        .startsWith("--listen-remote-api", listened);
    assertThat(new AddressFlags(directory, daemons).choose("192.0.2.7", advertise, ""))
        .startsWith("--listen-remote-api", "192.0.2.7:2377");
  }

  @Test
  void commandLineOverridesSavedAddress() {
    Map<String, String> service = Map.of("--listen-remote-api", "192.0.2.5:4242");
    AddressFlags asked = new AddressFlags(directory, service);
    asked.choose("0.0.0.0:2377", "192.0.2.5", "192.0.2.5");
    asked.remember();
    assertThat(new AddressFlags(directory, service).flags()).isEqualTo(asked.flags());
    assertThat(new AddressFlags(directory, Map.of()).flags()).isEqualTo(asked.flags());

    AddressFlags moved = new AddressFlags(directory, Map.of("--listen-remote-api", "192.0.2.6:2377"));
    assertThat(moved.flags()).containsExactly("--listen-remote-api", "192.0.2.6:2377");
    assertThat(moved.advertisedHost()).isEqualTo("192.0.2.6");
    moved.rememberAgain();
    assertThat(new AddressFlags(directory, Map.of()).flags()).isEqualTo(moved.flags());
    assertThat(new AddressFlags(directory, Map.of("--advertise-remote-api", "[2001:db8::6]:2377")).flags())
        .containsExactly("--listen-remote-api", "192.0.2.6:2377", "--advertise-remote-api", "[2001:db8::6]:2377");
  }

  @Test
  void withoutASavedCommandLineAllOfItsAddressesApply() throws IOException {
    Path file = directory.resolve("engine-api.flags");
    Map<String, String> service = Map.of("--listen-remote-api", "127.0.0.1:4242");
    Files.write(file, List.of("--listen-remote-api", "0.0.0.0:2377", "--advertise-remote-api", "192.0.2.5:2377"));
    assertThat(new AddressFlags(directory, service).flags()).containsExactly("--listen-remote-api", "127.0.0.1:4242");
  }

  @Test
  void damagedAddressesAreSetAside(@TempDir Path state) throws IOException {
    Files.write(state.resolve("engine-api.flags"), new byte[] {(byte) 0xFF, '\n', 0});
    assertThat(new AddressFlags(state, Map.of()).flags()).isEmpty();
    assertThat(state.resolve("damaged/engine-api.flags")).exists();
  }
}
