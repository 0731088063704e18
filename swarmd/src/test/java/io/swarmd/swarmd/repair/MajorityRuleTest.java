package io.swarmd.swarmd.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.RaftMemberStatus;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MajorityRuleTest {
  /** @param states the caller first: reachable, unreachable, or no member */
  @ParameterizedTest
  @CsvSource({"URR, true", "-RR, true", "-R, true", "URRRU, true", "URU, false", "UR, false", "URRU, false", "RRR, false"})
  void theOthersMustBeAMajority(String states, boolean allowed) {
    List<Node> managers = IntStream.range(0, states.length()).mapToObj(index -> manager(index, states.charAt(index))).toList();

    assertThat(MajorityRule.allowsRepair(managers, "m0")).isEqualTo(allowed);
  }

  private static Node manager(int index, char state) {
    Node.Builder node = Node.newBuilder().setId("m" + index);
    if (state != '-') {
      node.getManagerStatusBuilder().setRaftId(index + 1L)
          .setReachability(state == 'R' ? RaftMemberStatus.Reachability.REACHABLE : RaftMemberStatus.Reachability.UNREACHABLE);
    }
    return node.build();
  }
}
