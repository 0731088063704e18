package io.swarmd.interop.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.api.NodeRole;
import io.swarmd.api.SessionRequest;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.NodeChannels;
import io.swarmd.interop.Swarm;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.Release;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.node.Node;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * A current leader rejects each feature that another manager lacks. The test registers as that manager, so no release is built.
 * {@link UpgradeTest} runs the real programs of these releases only as a soak test.
 */
@Timeout(300)
class OlderManagerTest {

  @TempDir
  private Path directory;

  /** From 0.3 to the one before the newest. {@code OlderManagersCallsTest} covers the features of 0.3. */
  static List<Release> releases() {
    return Release.released().stream()
        .filter(release -> !release.isBefore(Release.THIRD) && release.isBefore(Release.released().getLast())).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void onlyTheFeaturesOfItsReleaseAreAccepted(Release release) throws IOException {
    String address = "127.0.0.1:" + Ports.free();
    try (Node leader = start("m2", address, "--secret-driver-dir", directory.toString())) {
      Swarm swarm = new Swarm(await().atMost(Swarm.PATIENCE).until(leader::ownManager, Optional::isPresent).orElseThrow());
      swarm.awaitReady("m2");
      ManagedChannel older = NodeChannels.toManager(joinAndStop(swarm, address), address).build();
      try {
        assertThat(DispatcherGrpc.newBlockingStub(older).session(registration(release))).hasNext();
        swarm.swarmctl().shows("node", "promote", "m1");
        await("m1 is an older manager").atMost(Swarm.PATIENCE).until(() -> swarm.nodes("m1").getFirst(), node ->
            node.getRole() == NodeRole.MANAGER && Release.of(node.getDescription()).equals(Optional.of(release)));

        new NewFeatures(directory, false).requestAll(swarm, release);
      } finally {
        older.shutdownNow();
      }
    }
  }

  /** Returns the identity of the new node m1. */
  private NodeIdentity joinAndStop(Swarm swarm, String leader) {
    try (Node _ = start("m1", "127.0.0.1:" + Ports.free(), "--join-addr", leader, "--join-token", swarm.tokens().getWorker())) {
      swarm.awaitReady("m1");
    }
    CertificateFiles files = new CertificateFiles(directory.resolve("m1/certificates"));
    return new NodeIdentity(files.readNode(files.readRoots(Instant.now()).orElseThrow(), Instant.now()));
  }

  private static SessionRequest registration(Release release) {
    SessionRequest.Builder request = SessionRequest.newBuilder();
    request.getDescriptionBuilder().setHostname("m1").setCanManage(true).setKnowsTeams(true)
        .setRelease(release.isBefore(Release.FOURTH) ? 0 : release.number())
        .getEngineBuilder().putLabels(NetworkCarrier.EXECUTOR_LABEL, "hollow");
    return request.build();
  }

  private Node start(String name, String address, String... flags) {
    Options options = new Options();
    new CommandLine(options).parseArgs(Stream.concat(Stream.of(flags), Stream.of("--hostname", name, "--executor", "hollow",
        "--data-path-addr", "none", "--election-tick", "50", "--listen-remote-api", address, "--advertise-remote-api", address,
        "--state-dir", directory.resolve(name).toString(), "--listen-control-api", directory.resolve(name + ".sock").toString()))
        .toArray(String[]::new));
    options.check();
    return Node.start(options);
  }
}
