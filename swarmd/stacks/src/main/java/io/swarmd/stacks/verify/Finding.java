package io.swarmd.stacks.verify;

/**
 * The result of one probe.
 *
 * @param problem such as "does not listen on port 80"; empty if it works
 * @param status of the failing response; 0 without one
 * @param body the start of the failing response
 * @param missingPort on which it does not listen; else 0
 */
record Finding(Kind kind, String problem, int status, String body, int missingPort) {

  static final Finding WORKS = new Finding(Kind.WORKS, "");

  enum Kind {
    WORKS,
    /** The task or its node has not responded in time. */
    UNKNOWN,
    NOT_LISTENING,
    /** A status that says "not yet": 502, 503 or 504. */
    UNAVAILABLE,
    /** Another status that is worse than the old version's. */
    WRONG
  }

  Finding(Kind kind, String problem) {
    this(kind, problem, 0, "", 0);
  }

  /** Whether a client would certainly have failed. */
  boolean isFault() {
    return kind != Kind.WORKS && kind != Kind.UNKNOWN;
  }
}
