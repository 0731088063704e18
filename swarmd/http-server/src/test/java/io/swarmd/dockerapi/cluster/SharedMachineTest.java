package io.swarmd.dockerapi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListNodesResponse;
import io.swarmd.api.Node;
import io.swarmd.api.NodeSpec;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedMachineTest {

  private static final Node MANAGER = node("manager", "m1", NodeSpec.Availability.DRAIN, "");
  private static final Node ENGINE = node("engine", "m1", NodeSpec.Availability.ACTIVE, "manager");
  private static final Node ALONE = node("alone", "w1", NodeSpec.Availability.ACTIVE, "");

  private final List<List<String>> asked = new CopyOnWriteArrayList<>();
  private Server server;
  private ManagedChannel channel;

  private static Node node(String id, String hostname, NodeSpec.Availability availability, String beside) {
    Node.Builder node = Node.newBuilder().setId(id).setSwarmdBeside(beside);
    node.getDescriptionBuilder().setHostname(hostname);
    node.getSpecBuilder().setAvailability(availability);
    return node.build();
  }

  @BeforeEach
  void start() throws IOException {
    String name = InProcessServerBuilder.generateName();
    server = InProcessServerBuilder.forName(name).addService(new ControlGrpc.ControlImplBase() {
      @Override
      public void listNodes(ListNodesRequest request, StreamObserver<ListNodesResponse> observer) {
        asked.add(request.getFilters().getNamesList());
        observer.onNext(ListNodesResponse.newBuilder().addNodes(MANAGER).addNodes(ENGINE).build());
        observer.onCompleted();
      }
    }).build().start();
    channel = InProcessChannelBuilder.forName(name).build();
  }

  @AfterEach
  void stop() {
    channel.shutdownNow();
    server.shutdownNow();
  }

  @Test
  void machineIsFoundByEitherNode() {
    for (Node found : List.of(MANAGER, ENGINE)) {
      assertThat(SharedMachine.containing(List.of(found, ALONE), new Managers(() -> channel)))
          .containsExactly(new SharedMachine(ENGINE, MANAGER));
    }
    assertThat(asked).containsExactly(List.of("m1"), List.of("m1"));
  }

  @Test
  void unsharedNodesNeedNoSecondRequest() {
    assertThat(SharedMachine.containing(List.of(ALONE), new Managers(() -> channel))).isEmpty();
    assertThat(asked).isEmpty();
  }
}
