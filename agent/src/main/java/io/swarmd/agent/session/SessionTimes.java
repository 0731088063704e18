package io.swarmd.agent.session;

import java.time.Duration;

/**
 * Times of a session (dispatch sheet, section 0).
 *
 * @param answer limit for the first message of a session and for each heartbeat
 * @param report limit for a status report and for the first assignments
 * @param description interval at which the node's description is read again
 */
public record SessionTimes(Duration answer, Duration report, Duration description) {

  public static final SessionTimes DEFAULTS =
      new SessionTimes(Duration.ofSeconds(5), Duration.ofSeconds(20), Duration.ofSeconds(20));

  private static final int MOST_DOUBLINGS = 4;

  /**
   * The limit for the first message after so many tries that timed out: 5, 6, 8, 12, then 20 s by default. It grows slowly and
   * not far, because a lost manager is a likelier cause than a slow machine, and then each wait delays the next try.
   */
  Duration firstAnswer(int timeouts) {
    return answer.plus(answer.dividedBy(5).multipliedBy((1L << Math.min(timeouts, MOST_DOUBLINGS)) - 1));
  }
}
