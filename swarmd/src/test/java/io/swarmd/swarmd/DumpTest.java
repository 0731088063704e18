package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Annotations;
import io.swarmd.api.CAGrpc;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.GetUnlockKeyRequest;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.swarmd.dump.Dump;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The output of {@code swarmd dump} for a stopped manager. */
@Tag("longer")
class DumpTest {

  private static final String SECRET = "topsecret";

  @TempDir
  private Path base;
  private LocalSwarm swarm;

  @AfterEach
  void stop() {
    if (swarm != null) {
      swarm.close();
    }
  }

  private void createSwarmWithObjects(String... flags) throws IOException {
    swarm = new LocalSwarm(base);
    swarm.start("m1", flags);
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
    swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(ServiceSpec.newBuilder()
        .setAnnotations(Annotations.newBuilder().setName("web"))
        .setReplicated(ReplicatedService.newBuilder().setReplicas(1))
        .setTask(TaskSpec.newBuilder().setContainer(
            ContainerSpec.newBuilder().setImage("host").addEnv("TOKEN=" + SECRET).addArgs("--password=" + SECRET)
                .putLabels("ofelia.job-exec.backup.environment", "TOKEN=" + SECRET)))).build());
  }

  private List<String> dump(String... arguments) {
    Dump dump = new Dump();
    new CommandLine(dump).parseArgs(Stream.concat(Stream.of(arguments),
        Stream.of("-d", base.resolve("m1").toString())).toArray(String[]::new));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (PrintStream print = new PrintStream(out, false, StandardCharsets.UTF_8)) {
      dump.run(print);
    }
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void logAndObjectsAreRedactedUnlessSecretsAreRequested() throws IOException {
    createSwarmWithObjects();
    swarm.createResource("m1", "example.com/\"Car\"", SECRET);
    assertThatThrownBy(() -> dump("log")).hasMessageContaining("is in use by another process");
    swarm.close();
    assertThat(dump("object", "service", "--name", "web", "--show-secrets")).singleElement().asString()
        .startsWith("{\"type\":\"service\",\"object\":{").contains("\"name\":\"web\"", SECRET);
    assertThat(dump("object", "resource", "--show-secrets")).singleElement().asString()
        .endsWith(",\"kind\":\"car\",\"payload\":{\"@type\":\"example.com/\\\"Car\\\"\",\"value\":\"dG9wc2VjcmV0\"}}}");
    List<String> log = dump("log", "--show-secrets");
    assertThat(log.getFirst()).startsWith("{\"index\":0,\"term\":1,\"kind\":\"members\",\"members\":[\"");
    assertThat(String.join("\n", log))
        .contains("\"change\":\"created\",\"type\":\"cluster\"", SECRET, "caKey", "SWMTKN-", "\"key\":");
    assertThat(dump("log", "--start", "1", "--end", "2")).hasSize(2).first().asString().startsWith("{\"index\":1,");
    for (String subject : List.of("log", "object")) {
      assertThat(dump(subject, "--redact")).isEqualTo(dump(subject));
      assertThat(String.join("\n", dump(subject))).contains("\"name\":\"web\"", "\"env\":[\"REDACTED\"]")
          .doesNotContain(SECRET, "dG9wc2VjcmV0", "caKey", "SWMTKN-", "\"key\":");
    }
    assertThatThrownBy(() -> dump("log", "--redact", "--show-secrets")).hasMessageContaining("cannot be combined");
    assertThatThrownBy(() -> dump("object", "service", "--name", "none")).hasMessage("no matching objects found");
    assertThatThrownBy(() -> dump("object", "thing")).hasMessage("unrecognized object type thing");
    assertThatThrownBy(() -> dump("snapshot")).hasMessageContaining("no snapshot found in ");
    swarm.start("m1");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster("m1").getId().isEmpty());
  }

  @Test
  void aLockedManagersDataNeedsItsKey() throws IOException {
    createSwarmWithObjects("--autolock");
    String key = UnlockKey.of(CAGrpc.newBlockingStub(swarm.channel("m1"))
        .getUnlockKey(GetUnlockKeyRequest.getDefaultInstance()).getUnlockKey().toByteArray()).text();
    swarm.close();
    assertThatThrownBy(() -> dump("log")).hasMessageContaining("unlock key");
    assertThat(dump("object", "service", "--unlock-key", key, "--show-secrets")).singleElement().asString().contains(SECRET);
    assertThat(dump("object", "service", "--unlock-key-file", Files.writeString(base.resolve("key"), key + "\n").toString()))
        .singleElement().asString().contains("\"name\":\"web\"");
  }
}
