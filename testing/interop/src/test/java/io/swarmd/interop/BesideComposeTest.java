package io.swarmd.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs the same files with Docker Compose and with {@code swarmctl stack deploy} on one Engine, and compares what the containers
 * see. The test of the manual's list of differences is {@code EveryAttributeTest}.
 */
@Timeout(900)
@Needs({Tools.ROOT, "ip", "nsenter", "dockerd", "docker", "docker-compose"})
class BesideComposeTest {

  private static final Path FILES = Path.of("src/test/compose").toAbsolutePath();
  /** Settings that a process cannot see, or sees differently in each cgroup version. */
  private static final String SETTINGS = Stream.of(
          Stream.of("Memory", "MemorySwap", "MemorySwappiness", "NanoCpus", "CpuShares", "CpuPeriod", "CpuQuota", "PidsLimit",
              "OomKillDisable", "Runtime", "CgroupnsMode", "CgroupParent", "UsernsMode", "UTSMode", "IpcMode",
              "DeviceCgroupRules", "LogConfig").map(field -> ".HostConfig `" + field + "`"),
          Stream.of("StopSignal", "StopTimeout", "Tty", "OpenStdin", "Healthcheck")
              .map(field -> ".Config `" + field + "`"))
      .flatMap(fields -> fields).map(field -> "{{with index " + field + "}}" + field + " {{json .}}{{end}}\n")
      .collect(Collectors.joining()) + "{{range $k, $v := .Config.Labels}}label {{$k}}={{$v}}\n{{end}}";

  private Folder directory;
  private Lan lan;
  private Engine engine;
  private Swarmd manager;

  @BeforeEach
  void startSwarm() throws IOException {
    directory = Folder.create();
    lan = new Lan(directory.path());
    engine = new Engine(lan.machine("m1"), directory.path().resolve("engine"));
    Path home = directory.path().resolve("manager");
    manager = new Swarmd(engine.machine(), lan.address(engine.machine()), home, "--executor", "docker", "--engine-addr",
        engine.address(), "--listen-engine-api", "unix://" + home.resolve("docker.sock"));
    EngineImage.importInto(engine);
    engine.docker(EngineImage.archive(), "import", "--change", "ENTRYPOINT [\"env\", \"ENTRYPOINT=ran\"]", "--change",
        "CMD [\"sleep\", \"999\"]", "-", "tools:with-entrypoint").orFail();
    manager.enter("init");
    manager.swarm().awaitReady("m1");
  }

  @AfterEach
  void stopSwarm() throws IOException {
    if (manager != null) {
      manager.close();
    }
    lan.close();
    directory.close();
  }

  @Test
  void containersSeeTheSameAfterUpAfterAChangeAndAfterDown() throws IOException {
    List<Side> sides = List.of(new ByCompose(), new BySwarm());
    sides.forEach(side -> engine.machine().run("cp", "-a", FILES.toString(), side.directory().toString()).orFail());

    sides.parallelStream().forEach(side -> side.up("1"));
    compare(sides, "store 1\nmigrate 1\napp 1");
    for (Side side : sides) {
      assertThat(side.reachability()).as(side.name).containsExactly("store", "database", "with.dots", "nickname", "fixed",
          "port");
      engine.in(side.containers().get("files").getFirst(), "echo kept > /files/uploads/picture").orFail();
      Files.writeString(side.directory().resolve("site/css/site.css"), "body {color: red}");
      Files.writeString(side.directory().resolve("token"), "changed");
    }

    sides.parallelStream().forEach(side -> side.up("2"));
    await("the old version has stopped").atMost(Swarm.PATIENCE)
        .until(() -> sides.getLast().containers().get("with-dots").size() == 1);
    compare(sides, "store 1\nmigrate 1\napp 1\nstore 2\nmigrate 2\napp 2");

    sides.parallelStream().forEach(Side::down);
    await("all containers are gone").atMost(Swarm.PATIENCE).until(() -> engine.docker("ps", "-q").orFail().isEmpty());
    for (Side side : sides) {
      assertThat(engine.docker("run", "--rm", "--network", "none", "-v", side.name + "_data:/data", EngineImage.NAME, "cat",
          "/data/starts").orFail()).as(side.name).hasLineCount(6);
      assertThat(side.directory().resolve("uploads/picture")).hasContent("kept");
    }
  }

