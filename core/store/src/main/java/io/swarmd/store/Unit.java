package io.swarmd.store;

import com.google.protobuf.Message;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A set of writes that is applied completely or not at all: usually one task, or the old and the new task of a slot. Large
 * decisions are lists of units; applying any prefix of the list leaves a valid state.
 *
 * @param key what the unit is about, as the proposing loop names it (a service, task or node id); the loop proposes nothing else
 *     for this key before it has the outcome
 * @param writes applied in order, and only if all can be
 */
public record Unit(String key, List<Write> writes) {

  public static Unit of(String key, Write... writes) {
    return new Unit(key, List.of(writes));
  }

  /** One step of a unit. Each step names the version or condition it is based on. */
  public sealed interface Write {}

  public record Create<T extends Message>(Table<T> table, T object) implements Write {}

  /** Replaces the object. It carries the version it was read at; if another version is stored, that is a conflict. */
  public record Update<T extends Message>(Table<T> table, T object) implements Write {}

  /**
   * Replaces the object at the head, whatever its version, so that units in flight can change one object together. It is a
   * conflict if the object is gone or the result is empty. If the result is the same object, nothing is written.
   *
   * @param edit may add 16 KiB to the object
   */
  public record Edit<T extends Message>(Table<T> table, String id, Function<T, Optional<T>> edit) implements Write {}

  /** Deletes the object if it still has the version. */
  public record Delete<T extends Message>(Table<T> table, String id, long version) implements Write {}

  /** Writes nothing, but conflicts unless the object still has this version. */
  public record Expect<T extends Message>(Table<T> table, String id, long version) implements Write {}

  /** Writes nothing, but conflicts unless the predicate holds at the head. The predicate may look up by key only. */
  public record Require(String what, Predicate<StoreView> holds) implements Write {}
}
