package io.swarmd.store.local;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Waiting work with one queue per source, served round-robin: a loop that proposes 100,000 units does not delay an update that
 * comes after them (design notes, D2). Bounded: work beyond the limit is refused. Any thread may call.
 */
final class FairQueue<W> {

  private final Map<Object, Deque<W>> waiting = new LinkedHashMap<>();

  /** Adds work to the queue of a source. Returns false, and adds nothing, when the queue would exceed the limit. */
  synchronized boolean offer(Object source, Collection<? extends W> work, int bound) {
    Deque<W> queue = waiting.get(source);
    int held = queue == null ? 0 : queue.size();
    if (held + work.size() > bound) {
      return false;
    }
    if (queue == null) {
      queue = new ArrayDeque<>();
      waiting.put(source, queue);
    }
    queue.addAll(work);
    return true;
  }

  /**
   * Takes work from the next source in turn: its first item, and the following ones as long as the predicate accepts them. Empty
   * when nothing waits.
   */
  synchronized Optional<Turn<W>> next() {
    if (waiting.isEmpty()) {
      return Optional.empty();
    }
    Map.Entry<Object, Deque<W>> first = waiting.entrySet().iterator().next();
    waiting.remove(first.getKey());
    W work = first.getValue().removeFirst();
    if (!first.getValue().isEmpty()) {
      waiting.put(first.getKey(), first.getValue());
    }
    return Optional.of(new Turn<>(first.getKey(), work));
  }

  /** The next work of the same source, if the predicate accepts it. */
  synchronized Optional<W> more(Object source, Predicate<W> wanted) {
    Deque<W> queue = waiting.get(source);
    if (queue == null || !wanted.test(queue.peekFirst())) {
      return Optional.empty();
    }
    W work = queue.removeFirst();
    if (queue.isEmpty()) {
      waiting.remove(source);
    }
    return Optional.of(work);
  }

  /** Removes and returns everything. */
  synchronized List<W> drain() {
    List<W> all = new ArrayList<>();
    waiting.values().forEach(all::addAll);
    waiting.clear();
    return all;
  }

  synchronized int size() {
    return waiting.values().stream().mapToInt(Deque::size).sum();
  }

  /** Work and the source it came from. */
  record Turn<W>(Object source, W work) {}
}
