package io.swarmd.faults.check;

import io.swarmd.faults.history.History;
import java.util.function.BiConsumer;

/** A rule that every history must satisfy. */
interface Rule {

  /**
   * The input of the rules.
   *
   * @param timeline derived from the history
   * @param knowledge derived from the history
   */
  record Evidence(History history, Timeline timeline, KnownVersions knowledge) {}

  /** Reports each violation of the rule with a line of text. */
  void check(Evidence evidence, BiConsumer<Violation.Kind, String> breach);
}
