package io.swarmd.web.live;

import io.swarmd.model.access.Rights;
import io.swarmd.web.live.LiveItems.Kind;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Turns the state of the swarm into messages for browsers. The first change after a quiet time is sent at once; further ones are
 * sent together every 100 ms. Thread-safe.
 */
final class LiveUpdates {

  /** Time between two messages. */
  static final int BATCH_MILLIS = 100;

  /**
   * What to send to a browser next.
   *
   * @param position where to continue, also on another connection
   * @param isSnapshot whether the messages replace everything the browser has
   */
  record Batch(String position, boolean isSnapshot, List<String> messages) {}

  /** Distinguishes the positions of this object from those of an earlier one. */
  private final String name = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong());
  private final LiveItems items = new LiveItems();
  private final LiveState state;
  private final Messages messages = new Messages();
  private boolean ended;

  /** @param rights of those who read the messages */
  LiveUpdates(Rights rights) {
    state = new LiveState(items, rights);
  }

  synchronized void change(Consumer<LiveState> change) {
    change.accept(state);
    notifyIfChanged();
  }

  synchronized void changeItems(Consumer<LiveItems> change) {
    change.accept(items);
    notifyIfChanged();
  }

  /** Sets an item about the swarm as a whole, such as the state of the connection to the manager. */
  synchronized void setSwarmItem(String id, String json) {
    items.put(Kind.SWARM, id, json);
    notifyIfChanged();
  }

  private void notifyIfChanged() {
    if (items.isChanged()) {
      notifyAll();
    }
  }

  synchronized <R> R read(Function<LiveState, R> reading) {
    return reading.apply(state);
  }

  /** Turns changes into messages until {@link #end}. */
  void publish() {
    try {
      while (publishNext()) {
        TimeUnit.MILLISECONDS.sleep(BATCH_MILLIS);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean publishNext() throws InterruptedException {
    while (!items.isChanged() && !ended) {
      wait();
    }
    publishChanges();
    return !ended;
  }

  private void publishChanges() {
    items.takeChanges().ifPresent(messages::add);
    notifyAll();
  }

  synchronized void end() {
    ended = true;
    notifyAll();
  }

  /** Wakes the threads that wait in {@link #next}, so that they check again whether their browser is gone. */
  synchronized void wake() {
    notifyAll();
  }

  /**
   * Returns the messages after a position, or everything when the position is unknown or too old. Blocks while there is nothing
   * new, and returns no messages on a timeout.
   *
   * @param disconnected whether the browser has disconnected
   */
  synchronized Batch next(String position, long timeoutMillis, BooleanSupplier disconnected) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    for (long left = timeoutMillis; left > 0 && position.equals(position()) && !disconnected.getAsBoolean();
        left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
      wait(left);
    }
    return after(position);
  }

  /** Like {@link #next}, but returns at once. */
  synchronized Batch after(String position) {
    Optional<List<String>> missed = number(position).flatMap(messages::from);
    if (missed.isPresent()) {
      return new Batch(position(), false, missed.get());
    }
    // The snapshot includes the pending changes, so its position must be after them. Otherwise the browser would get them twice.
    publishChanges();
    return new Batch(position(), true, List.of(items.snapshot()));
  }

  private String position() {
    return name + "-" + messages.next();
  }

  private Optional<Long> number(String position) {
    try {
      return position.startsWith(name + "-") ? Optional.of(Long.parseLong(position.substring(name.length() + 1)))
          : Optional.empty();
    } catch (NumberFormatException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Keeps the latest messages by number. A browser that is too far behind gets everything again, so that slow browsers need no
   * memory. Not thread-safe.
   */
  private static final class Messages {

    /** Limit of characters in all kept messages. */
    static final int MAX = 4 << 20;

    private final Deque<String> latest = new ArrayDeque<>();
    private long next;
    private long characters;

    void add(String message) {
      latest.add(message);
      characters += message.length();
      next++;
      while (characters > MAX) {
        characters -= latest.remove().length();
      }
    }

    /** Returns the number of the next message. */
    long next() {
      return next;
    }

    /** Returns the messages from a number on; empty when one of them was dropped, or the number was never reached. */
    Optional<List<String>> from(long number) {
      long first = next - latest.size();
      return number < first || number > next ? Optional.empty()
          : Optional.of(latest.stream().skip(number - first).toList());
    }
  }
}
