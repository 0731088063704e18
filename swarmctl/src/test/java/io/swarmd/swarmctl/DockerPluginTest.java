package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.DeployStackRequest;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code docker deploy}: the plugin in {@code bin}, with the real docker and a fake manager. */
@Timeout(300)
@Tag("longer")
class DockerPluginTest {

  @TempDir private Path directory;
  private FakeManager manager;
  private Path plugin;
  private String file;

  private record ProcessResult(int status, String out, String err) {}

  @BeforeEach
  void start() throws IOException {
    manager = new FakeManager(directory.resolve("m.sock"));
    Path program = directory.resolve("swarmctl");
    Files.writeString(program, "#!/bin/sh\nexec '" + Path.of(System.getProperty("java.home"), "bin", "java")
        + "' -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '" + System.getProperty("java.class.path")
        + "' io.swarmd.swarmctl.SwarmctlMain \"$@\"\n").toFile().setExecutable(true);
    plugin = Files.copy(Checkout.file("bin/docker-deploy"), directory.resolve("docker-deploy"));
    plugin.toFile().setExecutable(true);
    Files.createDirectories(directory.resolve("config/cli-plugins"));
    Files.createSymbolicLink(directory.resolve("config/cli-plugins/docker-deploy"), plugin);
    file = Files.writeString(directory.resolve("compose.yaml"), "services: {web: {image: nginx}}\n").toString();
  }

  @AfterEach
  void stop() {
    manager.close();
  }

  private ProcessResult run(Map<String, String> variables, String... command) throws Exception {
    Path out = directory.resolve("out");
    Path err = directory.resolve("err");
    ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("DOCKER_") || name.equals("SWARM_SOCKET"));
    builder.environment().put("DOCKER_CONFIG", directory.resolve("config").toString());
    builder.environment().putAll(variables);
    int status = builder.start().waitFor();
    return new ProcessResult(status, Files.readString(out, StandardCharsets.UTF_8),
        Files.readString(err, StandardCharsets.UTF_8));
  }

  private ProcessResult run(String... command) throws Exception {
    return run(Map.of("DOCKER_HOST", "unix://" + directory.resolve("none"), "SWARM_SOCKET",
        directory.resolve("m.sock").toString()),
        command);
  }

  @Test
  @Needs("docker")
  @Tag("compose-files-4")
  void dockerDeployIsSwarmctlStackDeploy() throws Exception {
    ProcessResult deployed = run("docker", "deploy", "-d", "-c", file, "shop");
    assertThat(deployed).isEqualTo(new ProcessResult(0, "Creating network shop_default\nCreating service shop_web\n", ""));
    assertThat(manager.control.changes).hasAtLeastOneElementOfType(DeployStackRequest.class);

    for (String[] wrong : new String[][] {{"deploy", "-c", file + "x", "shop"}, {"deploy", "--often", "shop"}, {"deploy"}}) {
      ProcessResult direct = run(Stream.concat(Stream.of(directory.resolve("swarmctl").toString(), "stack"), Arrays.stream(wrong))
          .toArray(String[]::new));
      assertThat(direct.status).isNotZero();
      assertThat(run(Stream.concat(Stream.of("docker"), Arrays.stream(wrong)).toArray(String[]::new))).isEqualTo(direct);
    }
  }

  @Test
  @Needs("docker")
  void dockerShowsItsHelp() throws Exception {
    assertThat(run("docker", "--help").out).containsPattern("deploy\\* +Deploy or update a stack from Compose files");
    assertThat(run("docker", "deploy", "--help").out).contains("docker deploy <stack> [flags]");
  }

  @Test
  void shellsGetSuggestions() throws Exception {
    assertThat(run(plugin.toString(), "__complete", "deploy", "--resolve-image", "n").out).isEqualTo("never\n:4\n");
    assertThat(run(plugin.toString(), "__complete", "deploy", "-c", "").out).isEqualTo(":0\n");
    assertThat(run(plugin.toString(), "__complete", "deploy", "-x").out).isEqualTo(":4\n");
  }

  @Test
  @Needs("docker")
  void followsDockerToARemoteCluster() throws Exception {
    Files.writeString(directory.resolve("swarmctl"), "#!/bin/sh\necho \"$@\"\n");
    assertThat(run(Map.of(), plugin.toString(), "--host", "ssh://machine.test", "deploy", "shop").out)
        .isEqualTo("--host ssh://machine.test stack deploy shop\n");
    run("docker", "context", "create", "far", "--docker", "host=ssh://machine.test");
    assertThat(run(Map.of(), plugin.toString(), "--context", "far", "deploy", "shop").out)
        .isEqualTo("--context far stack deploy shop\n");
  }

  @Test
  void printsHintAfterDockerStackDeploy() throws Exception {
    assertThat(run(plugin.toString(), "deploy", "docker-cli-plugin-hooks", "{}").out).startsWith("{\"Type\":0,\"Template\":\"");
  }
}
