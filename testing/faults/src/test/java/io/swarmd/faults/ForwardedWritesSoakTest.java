package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Network;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.fault.Fault;
import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.History;
import io.swarmd.model.reason.ReasonCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes through followers while the leader changes. */
@Tag("soak")
class ForwardedWritesSoakTest {

  /** The leader applies a follower's writes, and dies before its answers get through. */
  static final Fault ANSWERS_LOST = new Fault("leader killed with answers in flight", Fault.Needs.NAMESPACES,
      (managers, random) -> {
        ManagerProcess leader = managers.leader();
        int follower = managers.follower(random).number();
        managers.network().drop(follower, Network.Way.IN);
        Polling.letLast(Duration.ofMillis(300));
        leader.kill();
        managers.network().repair(follower);
        leader.start();
      });

  private static final int MAX_ROUNDS = 15;

  @Test
  void appliedWriteWithoutAnswerHasAnUnknownOutcome() throws IOException {
    try (FaultRun run = FaultRun.start("forwarding", 3, 1, false)) {
      ANSWERS_LOST.missing(run.managers()).ifPresent(missing -> assumeTrue(false, missing));
      boolean found = false;
      for (int round = 0; round < MAX_ROUNDS && !found; round++) {
        run.inject(ANSWERS_LOST);
        found = hasAppliedWriteWithUnknownOutcome(run.check());
      }
      assertThat(found).isTrue();
    }
  }

  @Test
  void handoverCostsNoForwardedRequest() throws IOException {
    try (FaultRun run = FaultRun.start("handover", 3, 1, false)) {
      for (int round = 0; round < 3; round++) {
        int before = run.check().operations().size();
        ManagerProcess leader = run.managers().leader();
        run.inject(new Fault("leader restarted", Fault.Needs.NOTHING, (_, _) -> leader.upgrade()));
        assertThat(run.check().operations().stream().skip(before).filter(operation -> !operation.manager().equals(leader.name())
            && operation.answer() instanceof Answer.Refused refused && !refused.code().equals("NOT_FOUND")
            && !ReasonCode.OUT_OF_SEQUENCE.name().equals(refused.reason()))).isEmpty();
      }
    }
  }

  private static boolean hasAppliedWriteWithUnknownOutcome(History history) {
    Set<String> unknown = history.operations().stream()
        .filter(operation -> operation.answer() instanceof Answer.Refused refused
            && ReasonCode.OUTCOME_UNKNOWN.name().equals(refused.reason()))
        .flatMap(operation -> operation.request().writes().stream()).collect(Collectors.toSet());
    return history.watchings().stream().flatMap(watch -> watch.events().stream()).flatMap(event -> event.changes().stream())
        .anyMatch(change -> unknown.contains(change.object().value()));
  }
}
