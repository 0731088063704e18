package io.swarmd.faults.history;

import java.util.Optional;

/** A request of a client. Every create and update has a unique value, which identifies it later. */
public sealed interface Request {

  /** Creates an object with a unique name. */
  record Create(ObjectKind kind, String value) implements Request {}

  /** Updates the object if it has this version. */
  record Update(ObjectKind kind, String id, long version, String value) implements Request {}

  record Remove(ObjectKind kind, String id) implements Request {}

  record Read(ObjectKind kind, String id) implements Request {}

  record ReadAll(Selection selection) implements Request {

    @Override
    public ObjectKind kind() {
      return selection.kind();
    }
  }

  ObjectKind kind();

  /** The value that it writes, if any. */
  default Optional<String> writes() {
    return switch (this) {
      case Create create -> Optional.of(create.value());
      case Update update -> Optional.of(update.value());
      case Remove remove -> Optional.empty();
      case Read read -> Optional.empty();
      case ReadAll readAll -> Optional.empty();
    };
  }

  /** The id of the object, if it is known. */
  default Optional<String> about() {
    return switch (this) {
      case Create create -> Optional.empty();
      case Update update -> Optional.of(update.id());
      case Remove remove -> Optional.of(remove.id());
      case Read read -> Optional.of(read.id());
      case ReadAll readAll -> Optional.empty();
    };
  }

  default boolean changesSomething() {
    return !(this instanceof Read || this instanceof ReadAll);
  }
}
