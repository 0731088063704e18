package io.swarmd.network.names.standby;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarmd.agent.process.Programs;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of the standby DNS server. It is a Perl program, because it has to hold sockets of many namespaces in a few MiB,
 * and most Linux systems have Perl. Methods block.
 */
public final class StandbyProcess {

  private static final Logger log = LoggerFactory.getLogger(StandbyProcess.class);

  private static final List<String> SOURCES = List.of("loop.pl", "kernel.pl", "answers.pl", "forward.pl", "main.pl");

  /** The number of the system call by architecture. Perl has no function for it. */
  private static final Map<String, String> SETNS = Map.of("amd64", "308", "aarch64", "268");

  private static final String ACKNOWLEDGED = "ok ";

  private final Process process;

  private StandbyProcess(Process process) {
    this.process = process;
  }

  /** Returns why this machine cannot run the standby, or empty if it can. */
  public static Optional<String> probe() {
    try {
      start().disconnect();
      return Optional.empty();
    } catch (IOException unsupported) {
      return Optional.of(unsupported.getMessage());
    }
  }

  /** Starts the process in its own session, so that signals to the daemon's process group do not reach it. */
  static StandbyProcess start() throws IOException {
    String architecture = System.getProperty("os.arch");
    if (!SETNS.containsKey(architecture)) {
      throw new IOException("the architecture " + architecture + " is not supported");
    }
    // The sources are passed in the environment, which needs no files and keeps the output of ps short.
    List<String> command = List.of(find("setsid"), find("perl"), "-e", "eval $ENV{PROGRAM}; die $@", SETNS.get(architecture));
    ProcessBuilder builder = new ProcessBuilder(command).directory(new File("/")).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PROGRAM", program());
    StandbyProcess started = new StandbyProcess(builder.start());
    started.awaitAcknowledgement();
    return started;
  }

  private static String find(String program) throws IOException {
    return Programs.find(program, Programs.DEFAULT_PATH).orElseThrow(() -> new IOException(program + " is not installed"))
        .toString();
  }

  private static String program() throws IOException {
    List<String> parts = new ArrayList<>();
    for (String name : SOURCES) {
      try (InputStream source = StandbyProcess.class.getResourceAsStream(name)) {
        parts.add("#line 1 " + name + "\n" + new String(source.readAllBytes(), UTF_8));
      }
    }
    return String.join("", parts);
  }

  /** Returns when the commands are in effect. */
  void send(List<String> commands) throws IOException {
    BufferedWriter input = process.outputWriter(UTF_8);
    for (String command : commands) {
      input.append(command).append('\n');
    }
    input.append("sync\n").flush();
    awaitAcknowledgement();
  }

  private void awaitAcknowledgement() throws IOException {
    String line = process.inputReader(UTF_8).readLine();
    if (line == null || !line.startsWith(ACKNOWLEDGED)) {
      kill();
      throw new IOException(line == null ? "its process has exited" : line);
    }
    if (!line.equals(ACKNOWLEDGED)) {
      log.warn("the standby DNS server reports: {}", line.substring(ACKNOWLEDGED.length()).strip());
    }
  }

  void onExit(Runnable action) {
    var _ = process.onExit().thenRun(action);
  }

  /** Leaves all queries to the process. It exits when its last task has ended or has a new daemon. */
  void disconnect() {
    try {
      process.getOutputStream().close();
    } catch (IOException exited) {
      log.debug("the standby DNS server has already exited: {}", exited.getMessage());
    }
  }

  void kill() {
    process.destroyForcibly();
  }
}
