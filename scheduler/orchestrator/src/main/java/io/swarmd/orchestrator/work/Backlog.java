package io.swarmd.orchestrator.work;

import io.swarmd.model.task.Slot;
import io.swarmd.store.StoreView;
import io.swarmd.store.Unit;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * The slots of one service that wait to be changed. Only the slots are stored. Their writes are computed when they are due, so
 * that a million slots need no memory for their tasks.
 */
public final class Backlog {

  /** Computes the writes for a slot from the current state. */
  @FunctionalInterface
  public interface Decision {

    /** @return empty if the slot needs no change any more */
    List<Unit.Write> writes(Slot slot, StoreView view, Instant now);
  }

  /** The next slot to change. */
  record Step(Slot slot, Decision decision) {}

  private record Part(Iterator<Slot> slots, Decision decision) {}

  /** In order of arrival; each part has at least one slot left. */
  private final Deque<Part> parts = new ArrayDeque<>();

  void add(Collection<Slot> slots, Decision decision) {
    if (!slots.isEmpty()) {
      parts.add(new Part(slots.iterator(), decision));
    }
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  Step next() {
    Part part = parts.getFirst();
    Step step = new Step(part.slots.next(), part.decision);
    if (!part.slots.hasNext()) {
      parts.removeFirst();
    }
    return step;
  }
}
