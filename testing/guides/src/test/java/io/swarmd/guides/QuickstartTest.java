package io.swarmd.guides;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the README's first command as root, with the programs of this build. {@code .ci/run} also runs it as an ordinary user
 * where nothing is installed.
 */
@Needs({Tools.ROOT, "ip", "nft", "nsenter", "unshare", "curl", "docker", "perl", "ps"})
class QuickstartTest {

  private static final String WEB_UI = "The web UI: ";
  /** The script's own timeouts expire first. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  @TempDir private Path directory;
  private Path base;
  private Machine machine;

  @BeforeEach
  void startMachine() {
    base = directory.resolve("a swarm");
    machine = Machine.start("laptop", directory);
  }

  @AfterEach
  void stopMachine() {
    machine.close();
  }

  @Test
  @Tag("on-change")
  void healsAfterAnInterruptedRunAndWithItsPortTaken() throws IOException {
    interruptOnceTheFirstManagerRuns();
    awaitNoProcess();
    Daemon other = machine.daemon(directory.resolve("other"),
        List.of("perl", "-MIO::Socket::INET", "-e", "$taken = IO::Socket::INET->new(LocalPort => 24280, Listen => 1); sleep"));
    await("the port is taken").until(() -> machine.run("bash", "-c", ": < /dev/tcp/127.0.0.1/24280").succeeded());

    String output = quickstart().orFail();
    String page = link(output);
    assertThat(output).containsSubsequence("stack deploy --timeout", "ClassNotFoundException: NoSuchPage", "exit code 255",
        "on worker2: hits_page", "stack history hits", "restored revision").doesNotContain("stops before its new version starts");
    assertThat(output.substring(output.indexOf("The swarm has healed"))).containsPattern("on worker2: hits_page\\S+ answers");
    assertThat(machine.run("curl", "-sf", page).orFail()).contains("<title>");
    assertThat(machine.run("curl", "-s", page.replaceFirst("#.*", "api/changes")).orFail()).contains("one-time link");
    assertThat(Files.getPosixFilePermissions(base.resolve("web"))).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    String docker = output.lines().filter(line -> line.startsWith("   docker ")).findFirst().orElseThrow();
    assertThat(machine.run("sh", "-c", docker).orFail()).containsPattern("hits_page .* 4/4")
        .containsPattern("hits_counter .* 1/1");
    assertThat(quickstart("run", "curl", "-s", "http://10.88.0.15:8080/").orFail()).contains(" answers ");
    assertThat(quickstart("status").orFail()).contains(" hits_page ", WEB_UI + page);
    assertThat(quickstart().orFail()).startsWith("The swarm of the last run is still there").contains(WEB_UI + page);
    String[] pageAndSecret = link(quickstart("web").orFail()).split("#link=");
    assertThat(machine.run("curl", "-s", "-H", "Content-Type: application/json", "-d",
        "{\"secret\":\"" + pageAndSecret[1] + "\"}", pageAndSecret[0] + "api/login/link").orFail()).contains("\"key\"");

    machine.run("bash", "-c", "read -r pid _ < \"$0\"; kill -KILL $pid", base.resolve("web/process").toString()).orFail();
    assertThat(quickstart().text()).contains("is still there, but does not answer");

    other.kill();
    assertThat(quickstart("stop").orFail()).contains("worker2 stopped");
    awaitNoProcess();
    assertThat(machine.run("curl", "-sf", page).succeeded()).isFalse();
    assertThat(quickstart("stop").orFail()).isEqualTo("No swarm runs.");
  }

  @Test
  void reportsWhyNodeCannotStart() {
    ProcessBuilder command = machine.command(commandLine());
    command.environment().put("SWARMD_JAVA_OPTS", "-XX:+NoSuchOption");
    Output output = Output.of(command);
    assertThat(output.exitCode()).isEqualTo(1);
    assertThat(output.text()).contains("manager1 has exited", "Unrecognized VM option 'NoSuchOption'");
    awaitNoProcess();
  }

  @Test
  void keepsADirectoryWithOtherFiles() throws IOException {
    Path notes = Files.writeString(Files.createDirectory(base).resolve("notes"), "mine");
    Output output = quickstart();
    assertThat(output.exitCode()).isEqualTo(1);
    assertThat(output.text()).contains("set QUICKSTART_DIR to a new directory");
    assertThat(notes).hasContent("mine");
  }

  private static String link(String output) {
    return output.lines().filter(line -> line.startsWith(WEB_UI)).findFirst().orElseThrow().substring(WEB_UI.length());
  }

  /** Sends SIGINT to the script's process group, as Ctrl-C does. */
  private void interruptOnceTheFirstManagerRuns() throws IOException {
    Path log = directory.resolve("interrupted");
    Daemon script = machine.daemon(log, commandLine());
    await("the first manager is started").until(() -> Files.exists(base.resolve("manager1/state")));
    assertThat(quickstart().text()).contains("another quickstart is in progress");
    machine.run("bash", "-c", "read -r pid _ < \"$0\"; kill -INT -- -$pid", base.resolve("script/process").toString()).orFail();
    await("the script exits").until(() -> !script.isAlive());
    assertThat(Files.readString(log)).contains("stopped all that it had started");
  }

  /** Apart from zombies, only the machine's first process is left, and the one that lists them. */
  private void awaitNoProcess() {
    await("no process is left").untilAsserted(() -> assertThat(machine.run("ps", "-eo", "s=,args=").orFail().lines())
        .filteredOn(process -> !process.startsWith("Z")).hasSize(2));
  }

  private Output quickstart(String... arguments) {
    return Output.of(machine.command(commandLine(arguments)), new byte[0], TIMEOUT);
  }

  private List<String> commandLine(String... arguments) {
    List<String> command = new ArrayList<>(List.of("setsid", "env", "--default-signal=INT", "QUICKSTART_DIR=" + base,
        "QUICKSTART_BUILD=no", Checkout.file("bin/quickstart").toString()));
    command.addAll(List.of(arguments));
    return command;
  }
}
