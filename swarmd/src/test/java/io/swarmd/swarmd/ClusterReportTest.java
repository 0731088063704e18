package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmctl.SwarmctlMain;
import io.swarmd.swarmctl.command.CommandContext;
import io.swarmd.swarmctl.connection.Destination;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code swarmctl cluster report} for a swarm with planted values, while it loses its managers. */
@Timeout(180)
@Tag("longer")
@Tag("on-change")
class ClusterReportTest {

  /** Runs the real scripts, with a function in place of the programs of the machine. */
  private static final String SSH = """
      #!/bin/bash
      [[ $* != *lost* ]] || { echo 'ssh: connection refused'; exit 255; }
      id() { echo 0; }
      timeout() {
        case $2 in
          journalctl) echo 'time="2027-01-01T04:00:00Z" level=warn msg="cannot start web.1" error="PLANTED" module=agent' ;;
          swarmd) echo 'FAIL Engine cannot reach tcp://admin:PLANTED@engine'; return 1 ;;
          *) echo 'Linux 6.12' ;;
        esac
      }
      export -f id timeout
      exec bash -s
      """;

  private Path base;

  @Test
  void hasWhatCanBeReadAndNoValues() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    Files.setPosixFilePermissions(Files.writeString(base.resolve("ssh"), SSH), PosixFilePermissions.fromString("rwx------"));
    try (DockerDrivenNode first = new DockerDrivenNode(base, "alpha").createSwarm()) {
      plantValues(first);
      await().untilAsserted(() -> assertThat(swarmctl("status")).contains("PLANTED"));
      await().untilAsserted(() -> assertThat(swarmctl("events")).contains("web"));
      Map<String, String> whole = report();
      assertThat(whole.get("summary.txt")).contains("Node alpha: MANAGER, READY");
      assertThat(whole.get("nodes.jsonl")).contains("\"leader\":true");
      assertThat(whole.get("services.jsonl")).contains("\"image\":\"web:1\"");
      assertThat(whole.get("tasks.jsonl")).contains("no suitable node");
      assertThat(whole.get("networks.jsonl")).contains("front");
      assertThat(whole.get("events.jsonl")).contains("web");

      try (DockerDrivenNode second = new DockerDrivenNode(base, "beta")) {
        second.output("swarm", "join", "--listen-addr", second.address(), "--advertise-addr", second.address(), "--token",
            first.output("swarm", "join-token", "-q", "manager"), first.address());
        await().untilAsserted(() -> assertThat(first.output("node", "ls")).contains("Reachable"));
      }
      await().untilAsserted(() -> assertThat(swarmctl("status")).contains("No leader"));
      assertThat(report()).containsKeys("nodes.jsonl", "services.jsonl", "tasks.jsonl", "events.jsonl")
          .hasEntrySatisfying("status.jsonl", status -> assertThat(status).contains("No leader"));
    }
    assertThat(report()).doesNotContainKey("nodes.jsonl");
    assertThat(swarmctl("cluster report -o " + base.resolve("empty.zip"))).contains("Error: nothing could be read");
    assertThat(base.resolve("empty.zip")).doesNotExist();
    assertThat(swarmctl("cluster report -o " + base.resolve("ssh"))).contains("it already exists");
  }

  private static void plantValues(DockerDrivenNode node) {
    node.dockerWithInput("PLANTED", "secret", "create", "pw", "-").orFail();
    node.output("node", "update", "--label-add", "PLANTED=PLANTED", "alpha");
    node.output("network", "create", "-d", "overlay", "--opt", "key=PLANTED", "--label", "key=PLANTED", "front");
    node.output("""
        service create -d --no-resolve-image --name web --network name=front,alias=PLANTED --secret source=pw,target=PLANTED
        -e A=PLANTED --label a.PLANTED=PLANTED --container-label b=PLANTED --health-cmd PLANTED --hostname PLANTED -u PLANTED
        --log-driver splunk --log-opt splunk-url=https://u:PLANTED@logs.example --constraint node.labels.zone==PLANTED
        --mount type=volume,source=PLANTED,target=/PLANTED,volume-opt=o=password=PLANTED --workdir /PLANTED
        --entrypoint PLANTED web:1 --password=PLANTED""".split("\\s", -1));
  }

  private Map<String, String> report() throws IOException {
    Path archive = Files.createTempDirectory(base, "report").resolve("report.zip");
    assertThat(swarmctl("cluster report root@lost root@alpha -o " + archive)).endsWith(archive + "\n").doesNotContain("Error");
    Map<String, String> files = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(Path.of(entry.getName()).getFileName().toString(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    assertThat(files.toString()).doesNotContain("PLANTED", "planted", "SWMTKN", "LS0tLS1CRUdJT");
    assertThat(files.get("summary.txt")).contains("Missing: root@lost");
    assertThat(files.get("daemon.log")).contains("level=warn cannot start");
    assertThat(files.get("check.txt")).contains("FAIL Engine cannot reach #");
    assertThat(files.get("versions.txt")).contains("Linux 6.12");
    return files;
  }

  private String swarmctl(String line) {
    ByteArrayOutputStream written = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(written, true, StandardCharsets.UTF_8);
    Function<String, String> variables = Map.of("PATH", base.toString())::get;
    SwarmctlMain.program(new CommandContext(InputStream.nullInputStream(), both, both, variables,
        new Destination(variables)::connect, Instant::now, System::nanoTime, Thread::sleep))
        .run(("--socket " + base.resolve("alpha.sock") + " " + line).split(" ", -1));
    return written.toString(StandardCharsets.UTF_8);
  }
}
