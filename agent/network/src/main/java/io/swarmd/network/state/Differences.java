package io.swarmd.network.state;

import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Finds changes between two states. Unchanged values are the same instances, which makes the comparison fast. */
public final class Differences {

  private Differences() {}

  /**
   * Reports each changed entry once, with its old and new value.
   *
   * @param also selects unchanged entries to report as well
   */
  public static <V> void between(
      Map<String, V> before, Map<String, V> after, Predicate<V> also, BiConsumer<Optional<V>, Optional<V>> each) {
    before.forEach((id, old) -> {
      if (!after.containsKey(id)) {
        each.accept(Optional.of(old), Optional.empty());
      }
    });
    after.forEach((id, now) -> {
      V old = before.get(id);
      if (old != now && !now.equals(old) || also.test(now)) {
        each.accept(Optional.ofNullable(old), Optional.of(now));
      }
    });
  }
}
