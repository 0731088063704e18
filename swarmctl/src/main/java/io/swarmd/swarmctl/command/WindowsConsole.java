package io.swarmd.swarmctl.command;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.swarmd.api.v1.TerminalSize;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The terminal on Windows, which has neither {@code stty} nor a signal for a new size. Streams are numbered as on Unix. */
@SuppressWarnings("restricted")
final class WindowsConsole {

  private static final SymbolLookup KERNEL = SymbolLookup.libraryLookup("kernel32", Arena.global());
  private static final FunctionDescriptor QUERY = FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS);
  /** STD_INPUT_HANDLE; those of output and errors follow downwards. */
  private static final int FIRST_HANDLE = -10;
  private static final int PROCESSED_LINE_AND_ECHO_INPUT = 0x7;
  private static final int VIRTUAL_TERMINAL_INPUT = 0x200;
  private static final int VIRTUAL_TERMINAL_OUTPUT = 0x4;
  /** CONSOLE_SCREEN_BUFFER_INFO has eleven shorts, among them the edges of the window. */
  private static final int INFO_SHORTS = 11;
  private static final int LEFT = 5;
  private static final int TOP = 6;
  private static final int RIGHT = 7;
  private static final int BOTTOM = 8;
  private static final long POLL_MILLIS = 250;

  private WindowsConsole() {}

  static boolean isAt(int stream) {
    return mode(stream).isPresent();
  }

  /** Returns what restores the old mode. */
  static Runnable enterRawMode() {
    int input = mode(Invocation.Terminal.INPUT).orElse(0);
    int output = mode(Invocation.Terminal.OUTPUT).orElse(0);
    setModes((input & ~PROCESSED_LINE_AND_ECHO_INPUT) | VIRTUAL_TERMINAL_INPUT, output | VIRTUAL_TERMINAL_OUTPUT);
    return () -> setModes(input, output);
  }

  static Optional<TerminalSize> size() {
    MemorySegment info = Arena.ofAuto().allocate(JAVA_SHORT, INFO_SHORTS);
    if (call("GetConsoleScreenBufferInfo", QUERY, handle(Invocation.Terminal.OUTPUT), info).equals(0)) {
      return Optional.empty();
    }
    short[] edges = info.toArray(JAVA_SHORT);
    return Optional.of(
        TerminalSize.newBuilder().setColumns(edges[RIGHT] - edges[LEFT] + 1).setRows(edges[BOTTOM] - edges[TOP] + 1).build());
  }

  /** @param known the size so far */
  static void onResize(Optional<TerminalSize> known, Runnable action) {
    CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS).execute(() -> {
      Optional<TerminalSize> now = size();
      if (!now.equals(known)) {
        action.run();
      }
      onResize(now, action);
    });
  }

  private static OptionalInt mode(int stream) {
    MemorySegment mode = Arena.ofAuto().allocate(JAVA_INT);
    return call("GetConsoleMode", QUERY, handle(stream), mode).equals(0) ? OptionalInt.empty()
        : OptionalInt.of(mode.get(JAVA_INT, 0));
  }

  private static void setModes(int input, int output) {
    FunctionDescriptor type = FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT);
    call("SetConsoleMode", type, handle(Invocation.Terminal.INPUT), input);
    call("SetConsoleMode", type, handle(Invocation.Terminal.OUTPUT), output);
  }

  private static Object handle(int stream) {
    return call("GetStdHandle", FunctionDescriptor.of(ADDRESS, JAVA_INT), FIRST_HANDLE - stream);
  }

  private static Object call(String function, FunctionDescriptor type, Object... arguments) {
    try {
      return Linker.nativeLinker().downcallHandle(KERNEL.findOrThrow(function), type).invokeWithArguments(arguments);
    } catch (Throwable impossible) {
      throw new IllegalStateException(function, impossible);
    }
  }
}
