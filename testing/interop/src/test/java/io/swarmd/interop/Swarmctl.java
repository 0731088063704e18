package io.swarmd.interop;

import io.grpc.Channel;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.testtools.engine.Output;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;

/** Runs {@code swarmctl} in this process, with one control socket. */
public record Swarmctl(Channel channel) {

  public Output run(String... line) {
    return Commands.retryOnConflict(() -> runOnce(line));
  }

  private Output runOnce(String... line) {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(written, true, StandardCharsets.UTF_8);
    CommandContext session = new CommandContext(InputStream.nullInputStream(), both, both, name -> null, socket -> channel,
        Instant::now, System::nanoTime, Thread::sleep);
    int code = SwarmctlMain.program(session).run(line);
    return new Output(code, written.toString(StandardCharsets.UTF_8));
  }

  /** Runs a command that must succeed. Returns its output without surrounding white space. */
  public String shows(String... line) {
    return run(line).orFail();
  }
}
