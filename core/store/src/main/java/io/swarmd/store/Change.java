package io.swarmd.store;

import com.google.protobuf.Message;
import java.util.function.Predicate;

/** One object created, updated or deleted. */
public sealed interface Change<T extends Message> {

  Table<T> table();

  /** The object after the change; for a deletion, the object as last stored. */
  T object();

  default String id() {
    return table().id(object());
  }

  /** Whether the object is of this type and passes the test, before or after the change. */
  default <S extends Message> boolean wasOrIs(Class<S> type, Predicate<S> test) {
    return type.isInstance(object())
        && (test.test(type.cast(object())) || this instanceof Updated<T> updated && test.test(type.cast(updated.old())));
  }

  record Created<T extends Message>(Table<T> table, T object) implements Change<T> {}

  record Updated<T extends Message>(Table<T> table, T object, T old) implements Change<T> {}

  record Deleted<T extends Message>(Table<T> table, T object) implements Change<T> {}
}
