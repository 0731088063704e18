package io.swarmd.swarmctl.connection;

import io.swarmd.http.BulkInputStream;
import io.swarmd.http.Executables;
import io.swarmd.model.text.VisibleText;
import io.swarmd.swarmctl.connection.ApiEndpoint.Connection;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.regex.Pattern;

/** A connection to a machine's Docker API through the system's {@code ssh}, which prompts on the terminal by itself. */
final class SshProcess {

  private static final List<String> OPTIONS = List.of("-T", "-o", "ServerAliveInterval=15",
      "-o", "ClearAllForwardings=yes", "-o", "RemoteCommand=none");
  /**
   * docker starts much faster than a JVM, and also serves releases without {@code swarmd dial-stdio}. It is one line without
   * quotes, so that it passes any login shell, and the command line of Windows. {@code s} is the socket, and {@code fallback}
   * whether the account's own Docker context may replace it. A snap's docker may open no socket but its own.
   */
  private static final String SCRIPT = """
      has() { command -v $1 >/dev/null; }; fail() { echo $@ >&2; exit 1; }; \
      if [ -S $s ]; then \
      [ -w $s ] || fail user $(id -un) may not open $s: add it to the group $(stat -Lc %G $s), \
      and close any shared connection with ssh -O exit; \
      has docker && [ $(command -v docker) != /snap/bin/docker ] && exec docker -H unix://$s system dial-stdio; \
      swarmd dial-stdio $s || fail cannot reach $s: without the docker CLI, this needs a running swarmd; exit; fi; \
      has swarmd && m=running || m=installed; m=$(echo swarmd is not $m there: $s does not exist); \
      $fallback && has docker && echo $m >&2 && exec docker system dial-stdio; fail $m""";
  /** How ssh and the script report a machine that is off, reinstalled, or without a running swarmd. */
  private static final Pattern NO_MANAGER = Pattern.compile("ssh: connect to host|swarmd is not \\w+ there");
  private static final byte[] RESPONSE_START = "HTTP/1.".getBytes(StandardCharsets.US_ASCII);
  private static final int MAX_TEXT_BYTES = 64 << 10;
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(1);
  private static final long SLOW_LOGIN_SECONDS = 3;
  private static final Set<SshProcess> RUNNING = ConcurrentHashMap.newKeySet();
  private static final AtomicBoolean HAS_HOOK = new AtomicBoolean();

  private final Process process;
  private final boolean hasAlternatives;
  private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
  private final Thread errorReader = Thread.ofPlatform().daemon().name("ssh").unstarted(this::readErrors);
  private volatile boolean hasResponse;

  private SshProcess(Process process, boolean hasAlternatives) {
    this.hasAlternatives = hasAlternatives;
    this.process = process;
  }

  /** Returns at once. If ssh fails, a read fails with what it has printed. */
  static Connection open(String address, Function<String, String> environment, boolean hasAlternatives) throws IOException {
    Path program = Executables.find("ssh", DockerContext.variable(environment, "PATH").orElse(""))
        .orElseThrow(() -> new IOException("ssh is not on the PATH: install an OpenSSH client"));
    Optional<String> socket = DockerHost.sshSocket(address);
    List<String> command = new ArrayList<>(DockerHost.sshTarget(address).command(OPTIONS,
        "sh -c 's=%s; fallback=%s; %s'".formatted(socket.orElse(Destination.PACKAGED_API_SOCKET), socket.isEmpty(), SCRIPT)));
    command.set(0, program.toString());
    command.addAll(1, List.of("-o", "ConnectTimeout=" + (hasAlternatives ? 10 : 30)));
    if (!Executables.IS_WINDOWS) {
      // Ctrl-C reaches all processes of the terminal, but an interrupted command needs the connection to clean up.
      command.addAll(0, List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "sh"));
    }
    SshProcess ssh = new SshProcess(new ProcessBuilder(command).start(), hasAlternatives);
    ssh.supervise();
    return new Connection(ssh.new Responses(), ssh.process.getOutputStream(), ssh::stop, ssh::printed);
  }

  private void supervise() {
    RUNNING.add(this);
    errorReader.start();
    if (!HAS_HOOK.getAndSet(true)) {
      // The others exit when their input ends with this process.
      Runtime.getRuntime().addShutdownHook(
          new Thread(() -> RUNNING.stream().filter(ssh -> !ssh.hasResponse).forEach(SshProcess::stop)));
    }
    CompletableFuture.delayedExecutor(SLOW_LOGIN_SECONDS, TimeUnit.SECONDS).execute(this::showInstructions);
  }

  /** A login may wait for something that a banner asks for, such as a visit to a web page. */
  private void showInstructions() {
    if (!hasResponse && process.isAlive() && !printed().isEmpty()) {
      System.err.println(VisibleText.message(printed()));
    }
  }

  private void readErrors() {
    try (InputStream printed = process.getErrorStream()) {
      for (int next = printed.read(); next >= 0; next = printed.read()) {
        if (errors.size() < MAX_TEXT_BYTES) {
          errors.write(next);
        }
      }
    } catch (IOException stopped) {
      // It has nothing more to say.
    }
  }

  private String printed() {
    return errors.toString(StandardCharsets.UTF_8).replace("\r", "").strip();
  }

  static void stopAll() {
    RUNNING.forEach(SshProcess::stop);
  }

  private void stop() {
    process.toHandle().destroy();
    try {
      if (!process.waitFor(EXIT_TIMEOUT)) {
        process.toHandle().destroyForcibly();
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    RUNNING.remove(this);
  }

  /** The output of ssh, without what login scripts print before the first response. */
  private final class Responses extends BulkInputStream {

    private final InputStream output = new BufferedInputStream(process.getInputStream());

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      if (!hasResponse) {
        skipText();
        hasResponse = true;
      }
      return output.read(into, offset, length);
    }

    private void skipText() throws IOException {
      ByteArrayOutputStream text = new ByteArrayOutputStream();
      while (!isAtResponse()) {
        int next = output.read();
        if (next < 0 || text.size() >= MAX_TEXT_BYTES) {
          throw new LoginException(reason(text.toString(StandardCharsets.UTF_8).strip()));
        }
        text.write(next);
      }
    }

    private boolean isAtResponse() throws IOException {
      output.mark(RESPONSE_START.length);
      byte[] next = output.readNBytes(RESPONSE_START.length);
      output.reset();
      return Arrays.equals(next, RESPONSE_START);
    }

    /** @param text from standard output, where a disabled account explains itself */
    private String reason(String text) {
      try {
        errorReader.join(EXIT_TIMEOUT);
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
      String all = (printed() + "\n" + text).strip();
      if (all.isEmpty()) {
        return "ssh exited without a response: see whether swarmd runs there";
      }
      return !hasAlternatives && NO_MANAGER.matcher(all).find()
          ? all + "; if that manager is down, name another with --host" : all;
    }
  }

  /** ssh, or the command that it runs, has failed before any response. */
  static final class LoginException extends IOException {
    private static final long serialVersionUID = 1;

    LoginException(String printed) {
      super(printed);
    }
  }
}
