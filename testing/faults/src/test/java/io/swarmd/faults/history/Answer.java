package io.swarmd.faults.history;

import io.swarmd.model.reason.ReasonCode;
import java.util.List;

/** The answer to a client's request. */
public sealed interface Answer {

  /** The written or found object. */
  record Shown(ObjectState object) implements Answer {}

  record Removed() implements Answer {}

  record Listed(List<ObjectState> objects) implements Answer {}

  /**
   * An error or a timeout. A write may have been executed nevertheless, unless the error is definite.
   *
   * @param code the name of a gRPC status
   * @param reason the reason code; empty if there was none
   */
  record Refused(String code, String text, String reason) implements Answer {

    public Refused(String code, String text) {
      this(code, text, "");
    }

    /** Whether a client may conclude that its write was not applied. */
    public boolean isDefinite() {
      return code.equals("NOT_FOUND") || code.equals("ALREADY_EXISTS") || reason.equals(ReasonCode.NOT_LEADER.name())
          || ReasonCode.OUT_OF_SEQUENCE.matches(reason, text) || text.equals("name conflicts with an existing object");
    }
  }

  default boolean isRefusal() {
    return this instanceof Refused;
  }
}
