package io.swarmd.faults.history;

import java.util.List;

/** The answer to a client's request. */
public sealed interface Answer {

  /** The written or found object. */
  record Shown(ObjectState object) implements Answer {}

  record Removed() implements Answer {}

  record Listed(List<ObjectState> objects) implements Answer {}

  /**
   * An error or a timeout. A write may have been executed nevertheless, unless the text excludes it.
   *
   * @param code the name of a gRPC status
   */
  record Refused(String code, String text) implements Answer {}

  default boolean isRefusal() {
    return this instanceof Refused;
  }
}
