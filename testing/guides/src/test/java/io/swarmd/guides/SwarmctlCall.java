package io.swarmd.guides;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.swarmctl.connection.SocketConnection;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A call of {@code swarmctl}, as parsed by a shell. It runs in this process, because starting a JVM for some hundred commands
 * would take most of the test's time.
 *
 * @param words the arguments
 * @param input standard input
 */
record SwarmctlCall(String[] words, byte[] input) {

  private static final Pattern QUOTED = Pattern.compile("'[^']*'|\"[^\"]*\"");
  private static final Pattern ALONE = Pattern.compile("(?s)([^|;&<>]*\\| )?swarmctl [^|;&<>]*");
  /** Options and commands that use files. These are on the machine, so such calls cannot run in this process. */
  private static final Pattern NAMES_FILE =
      Pattern.compile(" (-o|--output|--file|--ca-cert|--ca-key|--keys|--restore-key-file"
          + "|stack deploy|stack config|access apply|access test|--tlscacert) ");
  /** Commands that wait for services to stay stable run this many times faster. */
  private static final int FASTER = 10;
  /** Defines a shell function that stores the arguments and input of a call and prints nothing. */
  static final String RECORD_CALLS = "swarmctl() { printf '%s\\0' \"$@\" > /run/words; cat > /run/input; }; ";

  /** Whether the command is a single call of {@code swarmctl}. */
  static boolean isCall(String command) {
    String plain = QUOTED.matcher(command).replaceAll("''");
    return ALONE.matcher(plain).matches() && !NAMES_FILE.matcher(plain).find();
  }

  /**
   * Returns the standard output and error of the program.
   *
   * @param sockets the path of the machine's {@code /var/run} in this process
   */
  String run(Path sockets) {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(written, true, StandardCharsets.UTF_8);
    List<ManagedChannel> open = new ArrayList<>();
    CommandContext session = new CommandContext(new ByteArrayInputStream(input), both, both, name -> null,
        path -> {
          Channel channel = SocketConnection.connect(path.replaceFirst("^/var/run\\b", sockets.toString()));
          open.add((ManagedChannel) channel);
          return channel;
        }, Instant::now, () -> System.nanoTime() * FASTER, span -> Thread.sleep(span.dividedBy(FASTER)));
    SwarmctlMain.program(session).run(words);
    open.forEach(ManagedChannel::shutdownNow);
    return written.toString(StandardCharsets.UTF_8).replace(sockets.toString(), "/var/run");
  }
}
