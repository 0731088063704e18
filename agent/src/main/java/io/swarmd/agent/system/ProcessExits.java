package io.swarmd.agent.system;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Notices the exit of processes that are no children of this one, with a pidfd for each and one thread for all. Thread-safe. */
public final class ProcessExits {

  private static final NativeFunction SYSCALL = new NativeFunction("syscall");
  private static final NativeFunction EPOLL_CTL = new NativeFunction("epoll_ctl");
  private static final NativeFunction EPOLL_WAIT = new NativeFunction("epoll_wait");
  /** The same on all architectures. Older C libraries have no function for it. */
  private static final int SYS_PIDFD_OPEN = 434;
  private static final int EPOLL_CLOEXEC = 0x80000;
  private static final int EPOLL_CTL_ADD = 1;
  private static final int EPOLLIN = 1;
  private static final int EPOLLONESHOT = 1 << 30;
  private static final int EVENT_BYTES = 16;
  /** Within the user data of an epoll_event, whether that is packed (x86-64) or not. */
  private static final int KEY_OFFSET = 8;

  private static final int EPOLL = new NativeFunction("epoll_create1").call(EPOLL_CLOEXEC).orError();
  private static final AtomicInteger KEYS = new AtomicInteger();
  private static final Map<Integer, CompletableFuture<Void>> WATCHES = new ConcurrentHashMap<>();

  static {
    Thread.ofPlatform().name("process-exits").daemon().start(ProcessExits::dispatch);
  }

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
    int key = KEYS.incrementAndGet();
    CompletableFuture<Void> exit = new CompletableFuture<>();
    WATCHES.put(key, exit);
    var _ = exit.whenComplete((_, _) -> {
      WATCHES.remove(key);
      SystemCalls.close(descriptor);
    });
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment event = arena.allocate(EVENT_BYTES, Long.BYTES);
      event.set(ValueLayout.JAVA_INT, 0, EPOLLIN | EPOLLONESHOT);
      event.set(ValueLayout.JAVA_INT, KEY_OFFSET, key);
      if (EPOLL_CTL.call(EPOLL, EPOLL_CTL_ADD, descriptor, event.address()).orError() < 0) {
        exit.cancel(false);
        return Optional.empty();
      }
    }
    return Optional.of(exit);
  }

  private static void dispatch() {
    MemorySegment event = Arena.global().allocate(EVENT_BYTES, Long.BYTES);
    while (SystemCalls.uninterrupted(EPOLL_WAIT, EPOLL, event.address(), 1, -1) > 0) {
      Optional.ofNullable(WATCHES.get(event.get(ValueLayout.JAVA_INT, KEY_OFFSET))).ifPresent(exit -> exit.complete(null));
    }
  }
}
