package io.swarmd.faults.check;

/** A violation of a guarantee. */
public record Violation(Kind kind, String text) {

  /** The kinds of violations. */
  public enum Kind {
    /** A version was reported with two different contents. */
    VERSION_TWICE,
    /** An acknowledged write is missing, or an object is missing although nobody removed it. */
    LOST,
    /** A request was executed twice. */
    APPLIED_TWICE,
    /** A write was applied, although its error says that it was not. */
    APPLIED_BUT_REFUSED,
    /** A state without a request, or from before its request. */
    NEVER_WRITTEN,
    /** An update replaced a state other than the one it named. */
    WRITTEN_OVER,
    /** An object changed after its removal. */
    RESURRECTED,
    /** An answer is older than what was known when the call started. */
    STALE_READ,
    /** A list shows objects as they never existed at the same time. */
    TORN_LIST,
    /** A watcher received changes out of order or twice. */
    WATCH_DISORDER,
    /** A watcher did not receive a change. */
    WATCH_INCOMPLETE,
    /** A watcher received a wrong old object with an update, or none. */
    WRONG_OLD_OBJECT,
    /** An error has a wrong code or text, or no valid reason. */
    WRONG_REFUSAL,
    /** At the end the managers have different states, or not the reported one. */
    MANAGERS_DIFFER
  }
}
