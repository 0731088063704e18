package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchGrpc;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.AuditGrpc;
import io.swarmd.api.v1.AuditReportsGrpc;
import io.swarmd.api.v1.BackupGrpc;
import io.swarmd.api.v1.ReadAuditRequest;
import io.swarmd.api.v1.TakeBackupRequest;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.identity.Role;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.proto.CallingUser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** End to end, from a call to a real manager to the audit entry. */
@Tag("longer")
class AuditedManagerTest {

  @Test
  @Timeout(120)
  @Tag("teams-36")
  void changesAndRejectionsNameTheirUser(@TempDir Path base) throws IOException {
    try (LoneManager lone = new LoneManager(base)) {
      Channel root = lone.control;
      Channel alice = as("alice", root);
      Channel erin = as("erin", root);
      await().atMost(WAIT_TIMEOUT).ignoreExceptions().untilAsserted(() -> AccessGrpc.newBlockingStub(root)
          .applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(AccessPolicy.newBuilder().addAdmins("erin")
              .addTeams(Team.newBuilder().setName("shop").addMembers("alice").addStacks("shop"))).build()));
      WatchRequest.Builder created = WatchRequest.newBuilder();
      Stream.of("extension", "secret").forEach(
          kind -> created.addEntriesBuilder().setKind(kind).setAction(WatchActionKind.WATCH_ACTION_CREATE));
      Iterator<WatchMessage> watch = WatchGrpc.newBlockingStub(root).watch(created.build());
      watch.next();

      createSecret(alice, "shop_pw");
      createSecret(erin, "pay_pw");
      ManagedChannel follower = NodeChannels.toManager(
          new NodeIdentity(lone.certified("m2", Role.MANAGER, LoneManager.CLUSTER_ID)), lone.address()).build();
      try {
        createSecret(follower, "roots");
        assertThatThrownBy(() -> createSecret(as("alice", follower), "pay_far")).hasMessageStartingWith("PERMISSION_DENIED");
      } finally {
        follower.shutdownNow();
      }
      assertThatThrownBy(() -> createSecret(alice, "pay_key")).hasMessageStartingWith("PERMISSION_DENIED");

      assertThat(watch.next().getEventsList()).singleElement().matches(event -> event.getObject().hasSecret());
      assertThat(read(alice)).containsExactly("alice 198.51.100.7 create secret shop_pw  data added");
      await().untilAsserted(() -> assertThat(read(erin)).last().asString()
          .startsWith("alice 198.51.100.7 refused CreateSecret secret pay_key  user alice may not"));
      assertThat(read(root)).anyMatch(line -> line.startsWith("root control-socket create policy"))
          .anyMatch(line -> line.matches("root \\S+ create secret roots.*"))
          .as("a follower reports its own refusals").noneMatch(line -> line.contains("pay_far"))
          .contains("erin 198.51.100.7 create secret pay_pw  data added");
      assertThatThrownBy(() -> read(as("bob", root))).hasMessageStartingWith("PERMISSION_DENIED");
      assertThatThrownBy(() -> AuditReportsGrpc.newBlockingStub(erin).reportEvent(AuditEvent.getDefaultInstance()))
          .hasMessageContaining("users may not write the audit log");

      BackupGrpc.newBlockingStub(erin).takeBackup(TakeBackupRequest.getDefaultInstance()).forEachRemaining(_ -> { });
      assertThatThrownBy(() -> VolumeBackupsGrpc.newBlockingStub(alice)
          .readDump(VolumeBackupRequest.newBuilder().setVolume("pay_db").build()).next()).hasMessageStartingWith("PERMISSION");
      await().atMost(WAIT_TIMEOUT).untilAsserted(() -> assertThat(read(erin))
          .containsOnlyOnce("erin 198.51.100.7 read cluster  a backup")
          .anyMatch(line -> line.startsWith("alice 198.51.100.7 refused ReadDump volume pay_db")));
    }
  }

  private static Channel as(String name, Channel root) {
    User user = User.newBuilder().setName(name).setWay(User.Way.CERTIFICATE).setAddress("198.51.100.7").build();
    return ClientInterceptors.intercept(root, CallingUser.sending(() -> user));
  }

  private static void createSecret(Channel channel, String name) {
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request.getSpecBuilder().setData(ByteString.copyFromUtf8("hunter2")).getAnnotationsBuilder().setName(name);
    ControlGrpc.newBlockingStub(channel).createSecret(request.build());
  }

  private static List<String> read(Channel channel) {
    List<String> texts = new ArrayList<>();
    AuditGrpc.newBlockingStub(channel).readAudit(ReadAuditRequest.getDefaultInstance())
        .forEachRemaining(part -> part.getLinesList().forEach(line -> texts.add(line.getText())));
    return texts;
  }
}
