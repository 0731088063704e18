package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.swarmctl.connection.SocketConnection;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Machine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The commands on SwarmKit's control socket, which a Docker Engine serves while it is a manager. */
@Tag("soak")
@Timeout(300)
class EngineSocketTest {

  private Folder folder;
  private Machine machine;
  private Engine engine;
  private String err;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    folder = Folder.create();
    machine = Machine.start("alpha", folder.path());
    engine = new Engine(machine, folder.path().resolve("engine"));
    EngineImage.importInto(engine);
    engine.docker("swarm", "init", "--advertise-addr", "127.0.0.1").orFail();
  }

  @AfterEach
  void stop() throws IOException {
    if (engine != null) {
      engine.close();
      machine.close();
      folder.close();
    }
  }

  private int run(ByteArrayOutputStream out, String... line) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    CommandContext session = new CommandContext(InputStream.nullInputStream(), new PrintStream(out, true, StandardCharsets.UTF_8),
        new PrintStream(errors, true, StandardCharsets.UTF_8),
        name -> name.equals("DOCKER_HOST") ? engine.address() : System.getenv(name), SocketConnection::connect, Instant::now,
        System::nanoTime, Thread::sleep);
    int code = SwarmctlMain.program(session).run(Stream.concat(
        Stream.of("--socket", engine.controlSocket().toString()), Stream.of(line)).toArray(String[]::new));
    err = errors.toString(StandardCharsets.UTF_8);
    return code;
  }

  /** Runs a command that must succeed, and returns its output. */
  private String swarmctl(String... line) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code = run(out, line);
    assertThat(code).as(String.join(" ", line) + ": " + err).isZero();
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  @Tag("identity-85")
  void allKindsOfCommandsWork() {
    String nodes = swarmctl("node", "ls");
    assertThat(nodes.lines().skip(2)).singleElement().asString().contains("alpha", "READY", "ACTIVE", "REACHABLE *");
    assertThat(swarmctl("cluster", "inspect", "default"))
        .contains("Worker: " + engine.docker("swarm", "join-token", "-q", "worker").orFail().strip());
    assertThat(swarmctl("network", "ls")).contains("ingress", "bridge");

    swarmctl("service", "create", "--name", "web", "--image", EngineImage.NAME, "--command", "sleep,600",
        "--replicas", "2", "--wait");
    assertThat(engine.containers("web")).hasSize(2);
    assertThat(swarmctl("service", "ps", "web").lines().skip(2)).hasSize(2).allSatisfy(task ->
        assertThat(task).contains("alpha", "Running"));
    assertThat(swarmctl("service", "inspect", "web")).contains("web", EngineImage.NAME);
    swarmctl("service", "scale", "web=1", "--wait");
    swarmctl("service", "update", "web", "--env", "GREETING=hello", "--wait");
    assertThat(engine.docker("service", "inspect", "-f", "{{.Spec.TaskTemplate.ContainerSpec.Env}}", "web").orFail())
        .contains("GREETING=hello");
    swarmctl("node", "update", "alpha", "--label", "zone=north");
    assertThat(engine.docker("node", "inspect", "-f", "{{.Spec.Labels}}", "self").orFail()).contains("zone:north");
    swarmctl("node", "drain", "--wait", "alpha");
    assertThat(engine.docker("node", "inspect", "-f", "{{.Spec.Availability}}", "self").orFail()).contains("drain");
    swarmctl("service", "rm", "web");
    assertThat(engine.docker("service", "ls", "-q").orFail()).isEmpty();
  }

  @Test
  void aDeployIsLeftToDocker() throws IOException {
    Path file = Files.writeString(folder.path().resolve("compose.yaml"), "services: {web: {image: " + EngineImage.NAME + "}}");

    assertThat(run(new ByteArrayOutputStream(), "stack", "deploy", "-c", file.toString(), "shop")).isEqualTo(255);

    assertThat(err).contains("use 'docker stack deploy'");
    assertThat(engine.docker("service", "ls", "-q").orFail()).isEmpty();
  }
}
