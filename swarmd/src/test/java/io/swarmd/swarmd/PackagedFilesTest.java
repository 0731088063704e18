package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmd.check.CheckCommand;
import io.swarmd.swarmd.dump.Dump;
import io.swarmd.swarmd.flags.ConfigurationFile;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.leave.CleanCommand;
import io.swarmd.swarmd.leave.LeaveCommand;
import io.swarmd.swarmd.release.LargerStepException;
import io.swarmd.testtools.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The packages contain a configuration file and man pages that describe each flag with the text of {@code --help}; {@code
 * -Dmanual.write=true} updates them.
 */
class PackagedFilesTest {

  private static final Path FILES = Checkout.file("swarmd/packaging/files");
  private static final Path CONFIGURATION = FILES.resolve("etc/swarmd/swarmd.conf");
  /** Flags that are set for an installed node: docker's commands reach it, and its tasks survive its restart. */
  private static final Set<String> SET = Set.of("--listen-engine-api fd://", "--live-restore");
  private static final Set<String> COMMAND_LINE_ONLY = Set.of(
      "--config-file", "--dry-run", "--help", "--version", "--listen-debug");
  private static final String WRAPPED = "(.{1,116})(?: |$)";
  private static final List<String> HEAD = List.of(
      "# What swarmd is started with: flags as on its command line, one a line. Remove the # before a flag to set it,",
      "# and its value after it. Then: systemctl restart swarmd",
      "#",
      "# As it is, swarmd waits for 'docker swarm init' or 'docker swarm join' on /run/swarmd-docker.sock. Without the line",
      "# --listen-engine-api it founds a swarm when it starts, or joins the one of --join-addr.");

  static Stream<ManPage> pages() {
    return Stream.of(
        new ManPage(new Options(), List.of(
            ".TP", "/etc/swarmd/swarmd.conf", "Flags of the service, one a line.",
            ".TP", "/var/lib/swarmd", "The state of this node."),
            List.of("swarmd-check(8)", "swarmd-leave(8)", "swarmd-clean(8)", "swarmd-dump(8)", "swarmctl(1)")),
        new ManPage(new CheckCommand(), List.of(), List.of("swarmd(8)")),
        new ManPage(new CleanCommand(), List.of(), List.of("swarmd(8)")),
        new ManPage(new LeaveCommand(), List.of(), List.of("swarmd(8)")),
        new ManPage(new Dump(), List.of(), List.of("swarmd(8)")));
  }

  private static void assertContent(Path file, String text) throws IOException {
    if (Boolean.getBoolean("manual.write")) {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
    } else {
      assertThat(file).as(file + " is not what 'swarmd --help' says; renew it and commit it: "
          + "mvn -q test -pl swarmd -Dtest=PackagedFilesTest -Dmanual.write=true").hasContent(text);
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void manPagesMatchHelpForEveryFlag(ManPage page) throws IOException {
    assertContent(FILES.resolve("usr/share/man/man8").resolve(page.file()), page.text());
  }

  @Test
  void theConfigurationFileHasEveryFlag() throws IOException {
    List<String> lines = new ArrayList<>(HEAD);
    for (FlagText flag : FlagText.all(new Options())) {
      if (!COMMAND_LINE_ONLY.contains(flag.names().getLast())) {
        lines.add("");
        lines.addAll(flag.does().replaceAll(WRAPPED, "# $1\n").lines().toList());
        lines.add(SET.stream().filter(set -> set.split(" ")[0].equals(flag.names().getLast())).findFirst()
            .orElse("#" + flag.line()));
      }
    }
    assertContent(CONFIGURATION, String.join("\n", lines) + "\n");
  }

  /** A waiting docker command would start the service again through its socket. */
  @Test
  void systemdDoesNotRestartADaemonThatRefusedALargerStep() {
    Path units = FILES.resolve("usr/lib/systemd/system");
    assertThat(units.resolve("swarmd.service")).content()
        .contains("\nRestartPreventExitStatus=" + LargerStepException.EXIT_CODE + "\n");
    assertThat(units.resolve("swarmd.socket")).content().contains("\nFlushPending=yes\n");
  }

  @Test
  void anInstalledNodeIsStartedWithTheFile() {
    assertThat(ConfigurationFile.prependTo(CONFIGURATION, List.of())).containsExactlyInAnyOrderElementsOf(
        SET.stream().map(line -> line.replace(' ', '=')).toList());
  }
}
