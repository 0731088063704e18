package io.swarmd.simulation.data;

import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import io.swarmd.api.v1.IdentifyRequest;
import io.swarmd.api.v1.IdentifyResponse;
import io.swarmd.api.v1.ManagerNodeGrpc;
import io.swarmd.controlapi.access.AccessService;
import io.swarmd.controlapi.data.LocalVolumesService;
import io.swarmd.controlapi.service.StackMountsService;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.simulation.advice.SimulatedSwarmctl;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.store.Store;
import io.swarmd.store.image.ImageLookup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Deploys the stack "shop" with the real {@code swarmctl}, each time from a new directory.
 *
 * @param isOnManager whether those directories are on the leader's machine
 */
record Checkouts(SimulatedEnvironment environment, DataSwarm swarm, Path root, boolean isOnManager) {

  private static final String NODE_ID = "the-leader";

  void deploy(String composeFile) {
    try {
      Path file = Files.writeString(Files.createTempDirectory(root, "checkout").resolve("compose.yaml"), composeFile);
      new SimulatedSwarmctl(environment, services(), null)
          .run("stack", "deploy", "--detach", "--resolve-image", "never", "-c", file.toString(), "shop");
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private List<BindableService> services() throws IOException {
    SimulatedManager leader = swarm.leader();
    Store store = leader.store().orElseThrow();
    return List.of(leader.control().orElseThrow(), leader.stacks().orElseThrow(), new Identity(certificate()),
        new AccessService(environment, store, leader.members(), Runnable::run),
        new StackMountsService(environment, store, leader.members(), Runnable::run, ImageLookup.NONE),
        new LocalVolumesService(environment, store, leader.members(), Runnable::run,
            (_, _) -> CompletableFuture.completedFuture(Map.of()), (_, _) -> ""));
  }

  /** The client is on a manager if it finds that manager's certificate. */
  private Path certificate() throws IOException {
    Path file = root.resolve("node.crt");
    String content = Base64.getEncoder().encodeToString(NODE_ID.getBytes(StandardCharsets.UTF_8));
    return isOnManager ? Files.writeString(file, "-----BEGIN CERTIFICATE-----\n" + content + "\n-----END CERTIFICATE-----\n")
        : file;
  }

  private static final class Identity extends ManagerNodeGrpc.ManagerNodeImplBase {

    private final Path certificate;

    Identity(Path certificate) {
      this.certificate = certificate;
    }

    @Override
    public void identify(IdentifyRequest request, StreamObserver<IdentifyResponse> client) {
      client.onNext(IdentifyResponse.newBuilder().setNodeId(NODE_ID).setCertificatePath(certificate.toString()).build());
      client.onCompleted();
    }
  }
}
