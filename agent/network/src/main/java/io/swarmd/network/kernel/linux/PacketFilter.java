package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.NativeFunction;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.network.kernel.KernelException;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/** Runs nft commands. */
interface PacketFilter {

  /**
   * The result of nft commands.
   *
   * @param output the listing
   * @param error nft's error message; empty on success
   */
  record Outcome(String output, String error) {}

  /** Changes the rules of a namespace in one transaction. */
  Outcome change(LinuxNamespace namespace, String text);

  /** Runs a listing command and returns its output as JSON. */
  Outcome list(LinuxNamespace namespace, String command);

  /**
   * Uses the nftables library if it is installed, else the nft program. Both have the same effect. The choice is made at the
   * first use.
   */
  final class OfThisMachine {

    static final Optional<PacketFilter> FOUND = NftLibrary.isAvailable() ? Optional.of(new NftLibrary())
        : NftProgram.isAvailable() ? Optional.of(new NftProgram()) : Optional.empty();

    private OfThisMachine() {}
  }

  static PacketFilter ofThisMachine() {
    return OfThisMachine.FOUND.orElseThrow(() ->
        new KernelException("nftables cannot be reached: install the package nftables or libnftables1", 0));
  }

  /**
   * Runs commands through libnftables. The library caches interface names for the whole process, though they differ between
   * namespaces. So only one call runs at a time, always on a thread in the right namespace.
   */
  final class NftLibrary implements PacketFilter {

    private static final int JSON = 1 << 4;
    private static final int MAX_ATTEMPTS = 3;
    private static final ReentrantLock LOCK = new ReentrantLock();

    private static final class Functions {
      static final Optional<SymbolLookup> LIBRARY = load();
      static final NativeFunction NEW = function("nft_ctx_new");
      static final NativeFunction FREE = function("nft_ctx_free");
      static final NativeFunction KEEP_OUTPUT = function("nft_ctx_buffer_output");
      static final NativeFunction KEEP_ERROR = function("nft_ctx_buffer_error");
      static final NativeFunction OUTPUT = function("nft_ctx_get_output_buffer");
      static final NativeFunction ERROR = function("nft_ctx_get_error_buffer");
      static final NativeFunction SET_FORMAT = function("nft_ctx_output_set_flags");
      static final NativeFunction RUN = function("nft_run_cmd_from_buffer");

      private static Optional<SymbolLookup> load() {
        try {
          return Optional.of(SymbolLookup.libraryLookup("libnftables.so.1", Arena.global()));
        } catch (IllegalArgumentException missing) {
          return Optional.empty();
        }
      }

      private static NativeFunction function(String name) {
        return LIBRARY.map(library -> new NativeFunction(library, name)).orElse(null);
      }
    }

    static boolean isAvailable() {
      return Functions.LIBRARY.isPresent();
    }

    @Override
    public Outcome change(LinuxNamespace namespace, String text) {
      return run(namespace, text, 0);
    }

    @Override
    public Outcome list(LinuxNamespace namespace, String command) {
      return run(namespace, command, JSON);
    }

    private static Outcome run(LinuxNamespace namespace, String text, int format) {
      LOCK.lock();
      try {
        return namespace.inside(() -> run(text, format));
      } finally {
        LOCK.unlock();
      }
    }

    private static Outcome run(String text, int format) {
      long context = newContext();
      try (Arena arena = Arena.ofConfined()) {
        Functions.KEEP_OUTPUT.call(context);
        Functions.KEEP_ERROR.call(context);
        Functions.SET_FORMAT.call(context, format);
        int result = (int) Functions.RUN.call(context, arena.allocateFrom(text).address()).value();
        String error = text(Functions.ERROR.call(context).value());
        return new Outcome(text(Functions.OUTPUT.call(context).value()),
            result != 0 && error.isBlank() ? "nftables gives no reason" : result == 0 ? "" : error);
      } finally {
        free(context);
      }
    }

