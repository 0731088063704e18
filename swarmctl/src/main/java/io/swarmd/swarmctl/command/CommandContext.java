package io.swarmd.swarmctl.command;

import io.grpc.Channel;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.OptionalInt;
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
 * @param terminalWidth in columns; empty unless the output goes to a terminal
 */
public record CommandContext(InputStream in, PrintStream out, PrintStream err, Function<String, String> environment,
    Function<String, Channel> connect, Supplier<Instant> now, LongSupplier nanos, Pause pause,
    Supplier<OptionalInt> terminalWidth) {

  /** For output that goes to no terminal. */
  public CommandContext(InputStream in, PrintStream out, PrintStream err, Function<String, String> environment,
      Function<String, Channel> connect, Supplier<Instant> now, LongSupplier nanos, Pause pause) {
    this(in, out, err, environment, connect, now, nanos, pause, OptionalInt::empty);
  }

  public interface Pause {
    void sleep(Duration span) throws InterruptedException;
  }

  CommandContext withOutput(PrintStream toOut, PrintStream toErr) {
    return new CommandContext(in, toOut, toErr, environment, connect, now, nanos, pause, terminalWidth);
  }
}
