package io.swarmd.agent.access;

import io.swarmd.api.v1.ServingResult.Activity;
import io.swarmd.api.v1.TaskWork;
import io.swarmd.model.time.WireTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Tells whether a task has work to do. It reads the states of threads, because a starved task uses almost no CPU time. */
final class ProcessActivity {

  /** Runnable, and in an uninterruptible wait. */
  private static final Set<Character> BUSY = Set.of('R', 'D');
  private static final Set<Character> ENDED = Set.of('Z', 'X');

  private ProcessActivity() {}

  /** Of this process and its descendants. */
  static Activity of(long pid) {
    Stream<Long> descendants = ProcessHandle.of(pid).stream().flatMap(ProcessHandle::descendants).map(ProcessHandle::pid);
    if (descendants.flatMap(child -> threadStates(child).stream()).anyMatch(BUSY::contains)) {
      return Activity.BUSY;
    }
    // Read last: a shell whose child has just failed is then either running or gone.
    List<Character> states = threadStates(pid);
    if (ENDED.containsAll(states)) {
      return Activity.EXITED;
    }
    return states.stream().anyMatch(BUSY::contains) ? Activity.BUSY : Activity.IDLE;
  }

  /** What the process and its descendants do, apart from their connections. */
  static TaskWork.Builder work(long pid) {
    Stream<Long> descendants = ProcessHandle.of(pid).stream().flatMap(ProcessHandle::descendants).map(ProcessHandle::pid);
    List<Long> all = Stream.concat(Stream.of(pid), descendants).toList();
    TaskWork.Builder work = TaskWork.newBuilder()
        .addAllBusyProcesses(all.stream().filter(each -> threadStates(each).stream().anyMatch(BUSY::contains)).toList());
    FileWrites.last(all).ifPresent(time -> work.setSinceWrite(WireTime.span(Duration.between(time, Instant.now()).abs())));
    return work;
  }

  private static List<Character> threadStates(long pid) {
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
      return threads.flatMap(thread -> state(thread).stream()).toList();
    } catch (IOException | UncheckedIOException exited) {
      return List.of();
    }
  }

  /** The state follows the thread's name, which may contain any byte. */
  private static Optional<Character> state(Path thread) {
    try {
      String line = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
      return Optional.of(line.charAt(line.lastIndexOf(')') + 2));
    } catch (IOException exited) {
      return Optional.empty();
    }
  }
}
