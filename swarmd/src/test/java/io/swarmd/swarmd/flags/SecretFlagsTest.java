package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.OptionSpec;

class SecretFlagsTest {

  @TempDir
  private Path directory;

  private String file(String content) throws IOException {
    return Files.writeString(directory.resolve("file"), content).toString();
  }

  private void assertRejected(String file, String reason) {
    List<String> arguments = List.of("--state-dir=" + directory, "--join-token-file", file);
    assertThatThrownBy(() -> SecretFlags.withValues(arguments)).isInstanceOf(InvalidOption.class)
        .hasMessageStartingWith("--join-token-file").hasMessageEndingWith(reason).hasMessageNotContaining("SWMTKN");
  }

  @Test
  void filesAreReplacedWithTheirValues() throws IOException {
    String file = file("\ufeffSWMKEY-1-a\r\n");
    assertThat(SecretFlags.withValues(List.of("--unlock-key-file", file, "--config-file", "x", "--restore-key-file=" + file)))
        .containsExactly("--unlock-key=SWMKEY-1-a", "--config-file", "x", "--restore-key=SWMKEY-1-a");
  }

  /** Without a token, a node would create a swarm of its own. */
  @Test
  void aFileMustHoldOneValue() throws IOException {
    assertRejected(file("\n"), "is empty");
    assertRejected(file("SWMTKN-1-a\nSWMTKN-1-b\n"), "holds more than one key or token");
    assertRejected(directory.resolve("missing").toString(), "missing");
    assertRejected("SWMTKN-1-a", "takes a file, not its content");
  }

  @Test
  void aMemberRestartsWithoutTheFilesThatItHasUsed() throws IOException {
    Path certificates = Files.createDirectory(directory.resolve("certificates"));
    for (String name : List.of("swarm-node.crt", "swarm-node.key", "swarm-root-ca.crt")) {
      Files.writeString(certificates.resolve(name), "content");
    }
    String state = "--state-dir=" + directory;
    String deleted = directory.resolve("deleted").toString();
    assertThat(SecretFlags.withValues(List.of(state, "--join-token-file", deleted, "--restore-key-file", deleted)))
        .containsExactly(state);
    assertThatThrownBy(() -> SecretFlags.withValues(List.of(state, "--unlock-key-file", deleted)))
        .hasMessageContaining("there is no file");
  }

  /** Under systemd, standard input is a listening socket. */
  @Test
  void theConfigurationFileCannotNameStandardInput() throws IOException {
    Path file = Path.of(file("--unlock-key-file -\n"));
    assertThatThrownBy(() -> ConfigurationFile.prependTo(file, List.of())).hasMessageContaining("on the command line only");
  }

  @Test
  void everyFlagWithAKeyOrTokenHasAFileAndIsHiddenByTheLauncher() throws IOException {
    List<OptionSpec> flags = Options.newParser(new Options()).getCommandSpec().options();
    assertThat(flags).filteredOn(flag -> flag.paramLabel().matches("KEY|TOKEN|PASSWORD|SECRET")).map(OptionSpec::longestName)
        .containsExactlyInAnyOrderElementsOf(SecretFlags.NAMES);
    for (String name : SecretFlags.NAMES) {
      assertThat(flags).map(OptionSpec::longestName).contains(name + "-file");
      assertThat(Files.readString(Checkout.file("bin/swarmd-secrets.sh"))).contains(name);
    }
  }
}
