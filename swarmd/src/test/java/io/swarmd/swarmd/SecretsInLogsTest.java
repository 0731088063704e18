package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.JoinTokens;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.NodeStatus;
import io.swarmd.identity.certificate.Pem;
import io.swarmd.identity.lock.UnlockKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Secrets must not appear in logs, even at debug level. */
@Isolated("reads what the whole process logs")
@Tag("longer")
class SecretsInLogsTest {

  @TempDir
  private Path base;
  private final LoggedLines lines = new LoggedLines(Level.TRACE);
  private final Logger ours = (Logger) LoggerFactory.getLogger("io.swarmd");
  private LocalSwarm swarm;

  @BeforeEach
  void listen() {
    ours.setLevel(Level.TRACE);
    swarm = new LocalSwarm(base);
  }

  @AfterEach
  void stop() {
    swarm.close();
    lines.close();
    ours.setLevel(null);
  }

  @Test
  void neitherKeysNorTokensAreLogged() throws Exception {
    swarm.start("m1", "--autolock");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> ready() == 1);
    List<String> secrets = new ArrayList<>(secretsOfTheCluster());
    JoinTokens tokens = swarm.cluster("m1").getRootCa().getJoinTokens();
    swarm.join("m2", "m1", tokens.getManager());
    swarm.join("w1", "m1", tokens.getWorker());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> ready() == 3);
    swarm.updateCluster("m1", request ->
        request.getRotationBuilder().setWorkerJoinToken(true).setManagerJoinToken(true).setManagerUnlockKey(true));
    secrets.addAll(secretsOfTheCluster());
    byte[] workersKey = Files.readAllBytes(base.resolve("w1/certificates/swarm-node.key"));
    secrets.addAll(new String(Pem.normalize(workersKey)).lines()
        .filter(line -> line.length() > 40 && !line.startsWith("-")).toList());

    assertThat(secrets).hasSizeGreaterThan(6).doesNotHaveDuplicates().allMatch(secret -> secret.length() > 20);
    assertThat(lines.texts).hasSizeGreaterThan(5);
    assertThat(lines.texts).noneMatch(text -> secrets.stream().anyMatch(text::contains));
    assertThat(lines.texts).noneMatch(text -> text.contains("PRIVATE KEY-----"));
  }

  private long ready() {
    return swarm.control("m1").listNodes(ListNodesRequest.getDefaultInstance()).getNodesList().stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY).count();
  }

  private List<String> secretsOfTheCluster() {
    JoinTokens tokens = swarm.cluster("m1").getRootCa().getJoinTokens();
    UnlockKey key = UnlockKey.of(CAGrpc.newBlockingStub(swarm.channel("m1"))
        .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance()).getUnlockKey().toByteArray());
    return List.of(tokens.getWorker(), tokens.getManager(), key.text());
  }
}
