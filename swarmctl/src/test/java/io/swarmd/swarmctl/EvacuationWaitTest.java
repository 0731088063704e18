package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.v1.DrainNodesRequest;
import io.swarmd.api.v1.DrainNodesResponse;
import io.swarmd.api.v1.EvacuationProgress;
import io.swarmd.api.v1.EvacuationRequest;
import io.swarmd.api.v1.EvacuationsGrpc;
import io.swarmd.api.v1.VolumeHomesGrpc;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The evacuation of a leader causes an election, which the waiting command must outlast. */
class EvacuationWaitTest {

  private static final Status NO_LEADER = Status.UNKNOWN.withDescription("The swarm does not have a leader.");

  private final Queue<Status> failures = new ArrayDeque<>();
  private final CommandLineFixture line = new CommandLineFixture(new EvacuationsGrpc.EvacuationsImplBase() {
    @Override
    public void getEvacuation(EvacuationRequest request, StreamObserver<EvacuationProgress> observer) {
      if (failures.isEmpty()) {
        observer.onNext(EvacuationProgress.newBuilder().setState(EvacuationProgress.State.DONE).build());
        observer.onCompleted();
      } else {
        observer.onError(failures.remove().asRuntimeException());
      }
    }
  }, new VolumeHomesGrpc.VolumeHomesImplBase() {
    @Override
    public void drainNodes(DrainNodesRequest request, StreamObserver<DrainNodesResponse> observer) {
      observer.onNext(DrainNodesResponse.getDefaultInstance());
      observer.onCompleted();
    }
  });

  @BeforeEach
  void addNode() {
    Node.Builder node = Node.newBuilder().setId("m1-id");
    node.getDescriptionBuilder().setHostname("m1");
    line.control.nodes.add(node.build());
  }

  @AfterEach
  void close() {
    line.close();
  }

  @Test
  void outlastsASlowElection() {
    failures.add(Status.UNAVAILABLE);
    failures.addAll(Collections.nCopies(20, NO_LEADER));

    assertThat(line.shows("node", "drain", "m1", "--wait")).contains("m1 is drained.");
    assertThat(failures).isEmpty();
  }

  @Test
  void aDockerManagerIsDrainedWithoutWaiting() {
    try (CommandLineFixture docker = new CommandLineFixture()) {
      docker.control.nodes.addAll(line.control.nodes);

      assertThat(docker.shows("node", "drain", "m1", "--wait")).doesNotContain("is drained");
      assertThat(docker.control.changes).singleElement().asString().contains("availability: DRAIN");
      assertThat(docker.err).contains("cannot report when their replacements run");
    }
  }

  @Test
  void failsIfNoLeaderReturns() {
    failures.addAll(Collections.nCopies(1000, NO_LEADER));

    assertThat(line.run("node", "drain", "m1", "--wait")).isEqualTo(255);
    assertThat(line.err).contains("does not have a leader");
  }
}
