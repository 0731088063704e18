package io.swarmd.interop.python;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each program makes the calls of the library's own tests. The Debian package of the library is {@code python3-docker}. */
@Timeout(600)
@Tag("on-change")
class PythonProgramsTest {

  private static final String PYTHON = "/usr/bin/python3";

  private static Folder folder;
  private static Machine machine;
  private static Engine engine;
  private static Swarmd node;

  @BeforeAll
  static void start() throws IOException {
    Machine.needPrograms();
    assumeTrue(Output.of(new ProcessBuilder(PYTHON, "-c", "import docker")).succeeded(),
        "no python3-docker: its calls are not tried");
    folder = Folder.create();
    machine = Machine.start("py", folder.path());
    engine = new Engine(machine, folder.path().resolve("engine"));
    EngineImage.importInto(engine);
    Path directory = folder.path().resolve("node");
    node = new Swarmd(machine, "127.0.0.1", directory, "--listen-engine-api", "unix://" + directory.resolve("docker.sock"),
        "--executor", "docker", "--engine-addr", engine.address());
    await("it answers docker").atMost(Swarm.PATIENCE).until(() -> node.docker("version").succeeded());
  }

  @AfterAll
  static void stop() throws IOException {
    if (node != null) {
      node.close();
    }
    if (engine != null) {
      engine.close();
      machine.close();
      folder.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"test_swarm", "test_services", "test_networks"})
  void everyCallIsAnswered(String program) throws IOException, InterruptedException {
    Path programs = Path.of(PythonProgramsTest.class.getResource("/docker-py").getPath());
    List<String> command = List.of("env", "--chdir=" + programs, "PYTHONDONTWRITEBYTECODE=1",
        "DOCKER_HOST=" + node.dockerHost(), "IMAGE=" + EngineImage.NAME, PYTHON, "-W", "ignore", "-m", "unittest", program);
    // A program has many tests, so it may take longer than a single command is allowed to.
    Path log = folder.path().resolve(program + ".log");
    Process process = machine.command(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      new Output(process.waitFor(), Files.readString(log)).orFail();
    } finally {
      process.destroyForcibly();
    }
  }
}
