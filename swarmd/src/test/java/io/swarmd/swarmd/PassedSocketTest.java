package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Tools;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The daemon with a socket that systemd opened for it, as in an installation. */
@Timeout(120)
@Tag("longer")
class PassedSocketTest {

  private static final String SYSTEMD = "systemd-socket-activate";

  @TempDir private Path directory;

  @Test
  void servesDockerAndLogsShutdown() throws Exception {
    Tools.need(SYSTEMD);
    DockerSocket docker = new DockerSocket(directory.resolve("docker.sock"));
    List<String> command = new ArrayList<>(List.of(SYSTEMD, "--inetd", "--listen=" + docker.path()));
    command.addAll(Daemon.command("--listen-engine-api", "fd://", "--state-dir", directory.resolve("state").toString(),
        "--listen-control-api", directory.resolve("s.sock").toString(), "--executor", "hollow").command());
    Path log = directory.resolve("log");
    Process daemon = new ProcessBuilder(command).redirectError(log.toFile()).start();
    try {
      assertThat(docker.exchange("GET /info", "")).contains("\"LocalNodeState\":\"inactive\"");
      assertThat(docker.initSwarm("127.0.0.1:" + Ports.free())).contains(" 200 OK");
      daemon.destroy();
      assertThat(daemon.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(daemon.exitValue()).isZero();
      assertThat(docker.path()).as("others may keep it open").exists();
      assertThat(log).content().contains("stopping: ", "the manager of this node stops");
    } finally {
      daemon.destroyForcibly();
    }
  }
}
