package io.swarmd.agent.system;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Waits until file descriptors become readable, with one thread for all. Thread-safe. */
public final class ReadableDescriptors {

  private static final NativeFunction EPOLL_CTL = new NativeFunction("epoll_ctl");
  private static final NativeFunction EPOLL_WAIT = new NativeFunction("epoll_wait");
  private static final int EPOLL_CLOEXEC = 0x80000;
  private static final int EPOLL_CTL_ADD = 1;
  private static final int EPOLL_CTL_MOD = 3;
  private static final int EPOLLIN = 1;
  private static final int EPOLLONESHOT = 1 << 30;
  private static final int EVENT_BYTES = 16;
  /** Within the user data of an epoll_event, whether that is packed (x86-64) or not. */
  private static final int KEY_OFFSET = 8;

  private static final int EPOLL = new NativeFunction("epoll_create1").call(EPOLL_CLOEXEC).orError();
  private static final AtomicInteger KEYS = new AtomicInteger();
  private static final Map<Integer, CompletableFuture<Void>> WATCHES = new ConcurrentHashMap<>();

  static {
    Thread.ofPlatform().name("readable-files").daemon().start(ReadableDescriptors::dispatch);
  }

  private ReadableDescriptors() {}

  /**
   * Returns a future that completes when the descriptor is readable or has an error; empty if it cannot be watched. Cancel it
   * before you close the descriptor, or watch it again. Dependent actions must not block.
   */
  public static Optional<CompletableFuture<Void>> watch(int descriptor) {
    int key = KEYS.incrementAndGet();
    CompletableFuture<Void> readable = new CompletableFuture<>();
    WATCHES.put(key, readable);
    var _ = readable.whenComplete((_, _) -> WATCHES.remove(key));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment event = arena.allocate(EVENT_BYTES, Long.BYTES);
      event.set(ValueLayout.JAVA_INT, 0, EPOLLIN | EPOLLONESHOT);
      event.set(ValueLayout.JAVA_INT, KEY_OFFSET, key);
      // The kernel keeps a descriptor that was watched before, until it is closed.
      if (EPOLL_CTL.call(EPOLL, EPOLL_CTL_MOD, descriptor, event.address()).orError() < 0
          && EPOLL_CTL.call(EPOLL, EPOLL_CTL_ADD, descriptor, event.address()).orError() < 0) {
        readable.cancel(false);
        return Optional.empty();
      }
    }
    return Optional.of(readable);
  }

  private static void dispatch() {
    MemorySegment event = Arena.global().allocate(EVENT_BYTES, Long.BYTES);
    while (SystemCalls.uninterrupted(EPOLL_WAIT, EPOLL, event.address(), 1, -1) > 0) {
      Optional.ofNullable(WATCHES.get(event.get(ValueLayout.JAVA_INT, KEY_OFFSET))).ifPresent(watch -> watch.complete(null));
    }
  }
}