  /** @param starts the order in which the services that depend on each other have started */
  private void compare(List<Side> sides, String starts) {
    for (Side side : sides) {
      await(side.name + " has started app").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() ->
          assertThat(engine.in(side.containers().get("app").getFirst(), "cat /data/starts").orFail()).contains(
              starts.lines().toList().getLast()));
      assertThat(engine.in(side.containers().get("app").getFirst(), "cat /data/starts").orFail()).as(side.name).isEqualTo(starts);
    }
    Map<String, List<String>> byCompose = sides.getFirst().seen();
    Map<String, List<String>> bySwarm = sides.getLast().seen();
    assertThat(bySwarm.keySet()).isEqualTo(byCompose.keySet()).hasSize(11);
    assertSoftly(softly -> byCompose.forEach((service, seen) ->
        softly.assertThat(only(bySwarm.get(service), seen)).as("what only swarmd's %s sees, and only Compose's", service)
            .isEqualTo(only(seen, bySwarm.get(service)))));
  }

  private static List<String> only(List<String> lines, List<String> others) {
    return lines.stream().filter(line -> !others.contains(line)).toList();
  }

  /** One copy of the files, and the program that runs it. */
  private abstract class Side {

    final String name;
    private final int port;

    Side(String name, int port) {
      this.name = name;
      this.port = port;
    }

    abstract void up(String version);

    abstract void down();

    /** The label of a container with the name of its service. */
    abstract String serviceLabel();

    Path directory() {
      return directory.path().resolve(name);
    }

    Output attempt(String version, List<String> program, String... words) {
      List<String> line = new ArrayList<>(List.of("env", "-C", directory().toString(), "VERSION=" + version, "PORT=" + port,
          "DOCKER_HOST=" + engine.address(), "DOCKER_CONFIG=" + directory.path(), "COMPOSE_PROFILES=extra"));
      line.addAll(program);
      line.addAll(List.of(words));
      return Output.of(engine.machine().command(line), new byte[0], Duration.ofMinutes(5));
    }

    void run(String version, List<String> program, String... words) {
      Output printed = attempt(version, program, words);
      assertThat(printed.succeeded()).as(() -> printed.text() + manager.swarm().swarmctl().run("task", "ls", "-a", "--format",
          "wide").text()).isTrue();
    }

    Map<String, List<String>> containers() {
      return engine.docker("ps", "--filter", "name=" + name, "--format", "{{.Label \"" + serviceLabel() + "\"}} {{.ID}}")
          .orFail().lines().map(line -> line.replace(name + "_", "").replace('.', '-').split(" ", 2))
          .collect(Collectors.groupingBy(pair -> pair[0], Collectors.mapping(pair -> pair[1], Collectors.toList())));
    }

    /** By service, in numbered lines where the order counts. */
    Map<String, List<String>> seen() {
      Map<String, List<String>> seen = new TreeMap<>();
      containers().forEach((service, ids) -> {
        List<String> lines = new ArrayList<>(List.of(ids.size() + " containers"));
        List<String> printed = engine.in(ids.getFirst(), probe()).orFail().lines().toList();
        lines.add(printed.stream().filter(line -> line.startsWith("argument ")).collect(Collectors.joining(", ")));
        // The manual names this difference.
        printed.stream().filter(line -> !line.equals("resolver options attempts:5")).forEach(lines::add);
        lines.addAll(engine.docker("inspect", "-f", SETTINGS, ids.getFirst()).orFail().lines()
            .filter(line -> !line.isEmpty() && !line.matches("label (com\\.docker|swarmd)\\..*")).toList());
        // The manual names these defaults of nodes, too.
        lines.replaceAll(line -> line.replace("oom 1000", "oom 0").replace("\"max-file\":\"5\",\"max-size\":\"20m\"", ""));
        seen.put(service, lines);
      });
      return seen;
    }

    /** The names by which a container reaches others, and whether the published port answers. */
    List<String> reachability() {
      String asker = containers().get("names").getFirst();
      Stream<String> names = Stream.of("store 5432", "database 5432", "with.dots 81", "nickname 81", name + "-fixed 81")
          .filter(target -> engine.in(asker, "ask " + target).succeeded())
          .map(target -> target.replace(name + "-", "").replaceAll(" .*", ""));
      Output published = engine.machine().run("bash", "-c", "cat < /dev/tcp/" + lan.address(engine.machine()) + "/" + port);
      return Stream.concat(names, published.succeeded() ? Stream.of("port") : Stream.empty()).toList();
    }
  }

  /** The shell of the image is bash, which lacks some syntax when it is called sh. */
  private static String probe() {
    try {
      return "bash <<'LOOK'\n" + Files.readString(FILES.resolve("look")) + "LOOK";
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private final class ByCompose extends Side {

    ByCompose() {
      super("bycompose", 8081);
    }

    @Override
    void up(String version) {
      run(version, List.of("docker-compose", "-p", name), "up", "-d");
    }

    @Override
    void down() {
      Output printed = attempt("0", List.of("docker-compose", "-p", name), "down");
      if (!printed.succeeded()) {
        // An Engine can miscount endpoints, and then refuses to remove an empty network: moby/moby#42119.
        assertThat(printed.text()).containsPattern("failed to remove network .* has active endpoints");
        List<String> networks = engine.docker("network", "ls", "-q", "--filter", "name=" + name).orFail().lines().toList();
        assertThat(networks).as("the networks that are left have no endpoints")
            .map(id -> engine.docker("network", "inspect", "-f", "{{json .Containers}}", id).orFail()).containsOnly("{}");
      }
    }

    @Override
    String serviceLabel() {
      return "com.docker.compose.service";
    }
  }

  private final class BySwarm extends Side {

    private final List<String> swarmctl = new BuiltProgram("swarmctl").command();

    BySwarm() {
      super("byswarm", 8082);
    }

    @Override
    void up(String version) {
      run(version, swarmctl, "-s", manager.socket().toString(), "stack", "deploy", "--resolve-image", "never", "--wait", name);
    }

    @Override
    void down() {
      run("0", swarmctl, "-s", manager.socket().toString(), "stack", "rm", name);
    }

    @Override
    String serviceLabel() {
      return "com.docker.swarm.service.name";
    }
  }
}
