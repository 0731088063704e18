package io.swarmd.swarmctl.command;

import io.swarmd.api.v1.TerminalSize;
import io.swarmd.http.Executables;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Switches the local terminal to raw mode, so that all keys go to the task. The old mode is restored at the end, also when the
 * program is killed. On Unix it uses the program {@code stty}, as Java cannot do this.
 */
public final class LocalTerminal implements AutoCloseable {

  private final Runnable restore;
  private final Thread atExit;

  private LocalTerminal(Runnable restore) {
    this.restore = restore;
    this.atExit = new Thread(restore);
    Runtime.getRuntime().addShutdownHook(atExit);
  }

  public static LocalTerminal enterRawMode() {
    if (Executables.IS_WINDOWS) {
      return new LocalTerminal(WindowsConsole.enterRawMode());
    }
    String before = stty(Redirect.INHERIT, "-g")
        .orElseThrow(() -> new CommandException("cannot configure the terminal: stty is required"));
    LocalTerminal terminal = new LocalTerminal(() -> stty(Redirect.INHERIT, before));
    stty(Redirect.INHERIT, "raw", "-echo");
    return terminal;
  }

  /** Returns the terminal's size, if it has one. */
  public static Optional<TerminalSize> size() {
    return size(Redirect.INHERIT);
  }

  /** The columns of standard output; empty if that is no terminal. An unknown width is unlimited. */
  public static OptionalInt outputWidth() {
    return !Invocation.Terminal.isAt(Invocation.Terminal.OUTPUT) ? OptionalInt.empty()
        : OptionalInt.of(size(Redirect.from(new File("/dev/tty"))).map(TerminalSize::getColumns).orElse(Integer.MAX_VALUE));
  }

  private static Optional<TerminalSize> size(Redirect terminal) {
    if (Executables.IS_WINDOWS) {
      return WindowsConsole.size();
    }
    return stty(terminal, "size").map(text -> text.split(" ")).filter(numbers -> numbers.length == 2).map(numbers ->
        TerminalSize.newBuilder().setRows(Integer.parseInt(numbers[0])).setColumns(Integer.parseInt(numbers[1])).build())
        .filter(size -> size.getRows() > 0 && size.getColumns() > 0);
  }

  /** Returns the output of {@code stty}; empty when it fails. Its standard input selects the terminal. */
  private static Optional<String> stty(Redirect terminal, String... arguments) {
    List<String> command = new ArrayList<>(List.of("stty"));
    command.addAll(Arrays.asList(arguments));
    try {
      Process process = new ProcessBuilder(command).redirectInput(terminal).redirectError(Redirect.DISCARD).start();
      String message = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).strip();
      return process.waitFor() == 0 ? Optional.of(message) : Optional.empty();
    } catch (IOException missing) {
      return Optional.empty();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    restore.run();
    Runtime.getRuntime().removeShutdownHook(atExit);
  }
}
