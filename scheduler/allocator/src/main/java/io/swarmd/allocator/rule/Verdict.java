package io.swarmd.allocator.rule;

import java.util.List;

/** The decision of a rule for an object. */
public sealed interface Verdict<T> {

  /** The object has everything it needs. */
  record Settled<T>() implements Verdict<T> {}

  /**
   * The object must be written. Its new resources are already taken in the book.
   *
   * @param shortOf what it still needs
   */
  record Write<T>(T object, List<String> shortOf) implements Verdict<T> {}

  /**
   * The object must wait; no resources were taken for it.
   *
   * @param shortOf the missing resources, with names from {@link Lack}
   * @param why reason for users; empty if the object only waits for something that is in progress
   */
  record Waits<T>(List<String> shortOf, String why) implements Verdict<T> {}

  static <T> Verdict<T> write(T object) {
    return new Write<>(object, List.of());
  }

  static <T> Verdict<T> waits(String on, String why) {
    return new Waits<>(List.of(on), why);
  }
}
