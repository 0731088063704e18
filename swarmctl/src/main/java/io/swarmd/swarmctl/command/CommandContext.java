package io.swarmd.swarmctl.command;

import io.grpc.Channel;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * I/O, clock and connection for commands.
 *
 * @param connect connects to a control socket
 * @param now the current time, for output
 * @param nanos a monotonic clock, for timeouts
 * @param pause sleeps; replaced in tests
 */
public record CommandContext(InputStream in, PrintStream out, PrintStream err, Function<String, String> environment,
    Function<String, Channel> connect, Supplier<Instant> now, LongSupplier nanos, Pause pause) {

  public interface Pause {
    void sleep(Duration span) throws InterruptedException;
  }

  CommandContext withOutput(PrintStream toOut, PrintStream toErr) {
    return new CommandContext(in, toOut, toErr, environment, connect, now, nanos, pause);
  }
}
