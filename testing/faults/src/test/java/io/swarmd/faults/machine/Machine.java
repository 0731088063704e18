package io.swarmd.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A Debian machine of {@code swarmd/packaging/test/machines}.
 *
 * @param settings the variables of that script
 */
record Machine(int number, Map<String, String> settings) {

  static final Path ROOT = Checkout.ROOT;
  static final String NO_DOCKER = "docker.socket docker.service containerd.service";
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Creates the disk image if there is none, and stops the machines of an earlier run. */
  static void prepare() {
    assumeTrue(execute(script("possible")).succeeded(), "machines need root, loop devices and cgroup v2");
    execute(script("build")).orFail();
    stopAll();
  }

  static void stopAll() {
    execute(script("down"));
  }

  private static Output execute(ProcessBuilder command) {
    return execute(command, new byte[0]);
  }

  /** The timeout suits the slowest command: building the image, or installing under emulation. */
  private static Output execute(ProcessBuilder command, byte[] input) {
    return Output.of(command, input, Duration.ofMinutes(15));
  }

  static ProcessBuilder script(String... arguments) {
    return new ProcessBuilder(
        Stream.concat(Stream.of(ROOT.resolve("swarmd/packaging/test/machines").toString()), Stream.of(arguments)).toList());
  }

  /** Runs a script of this checkout on this host. */
  static void onHost(String path, Object... arguments) {
    onHost(Map.of(), path, arguments);
  }

  static void onHost(Map<String, String> variables, String path, Object... arguments) {
    ProcessBuilder script =
        new ProcessBuilder(Stream.concat(Stream.of(ROOT.resolve(path)), Stream.of(arguments)).map(Object::toString).toList());
    script.environment().putAll(variables);
    execute(script).orFail();
  }

  /** The file of {@code bin/package} whose name matches. Skips the test if there are no packages. */
  static Path packaged(String glob) throws IOException {
    Path packages = ROOT.resolve("target/dist");
    assumeTrue(Files.isDirectory(packages), "run bin/package first");
    try (DirectoryStream<Path> files = Files.newDirectoryStream(packages, glob)) {
      return files.iterator().next();
    }
  }

  /** Packs a built checkout. */
  static Path deb(Path checkout, String name) {
    Path file = ROOT.resolve("target/machines").resolve(name + ".deb");
    onHost("swarmd/packaging/test/quick-deb", checkout, file);
    return file;
  }

  String address() {
    return settings.getOrDefault("NET", "198.51.100") + "." + (number + 1);
  }

  private ProcessBuilder command(String verb, String... arguments) {
    ProcessBuilder builder = script(Stream.concat(Stream.of(verb, "" + number), Stream.of(arguments)).toArray(String[]::new));
    builder.environment().putAll(settings);
    return builder;
  }

  void switchOn() {
    execute(command("up")).orFail();
  }

  void cutPower() {
    execute(command("off")).orFail();
  }

  void powerOff() {
    execute(command("poweroff")).orFail();
  }

  void reboot() {
    execute(command("reboot")).orFail();
  }

  /** Runs a script as root; it ends at the first command that fails. */
  Output attempt(String script) {
    return execute(command("on", "bash", "-es"), ("{\n" + script + "\n} < /dev/null").getBytes(StandardCharsets.UTF_8));
  }

  /** Like {@link #attempt}, as another user in their home directory. */
  Output attemptAs(String user, String script) {
    return attempt("cd ~" + user + "; runuser -u " + user + " -- bash -ec '" + script.replace("'", "'\\''") + "'");
  }

  String run(String script) {
    Output output = attempt(script);
    assertThat(output.succeeded()).as("on m%d: %s%n%s", number, script, output.text()).isTrue();
    return output.text().strip();
  }

  void awaitSuccess(String script, Duration limit) {
    await().atMost(limit).pollInSameThread().pollInterval(Duration.ofMillis(500)).untilAsserted(() -> run(script));
  }

  void awaitSuccess(String script) {
    awaitSuccess(script, TIMEOUT);
  }

  /** Runs a command with a file of this host as its input. */
  void feed(Path file, String line) {
    try {
      execute(command("on", line), Files.readAllBytes(file)).orFail();
    } catch (IOException unread) {
      throw new UncheckedIOException(unread);
    }
  }

  void install(Path deb) {
    feed(deb, "cat > /root/swarmd.deb");
    run("DEBIAN_FRONTEND=noninteractive apt-get install -y -qq /root/swarmd.deb; rm /root/swarmd.deb");
  }

  /** Calls a port of this machine from outside. */
  Output call(int port) {
    return execute(script("switch", "curl", "-sSf", "-m", "3", address() + ":" + port));
  }

  void awaitResponse(int port, Duration limit) {
    await().atMost(limit).pollInSameThread().untilAsserted(() -> {
      Output answer = call(port);
      assertThat(answer.succeeded()).as("port %d of m%d: %s", port, number, answer.text()).isTrue();
    });
  }

  /** What swarmd has logged since the machine started. */
  String log() {
    return attempt("journalctl -b -u swarmd -o cat").text();
  }
}
