package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.ApplyPolicyResponse;
import io.swarmd.api.v1.RemovePolicyRequest;
import io.swarmd.api.v1.Team;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three managers with Docker APIs (docs/reference/teams/policy.md, 1.8). */
@Timeout(180)
@Tag("longer")
class PolicyEnforcementTest {

  private static final AccessPolicy WITHOUT_TEAM = AccessPolicy.newBuilder().addAdmins("erin").build();
  private static final AccessPolicy WITH_TEAM =
      WITHOUT_TEAM.toBuilder().addTeams(Team.newBuilder().setName("shop").addStacks("shop").addMembers("alice")).build();
  private static final int ROUNDS = 20;

  private static ApplyPolicyResponse apply(DockerDrivenNode manager, AccessPolicy policy) {
    return AccessGrpc.newBlockingStub(manager.manager()).applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(policy).build());
  }

  private static String statusAt(Path socket) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      channel.write(ByteBuffer.wrap("GET /services HTTP/1.1\r\nHost: d\r\n\r\n".getBytes(StandardCharsets.UTF_8)));
      return new String(Channels.newInputStream(channel).readNBytes("HTTP/1.1 200".length()), StandardCharsets.UTF_8);
    }
  }

  private static void join(DockerDrivenNode node, DockerDrivenNode leader) {
    node.output("swarm", "join", "--token", leader.output("swarm", "join-token", "-q", "manager"), "--listen-addr",
        node.address(), leader.address());
  }

  @Test
  void aChangeReturnsOnceFollowersEnforceItAndNamesThoseThatDoNot() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    Path team = base.resolve("shop.sock");
    try (DockerDrivenNode m1 = new DockerDrivenNode(base, "m1").createSwarm();
        DockerDrivenNode m2 = new DockerDrivenNode(base, "m2", "--listen-engine-api", "unix://" + team + ",team=shop");
        DockerDrivenNode m3 = new DockerDrivenNode(base, "m3")) {
      join(m2, m1);
      join(m3, m1);
      await("all managers have reported").ignoreExceptions().until(() -> apply(m1, WITH_TEAM) != null);
      await().until(() -> statusAt(team).endsWith("200"));

      for (int round = 0; round < ROUNDS; round++) {
        assertThat(AccessGrpc.newBlockingStub(m1.manager()).removePolicy(RemovePolicyRequest.getDefaultInstance())
            .getWarningsList()).isEmpty();
        assertThat(apply(round % 2 == 0 ? m1 : m3, WITH_TEAM).getUnconfirmedManagersList()).isEmpty();
        assertThat(statusAt(team)).endsWith("200");
        assertThat(apply(m1, WITHOUT_TEAM).getUnconfirmedManagersList()).isEmpty();
        assertThat(statusAt(team)).endsWith("403");
      }

      m3.stop();
      ApplyPolicyResponse response = apply(m1, WITH_TEAM);
      assertThat(response.getUnconfirmedManagersList()).containsExactly("m3");
      assertThat(response.getWarningsList()).singleElement().asString().contains("have not confirmed", "m3");
      m3.start(); // so that it can be closed
    }
  }
}
