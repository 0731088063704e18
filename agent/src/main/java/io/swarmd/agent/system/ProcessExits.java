package io.swarmd.agent.system;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Notices the exit of processes that are no children of this one, with a pidfd for each. Thread-safe. */
public final class ProcessExits {

  private static final NativeFunction SYSCALL = new NativeFunction("syscall");
  /** The same on all architectures. Older C libraries have no function for it. */
  private static final int SYS_PIDFD_OPEN = 434;

  private ProcessExits() {}

  /**
   * Returns a future that completes when the process exits; cancelling it stops the watch. Dependent actions must not block.
   * Empty if there is no such process, or the kernel is older than 5.3.
   */
  public static Optional<CompletableFuture<Void>> watch(long pid) {
    int descriptor = SYSCALL.call(SYS_PIDFD_OPEN, pid, 0).orError();
    if (descriptor < 0) {
      return Optional.empty();
    }
    Optional<CompletableFuture<Void>> exit = ReadableDescriptors.watch(descriptor);
    var _ = exit.orElseGet(() -> CompletableFuture.completedFuture(null)).whenComplete((_, _) -> SystemCalls.close(descriptor));
    return exit;
  }
}
