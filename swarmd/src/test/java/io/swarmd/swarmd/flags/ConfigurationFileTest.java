package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationFileTest {

  @TempDir private Path directory;

  private Path saved(byte[] text) throws IOException {
    return Files.write(directory.resolve("swarmd.conf"), text);
  }

  @Test
  void flagsAreReadHoweverTheFileWasSaved() throws IOException {
    String text = "\ufeff# remarks\r\n\r\n  --hostname \"web\"\r\n--log-level=warn\r\n#--executor hollow\r\n--live-restore\r\n";
    for (byte[] file : List.of(text.getBytes(StandardCharsets.UTF_8), text.getBytes(StandardCharsets.UTF_16LE))) {
      Options read = Options.read(ConfigurationFile.prependTo(saved(file), List.of()));
      assertThat(read.hostname).isEqualTo("web");
      assertThat(read.logLevel).isEqualTo("warn");
      assertThat(read.executor).isEqualTo("auto");
      assertThat(read.liveRestore).isTrue();
    }
  }

  @Test
  void commentsMayFollowAFlagAndLinesMayEndWithCarriageReturns() throws IOException {
    String text = "# remarks\r--hostname m#1 # not --autolock\r--live-restore\t# on\r--state-dir \"/srv/a #2\" # big disk\r";

    assertThat(ConfigurationFile.prependTo(saved(text.getBytes(StandardCharsets.UTF_8)), List.of()))
        .containsExactly("--hostname=m#1", "--live-restore", "--state-dir=/srv/a #2");
  }

  @Test
  void commandLineTakesPrecedence() throws IOException {
    Path file = saved("--hostname a\n--excluded-subnets 10.1.0.0/16".getBytes(StandardCharsets.UTF_8));
    assertThat(Options.read(ConfigurationFile.prependTo(file, List.of("--hostname", "b"))).hostname).isEqualTo("b");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "hostname web                  | , line 2: 'hostname web' is not a flag: write one per line, such as --log-level info",
      "--hostnam web                 | , line 2: Unknown option: '--hostnam=web'",
      "--election-tick soon          | , line 2: Invalid value for option '--election-tick': 'soon' is not an int",
      "--hostname                    | , line 2: Missing required parameter for option '--hostname' (NAME)",
      "--hostname m1 --live-restore  | , line 2: --live-restore is a second flag: write one per line",
      "--live-restore --hostname=m1  | , line 2: --hostname is a second flag: write one per line",
      "--hostname # the first        | , line 2: Missing required parameter for option '--hostname' (NAME)",
      "--help                        | , line 2: --help is for the command line only",
      "--config-file other           | , line 2: --config-file is for the command line only",
      "--log-level info              | : option '--log-level' (LEVEL) should be specified only once"})
  void errorsAreReportedWithTheirLine(String line, String message) throws IOException {
    Path file = saved(("--log-level warn\n" + line).getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> ConfigurationFile.prependTo(file, List.of())).isInstanceOf(InvalidOption.class)
        .hasMessage(file + message);
  }

  @Test
  void aMissingFileIsNamed() {
    assertThatThrownBy(() -> ConfigurationFile.prependTo(directory.resolve("none"), List.of()))
        .hasMessage("--config-file: there is no file " + directory.resolve("none"));
  }
}
