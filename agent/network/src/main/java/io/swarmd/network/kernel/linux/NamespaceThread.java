package io.swarmd.network.kernel.linux;

import io.swarmd.agent.system.SystemCalls;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Runs work in another network namespace. Each piece of work gets a new platform thread, which enters the namespace and ends
 * there. Reusing a thread would be dangerous: if it failed to return, all its later work would happen in the wrong namespace. The
 * work must not start threads or write logs, because new threads inherit the namespace.
 */
final class NamespaceThread {

  static final String NAME = "network-namespace";

  /** The usual stack size of a C program. */
  private static final long STACK_BYTES = 8 << 20;

  private NamespaceThread() {}

  /** Runs work in this process's own namespace, which needs no permission. */
  static <T> T own(Supplier<T> work) {
    return onNewThread(work);
  }

  /** Runs work in the namespace with this file descriptor. */
  static <T> T of(int namespace, Supplier<T> work) {
    return onNewThread(() -> {
      Errno.check(SystemCalls.enterNetwork(namespace), "enter a network namespace");
      return work.get();
    });
  }

  /** Runs work in a new namespace, which disappears afterwards unless the work keeps it. */
  static <T> T ofNew(Supplier<T> work) {
    return onNewThread(() -> {
      Errno.check(SystemCalls.enterNewNetwork(), "create a network namespace");
      return work.get();
    });
  }

  private static <T> T onNewThread(Supplier<T> work) {
    Thread.Builder thread = Thread.ofPlatform().name(NAME).daemon().stackSize(STACK_BYTES);
    CompletableFuture<T> outcome = CompletableFuture.supplyAsync(work, thread.inheritInheritableThreadLocals(false)::start);
    try {
      return outcome.join();
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw failed;
    }
  }
}
