package io.swarmd.agent.docker.engine;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets the tasks of one deploy share what the Engine has answered to the first. An answer may be outdated, so a caller must
 * {@link #forget} it when the Engine contradicts it. Thread-safe.
 */
public final class RecentAnswers<K, V> {

  static final Duration MAX_AGE = Duration.ofSeconds(10);

  private final LongSupplier nanoTime;
  private final Map<K, Entry> entries = new ConcurrentHashMap<>();

  private final class Entry {

    private final long createdNanos = nanoTime.getAsLong();
    private Optional<V> answer = Optional.empty();

    synchronized Optional<V> get(Supplier<Optional<V>> question) {
      if (answer.isEmpty()) {
        answer = question.get();
      }
      return answer;
    }

    boolean isExpired() {
      return nanoTime.getAsLong() - createdNanos > MAX_AGE.toNanos();
    }
  }

  public RecentAnswers() {
    this(System::nanoTime);
  }

  RecentAnswers(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Blocks while another thread asks for the same key. Empty answers and failures are not shared. */
  public Optional<V> get(K key, Supplier<Optional<V>> question) {
    entries.values().removeIf(Entry::isExpired);
    return entries.computeIfAbsent(key, _ -> new Entry()).get(question);
  }

  public void forget(K key) {
    entries.remove(key);
  }

  public void forgetAll() {
    entries.clear();
  }
}
