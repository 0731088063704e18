package io.swarmd.agent.system;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.List;

/** What {@link ProcessBuilder} and {@link ProcessHandle} cannot do. */
public final class NativeProcesses {

  private static final int NOBODY = 65_534;
  private static final int EINVAL = 22;

  /** More than {@code posix_spawn_file_actions_t} has in any C library. */
  private static final int ACTIONS_BYTES = 256;

  private NativeProcesses() {}

  /**
   * Starts a program. It also inherits Java's sockets, which it should close. The caller must {@link #reap} it.
   *
   * @param descriptors become its descriptors 0, 1, 2 and so on
   */
  public static ProcessHandle spawn(List<String> command, List<String> environment, List<Integer> descriptors)
      throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long actions = arena.allocate(ACTIONS_BYTES, Long.BYTES).address();
      call("posix_spawn_file_actions_init", actions);
      for (int target = 0; target < descriptors.size(); target++) {
        call("posix_spawn_file_actions_adddup2", actions, descriptors.get(target), target);
      }
      MemorySegment pid = arena.allocate(ValueLayout.JAVA_INT);
      int errno = call("posix_spawn", pid.address(), arena.allocateFrom(command.getFirst()).address(), actions, 0,
          strings(arena, command), strings(arena, environment));
      call("posix_spawn_file_actions_destroy", actions);
      SystemCalls.require(-errno, "start " + command.getFirst());
      return ProcessHandle.of(pid.get(ValueLayout.JAVA_INT, 0)).orElseThrow(() -> new IOException("its process has exited"));
    }
  }

  private static long strings(Arena arena, List<String> texts) {
    long[] addresses = texts.stream().mapToLong(text -> arena.allocateFrom(text).address()).toArray();
    return arena.allocateFrom(ValueLayout.JAVA_LONG, Arrays.copyOf(addresses, addresses.length + 1)).address();
  }

  /** Waits until a spawned process has exited. */
  public static void reap(ProcessHandle child) {
    call("waitpid", child.pid(), 0, 0);
  }

  /**
   * Makes all threads of this process run as the user nobody, which drops root's capabilities for good. Does nothing in a user
   * namespace without that user, where root is an ordinary user of the machine.
   */
  public static void dropPrivileges() throws IOException {
    int result = call("setresgid", NOBODY, NOBODY, NOBODY);
    if (result != -EINVAL) {
      SystemCalls.require(result, "drop privileges");
      SystemCalls.require(call("setgroups", 0, 0), "drop privileges");
      SystemCalls.require(call("setresuid", NOBODY, NOBODY, NOBODY), "drop privileges");
    }
  }

  private static int call(String function, long... arguments) {
    return SystemCalls.uninterrupted(new NativeFunction(function), arguments);
  }
}
