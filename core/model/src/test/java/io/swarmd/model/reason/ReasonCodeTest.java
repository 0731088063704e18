package io.swarmd.model.reason;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReasonCodeTest {

  /** Released programs match these names and phrases, and stored statuses contain the phrases. Add lines, but change none. */
  @Test
  void phrasesAreThoseOfEarlierReleases() {
    assertThat(ReasonCode.values()).extracting(code -> code.name() + " [" + code + "]")
        .containsExactlyInAnyOrderElementsOf("""
        OTHER []
        OUT_OF_SEQUENCE [update out of sequence]
        TOO_LARGE [raft message is too large]
        PORT_IN_USE [is already in use]
        NODE_REMOVED [ was removed from swarm]
        NODE_UNAUTHORIZED [Permission denied]
        NODE_CLONED []
        DEPENDENCY_MISSING [not found]
        NOT_LEADER []
        OUTCOME_UNKNOWN [outcome unknown: ]
        SOURCE_NODE_FAILED [node ]
        OVER_QUOTA [quota]
        WAITING [waits]
        HELD_BY_BACKUP [waits for the backup of volume ]
        HELD_BY_RESTORE [waits for the restore of volume ]
        WRONG_DATA [waits for its data: ]
        NOT_HEALTHY_YET [not healthy yet: ]
        STOPPING_WITH_NODE [stopping with its node]
        STOPPED_WITH_NODE []
        NOT_SERVING [not serving: ]
        CLEANING_UP [stopped, cleaning up]
        REJECTED_BY_MANAGER [task rejected by ]
        TASK_EXITED [task: ]
        OWNER_STOPPED []
        FINISHED []
        UNHEALTHY [unhealthy container]
        OUT_OF_MEMORY [out of memory]
        NODE_OUT_OF_MEMORY [this node has none left]
        RUNTIME_FAILED []
        DISK_FULL [disk full]
        NO_RESOURCES [insufficient resources]
        CONSTRAINTS_UNMET [scheduling constraints not satisfied]
        PREPARATION_INTERRUPTED [node is missing network attachments]
        ROLLBACK_REQUESTED [manually requested rollback]
        UPDATE_FAILED [ due to ]
        TASK_FAILED [failure or early termination of ]
        IMAGE_MISSING [a missing image]
        ROUTE_NOT_SERVED [not served: ]
        ROUTE_WITHOUT_TASK [no task runs: ]
        ROUTE_PORT_CLOSED [no task takes connections on port ]
        ROUTE_FAILING []
        CERTIFICATE [certificate]
        DUMP_FAILED [the dump command ended with ]
        """.lines().toList());
  }

  @Test
  void outputOfATaskIsNotMistakenForALeadingPhrase() {
    assertThat(ReasonCode.NOT_HEALTHY_YET.isIn("not healthy yet: exit code 1")).isTrue();
    assertThat(ReasonCode.NOT_HEALTHY_YET.isIn("task: non-zero exit (1): not healthy yet: db")).isFalse();
    assertThat(ReasonCode.NOT_HEALTHY_YET.isIn(null)).isFalse();
  }

  @Test
  void thePhraseCountsOnlyWithoutACode() {
    assertThat(ReasonCode.CERTIFICATE.matches("CERTIFICATE", "reworded")).isTrue();
    assertThat(ReasonCode.CERTIFICATE.matches("OF_A_LATER_RELEASE", "no certificate yet")).isFalse();
    assertThat(ReasonCode.CERTIFICATE.matches("", "no certificate yet")).isTrue();
  }
}
