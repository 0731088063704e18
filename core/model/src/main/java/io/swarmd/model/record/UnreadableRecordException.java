package io.swarmd.model.record;

import java.util.Optional;
import java.util.function.Supplier;

/** An internal record cannot be parsed. The message is for users. */
public final class UnreadableRecordException extends RuntimeException {

  public UnreadableRecordException(String id) {
    super(message(id), null, false, false);
  }

  public static String message(String id) {
    return "internal record " + id + " cannot be parsed: see \"Internal records\" in docs/reference/messages.md";
  }

  /** Empty if a record is unreadable. Only for readers that serve other objects too, and never write the record. */
  public static <T> Optional<T> skipping(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (UnreadableRecordException reportedAsProblem) {
      return Optional.empty();
    }
  }
}
