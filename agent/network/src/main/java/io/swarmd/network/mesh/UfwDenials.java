package io.swarmd.network.mesh;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Reads what ufw denies on this node from the kernel, so that it counts only while ufw is active. Thread-safe. */
final class UfwDenials {

  private final Function<List<String>, Optional<String>> commandRunner;
  private final AtomicBoolean readPending = new AtomicBoolean();
  private final Map<Family, List<String>> rules = new ConcurrentHashMap<>();
  private volatile boolean wasRead;

  /** @param commandRunner runs a command, and returns its output if it succeeds */
  UfwDenials(Function<List<String>, Optional<String>> commandRunner) {
    this.commandRunner = commandRunner;
  }

  /** Returns the result of {@link UfwRules}. The first call waits for it, so that a denied port is never open. */
  List<String> rules(Family family) {
    if (!wasRead) {
      read();
    }
    return rules.getOrDefault(family, List.of());
  }

  /**
   * Reads them again in the background, because iptables may wait for its lock. Completes with whether they have changed, or with
   * false if an earlier call has not begun yet and will find that.
   */
  CompletableFuture<Boolean> refresh() {
    return readPending.getAndSet(true) ? CompletableFuture.completedFuture(false)
        : CompletableFuture.supplyAsync(this::read, Thread::startVirtualThread);
  }

  private synchronized boolean read() {
    readPending.set(false);
    Map<Family, List<String>> before = Map.copyOf(rules);
    read(Family.IPV4, "iptables", "ufw-user-input");
    read(Family.IPV6, "ip6tables", "ufw6-user-input");
    wasRead = true;
    return !rules.equals(before);
  }

  /** iptables fails for a missing chain too. If it cannot list INPUT either, the failure says nothing about the rules. */
  private void read(Family family, String program, String chain) {
    Optional<String> listed = list(program, chain);
    if (listed.isPresent()) {
      rules.put(family, UfwRules.translate(family, listed.get()));
    } else if (rules.containsKey(family) && list(program, "INPUT").isPresent()) {
      rules.remove(family);
    }
  }

  private Optional<String> list(String program, String chain) {
    return commandRunner.apply(List.of(program, "-w", "-S", chain));
  }
}
