package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.ListClustersRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code swarmctl service run SERVICE -- COMMAND} with a real manager and processes. */
@Tag("longer")
class OneOffCommandsTest {

  @TempDir private Path base;
  private LocalSwarm swarm;

  private record Outcome(int code, String output, String errors) {}

  @BeforeEach
  void startAManager() throws IOException {
    swarm = new LocalSwarm(base);
    swarm.start("m1", "--executor", "process");
    await("a cluster").ignoreException(StatusRuntimeException.class)
        .until(() -> swarm.control("m1").listClusters(ListClustersRequest.getDefaultInstance()).getClustersCount() == 1);
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  @Test
  void aCommandHasTheSettingsOfItsServiceAndLeavesNothing() {
    swarmctl("hush", "secret", "create", "password");
    swarmctl("", "service", "create", "--name", "web", "--replicas", "0", "--env", "WHO={{.Service.Name}}",
        "--label", "swarmd.secret-env=WORD=password", "host", "sleep", "1000");

    assertThat(swarmctl("", "service", "run", "web", "--", "sh", "-c", "echo $WHO $WORD; echo oh >&2; exit 3"))
        .isEqualTo(new Outcome(3, "web hush\n", "oh\n"));
    assertThat(swarmctl("quiet", "service", "run", "-i", "web", "--", "tr", "a-z", "A-Z")).isEqualTo(new Outcome(0, "QUIET", ""));
    assertThat(swarmctl("", "service", "run", "web", "--", "no-such-program").code()).isEqualTo(127);
    assertThat(swarmctl("", "service", "run", "web", "--").errors()).contains("command missing after --");
    assertThat(swarm.control("m1").listServices(ListServicesRequest.getDefaultInstance()).getServicesList())
        .extracting(service -> service.getSpec().getAnnotations().getName()).containsExactly("web");
  }

  @Test
  void theAuditLogNamesTheProgramButNoArgument() {
    swarmctl("", "service", "create", "--name", "web", "--replicas", "0", "host", "sleep", "1000");
    await().until(() -> swarmctl("admins: [erin]", "access", "apply", "-").code() == 0);
    swarmctl("", "service", "run", "web", "--", "echo", "hunter2");
    swarmctl("", "service", "run", "--entrypoint", "printf", "web", "--", "hunter2");

    await().untilAsserted(() -> assertThat(swarmctl("", "audit").output()).doesNotContain("hunter2")
        .containsPattern("exec task web-run-\\S+  echo\n").containsPattern("exec task web-run-\\S+  printf\n"));
  }

  private Outcome swarmctl(String input, String... arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int code = SwarmctlMain.program(new CommandContext(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
        new PrintStream(output, true, StandardCharsets.UTF_8), new PrintStream(errors, true, StandardCharsets.UTF_8),
        Map.<String, String>of()::get, _ -> swarm.channel("m1"), Instant::now, System::nanoTime, Thread::sleep)).run(arguments);
    return new Outcome(code, output.toString(StandardCharsets.UTF_8), errors.toString(StandardCharsets.UTF_8));
  }
}
