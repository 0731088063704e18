package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.Node;
import io.swarmd.api.v1.AdviseOnServiceRequest;
import io.swarmd.api.v1.AdviseOnServiceResponse;
import io.swarmd.api.v1.WaitingGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Warnings about labels without effect, and about a service that no node can run. */
class ManagerWarningsTest {

  private final Adviser adviser = new Adviser();
  private CommandLineFixture line = new CommandLineFixture(adviser);

  private static final class Adviser extends WaitingGrpc.WaitingImplBase {
    private final List<String> asked = new ArrayList<>();
    private Status refusal = Status.OK;

    @Override
    public void adviseOnService(AdviseOnServiceRequest request, StreamObserver<AdviseOnServiceResponse> observer) {
      asked.add(request.getServiceId());
      if (!refusal.isOk()) {
        observer.onError(refusal.asRuntimeException());
        return;
      }
      observer.onNext(AdviseOnServiceResponse.newBuilder().addWarnings("no suitable node").build());
      observer.onCompleted();
    }
  }

  @AfterEach
  void close() {
    line.close();
  }

  @Test
  void warningFollowsTheId() {
    assertThat(line.shows("service", "create", "-p", "80:80", "img")).isEqualTo("created-id\n");
    assertThat(line.err).isEqualTo("Warning: no suitable node\n");
    assertThat(adviser.asked).containsExactly("created-id");
  }

  @Test
  void warningsOfTheResponseNeedNoSecondCall() {
    line.control.advice = Optional.of(AdviseOnServiceResponse.newBuilder().addWarnings("from the leader").build());

    line.shows("service", "create", "--name", "web", "-p", "80:80", "--label", "swarmd.stiky=true", "img");
    assertThat(line.err).isEqualTo("Warning: from the leader\n");
    line.shows("service", "update", "web", "--label-add", "a=b");
    assertThat(line.err).isEqualTo("Warning: from the leader\n");
    assertThat(adviser.asked).isEmpty();
  }

  @Test
  void labelsAreCheckedHereIfTheLeaderIsOlder() {
    line.shows("service", "create", "-p", "80:80", "--label", "swarmd.stiky=true", "img");

    assertThat(line.err.lines()).containsExactly(
        "Warning: label swarmd.stiky is unknown and has no effect: did you mean swarmd.sticky?", "Warning: no suitable node");
  }

  @Test
  void labelsOfStacksAreChecked(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("compose.yaml"), """
        services:
          db: {image: host, labels: {swarmd.sticky: "true"}}
        networks:
          default: {labels: {swarmd.relay: "true"}}
        """);
    line.shows("stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "shop");

    assertThat(line.err).contains("swarmd.sticky has no effect on a container", "swarmd.relay has no effect on a network");
  }

  @Test
  void labelsOfOtherObjectsAreChecked() {
    line.control.nodes.add(Node.newBuilder().setId("n1").build());

    line.shows("node", "update", "n1", "--label-add", "swarmd.prune-images=nope");
    assertThat(line.err).isEqualTo("Warning: label swarmd.prune-images: 'nope' counts as false: write true or false\n");
    line.shows("node", "update", "n1", "--label-add", "swarmd.relai=true");
    assertThat(line.err).contains("did you mean swarmd.relay?");
    line.shows("network", "create", "--name", "back", "--label", "swarmd.sticky=true");
    assertThat(line.err).contains("has no effect on a network");
    line.typed = "data";
    line.shows("config", "create", "site", "--label", "swarmd.registry=ghcr.io");
    assertThat(line.err).contains("has no effect on a config: set it on a secret");
  }

  @Test
  void unrestrictedServiceSendsNoRequest() {
    line.shows("service", "create", "host", "sleep", "1");
    assertThat(adviser.asked).isEmpty();
  }

  @Test
  void managerWithoutWarningsIsNoError() {
    adviser.refusal = Status.RESOURCE_EXHAUSTED;
    assertThat(line.shows("service", "create", "-p", "80:80", "img")).isEqualTo("created-id\n");
    assertThat(line.err).isEmpty();
    line.close();
    line = new CommandLineFixture();
    assertThat(line.shows("service", "create", "-p", "80:80", "img")).isEqualTo("created-id\n");
    assertThat(line.err).isEmpty();
  }
}