    /** The library opens its socket with the context. */
    private static long newContext() {
      for (int tries = 0; tries < MAX_ATTEMPTS; tries++) {
        AtomicLong context = new AtomicLong();
        if (LowDescriptors.sufficeFor(() -> context.set(Functions.NEW.call(0).value()))) {
          return context.get();
        }
        free(context.get());
      }
      throw new KernelException("nftables cannot be used: this process has too many open files and connections", 0);
    }

    private static void free(long context) {
      Functions.FREE.call(context);
      LowDescriptors.reserve();
    }

    /**
     * Low file descriptors, reserved for the library's socket. The library waits with {@code select}, which aborts the process if
     * the descriptor is 1,024 or higher. A manager with many nodes has that many connections.
     */
    static final class LowDescriptors {

      /** Other threads may take some of the numbers before the library does. */
      private static final int RESERVED = 32;
      private static final int TOO_HIGH = 1024 - RESERVED;
      private static final List<Integer> FREE = new ArrayList<>();

      private LowDescriptors() {}

      /**
       * Runs work that opens a socket, and returns whether the socket has a low number. The kernel hands out the lowest number
       * that is free, so it has one if most of the kept numbers are still free afterwards. The caller makes sure that only one
       * thread is here at a time.
       */
      static boolean sufficeFor(Runnable opening) {
        reserve();
        int released = FREE.size();
        FREE.forEach(SystemCalls::close);
        FREE.clear();
        try {
          opening.run();
        } finally {
          reserve();
        }
        return FREE.size() > released / 2;
      }

      static void reserve() {
        while (FREE.size() < RESERVED) {
          int descriptor = SystemCalls.open("/dev/null");
          if (descriptor < 0) {
            return;
          }
          if (descriptor >= TOO_HIGH) {
            SystemCalls.close(descriptor);
            return;
          }
          FREE.add(descriptor);
        }
      }
    }

    private static String text(long address) {
      return address == 0 ? "" : MemorySegment.ofAddress(address).reinterpret(Long.MAX_VALUE).getString(0);
    }
  }

  /** Runs commands through the program {@code nft}, if the library is missing. */
  final class NftProgram implements PacketFilter {

    static boolean isAvailable() {
      return Programs.find("nft").isPresent() && Programs.find("nsenter").isPresent();
    }

    @Override
    public Outcome change(LinuxNamespace namespace, String text) {
      return run(namespace, text, "--file", "-");
    }

    /** Passes the command as an argument: with input from stdin, some versions silently ignore the option for JSON. */
    @Override
    public Outcome list(LinuxNamespace namespace, String command) {
      return run(namespace, "", "--json", command);
    }

    private static Outcome run(LinuxNamespace namespace, String input, String... arguments) {
      List<String> command = new ArrayList<>();
      if (!namespace.isOwn()) {
        command.addAll(List.of(Programs.find("nsenter").orElseThrow().toString(), "--net=" + namespace.path()));
      }
      command.add(Programs.find("nft").orElseThrow().toString());
      command.addAll(List.of(arguments));
      ProcessBuilder builder = new ProcessBuilder(command);
      builder.environment().put("LC_ALL", "C");
      try {
        return outcome(builder, input);
      } catch (IOException failed) {
        throw new KernelException("cannot run the program nft: " + failed.getMessage(), 0);
      }
    }

    /** Writes errors to a file. With two pipes, a long output and a long error could block each other. */
    private static Outcome outcome(ProcessBuilder builder, String input) throws IOException {
      Path errors = Files.createTempFile("swarmd-nft", ".txt");
      try {
        Process process = builder.redirectError(errors.toFile()).start();
        try (OutputStream stdin = process.getOutputStream()) {
          stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int result = process.onExit().join().exitValue();
        return new Outcome(output, result == 0 ? "" : "nft exited with " + result + ": " + Files.readString(errors));
      } finally {
        Files.deleteIfExists(errors);
      }
    }
  }
}
