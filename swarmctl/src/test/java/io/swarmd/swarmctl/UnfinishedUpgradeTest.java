package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.api.v1.RestoreStackRequest;
import io.swarmd.api.v1.RestoreStackResponse;
import io.swarmd.api.v1.StackBackupsGrpc;
import io.swarmd.model.release.Release;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The manager is of the previous release, and accepts everything. */
class UnfinishedUpgradeTest {

  private final CommandLineFixture line = new CommandLineFixture(new StackBackupsGrpc.StackBackupsImplBase() {
    @Override
    public void planStackRestore(RestoreStackRequest request, StreamObserver<RestoreStackResponse> observer) {
      observer.onNext(RestoreStackResponse.getDefaultInstance());
      observer.onCompleted();
    }
  });

  @BeforeEach
  void olderManager() {
    setRelease(Release.PREVIOUS);
    Service.Builder web = Service.newBuilder().setId("web-id");
    web.getSpecBuilder().getAnnotationsBuilder().setName("shop_web").putLabels("com.docker.stack.namespace", "shop");
    web.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    web.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("host");
    line.control.services.add(web.build());
  }

  @AfterEach
  void close() {
    line.close();
  }

  private void setRelease(Release release) {
    Node.Builder manager = Node.newBuilder().setId("m1").setRole(NodeRole.MANAGER);
    manager.getDescriptionBuilder().setHostname("m1").setCanManage(true).setRelease(release.number());
    manager.getManagerStatusBuilder().setRaftId(1);
    line.control.nodes.clear();
    line.control.nodes.add(manager.build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"stack rollback shop", "stack restore shop", "stack backup shop", "backup test shop",
      "volume backup shop_db", "volume restore --undo shop_db", "volume cancel shop_db",
          "service create -p 5000-5999:5000-5999 host",
      "service update shop_web --publish-add 5000-5999:5000-5999",
      "service update shop_web --label-add swarmd.host-ip=127.0.0.1:5000-5009:5000-5009"})
  void changedOperationsAreRefused(String command) {
    assertThat(line.run(command.split(" ", -1))).isEqualTo(255);

    assertThat(line.err).contains("finish the upgrade of m1 (" + Release.PREVIOUS + ")");
    assertThat(line.control.changes).isEmpty();
  }

  @Test
  void ordinaryChangesDoNotAskForTheManagers() {
    setRelease(Release.CURRENT);
    line.shows("service", "create", "--name", "turn", "-p", "5000-5999:5000-5999", "host");
    setRelease(Release.PREVIOUS);
    line.control.questions.clear();

    line.shows("service", "create", "-p", "80:80", "host");
    line.shows("service", "scale", "turn=2");

    assertThat(line.control.questions).noneMatch(ListNodesRequest.class::isInstance);
  }
}
