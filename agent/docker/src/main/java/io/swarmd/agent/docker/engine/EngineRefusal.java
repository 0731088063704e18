package io.swarmd.agent.docker.engine;

import java.util.Optional;
import java.util.function.Supplier;

/** An Engine refused a call; the message is the Engine's own. */
public final class EngineRefusal extends RuntimeException {

  private static final int NOT_MODIFIED = 304;
  private static final int FORBIDDEN = 403;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;

  private final int status;
  private final String answer;

  /**
   * @param status the HTTP status
   * @param answer the original message; the message of this exception begins with its cause
   */
  EngineRefusal(int status, String answer, Throwable cause) {
    super(CauseFirst.of(answer), cause);
    this.status = status;
    this.answer = answer;
  }

  /** Makes a call. Empty if the Engine has no such object, or the call returns nothing. */
  public static <A> Optional<A> ifFound(Supplier<A> call) {
    try {
      return Optional.ofNullable(call.get());
    } catch (EngineRefusal refused) {
      if (refused.isNotFound()) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  int status() {
    return status;
  }

  /** The Engine's original message. */
  public String answer() {
    return answer;
  }

  public boolean isNotModified() {
    return status == NOT_MODIFIED;
  }

  public boolean isNotFound() {
    return status == NOT_FOUND;
  }

  /** The name is taken, the operation is already running, or the object is in use. */
  public boolean isConflict() {
    return status == CONFLICT || status == FORBIDDEN;
  }

  /**
   * Moves the cause of an error to the beginning of its message. Engines and registries put it last:
   * {@code what was tried: why that failed: ...}. While it waits, the docker command line shows only the first 74 characters.
   */
  static final class CauseFirst {

    private static final int SHOWN = 74;
    private static final String LINK = ": ";
    private static final String NO_CAUSE = ": unknown";

    private CauseFirst() {}

    /** Puts as much of the end as is visible before the rest. A message that fits is returned unchanged. */
    public static String of(String failure) {
      String text = failure.endsWith(NO_CAUSE) ? failure.substring(0, failure.length() - NO_CAUSE.length()) : failure;
      if (text.length() <= SHOWN) {
        return text;
      }
      int link = text.indexOf(LINK, text.length() - SHOWN - LINK.length());
      return link < 0 ? text : text.substring(link + LINK.length()) + " (" + text.substring(0, link) + ")";
    }
  }
}
