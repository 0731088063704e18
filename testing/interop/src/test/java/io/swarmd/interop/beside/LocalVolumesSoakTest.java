package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.testtools.Checkout;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The volumes of a stack on three machines with real Engines, driven by the launcher of swarmctl. */
@Tag("soak")
@Timeout(900)
class LocalVolumesSoakTest {

  private static final String FILE = """
      x-task: &task {image: %s, stop_grace_period: 0s, deploy: {restart_policy: {delay: 0s}}}
      services:
        db:
          <<: *task
          command: [bash, -c, "echo $V >> /data/rows; echo $V >> /own/rows; exec sleep 1000"]
          volumes: ["data:/data", /own]
        reader:
          <<: *task
          command: [bash, -c, "echo $V >> /more/rows; exec sleep 1000"]
          volumes: ["data:/data:ro", "more:/more"]
      volumes: {data: {}, more: {}}
      """;

  private static final String HOST_PATHS = """
      x-task: &task {image: %s, stop_grace_period: 0s, deploy: {restart_policy: {delay: 0s}}}
      services:
        db:
          <<: *task
          command: [bash, -c, "for f in /data/media/rows /bound/rows /file; do echo 1 >> $$f; done; exec sleep 1000"]
          volumes: ["/mnt/shop/data:/data", "bound:/bound", "/mnt/shop/one file:/file"]
        reader:
          <<: *task
          command: [sleep, "1000"]
          volumes: ["/mnt/shop/data/media:/media:ro"]
      volumes: {bound: {driver_opts: {type: none, o: bind, device: /mnt/shop/bound}}}
      """;

  private MachineSwarm machines;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    machines = MachineSwarm.builder().managers(1).workers(2).executor(TaskExecutor.containersOfInstalledEngine()).start();
  }

  @AfterEach
  void stop() throws IOException {
    if (machines != null) {
      machines.close();
    }
  }

  @Test
  void rowsOfAContainerOutliveUpdatesDrainsAndTheStack() throws IOException {
    Swarmd first = machines.nodes().get(1);
    Swarmd second = machines.nodes().get(2);
    Engine engine = machines.engineOf(first);
    engine.docker("run", "-d", "--name", "shop-db-1", "--network", "none", "--label", "com.docker.compose.project=shop", "-v",
        "shop_data:/data", PythonImage.NAME, "bash", "-c", "echo 0 > /data/rows; exec sleep 1000").orFail();
    assertThat(deploy(1).text()).contains("by the container shop-db-1", "docker compose down", "Nothing was changed");
    await().atMost(Swarm.PATIENCE).until(() -> engine.in("shop-db-1", "cat /data/rows").text().contains("0"));
    engine.docker("rm", "-f", "shop-db-1").orFail();
    machines.engineOf(second).docker("volume", "create", "shop_data").orFail();
    assertThat(deploy(1).text()).contains(name(first) + " (2 B, changed ", name(second) + " (0 B, changed ");
    swarmctl("volume", "rm", "-y", "shop_data", "--node", name(second)).orFail();

    assertThat(deploy(1).orFail()).contains("Keeping volume shop_data on " + name(first));
    awaitRows(first, "0 1", "1");
    deploy(2).orFail();
    awaitRows(first, "0 1 2", "1 2");
    assertThat(swarmctl("volume", "ls").orFail())
        .containsPattern("shop_data +" + name(first) + " +6 B +shop_db, shop_reader +in use");

    assertThat(swarmctl("node", "drain", name(first)).text()).contains("volume shop_data (shop_db, shop_reader)");
    assertThat(swarmctl("node", "drain", name(first), "--move-data", "--to", name(second)).orFail())
        .contains("volume shop_more is on " + name(second) + " now");
    awaitRows(second, "0 1 2 2", "1 2 2");
    swarmctl("node", "activate", name(first)).orFail();
    // The old copies are replaced, although containers of both services still mount them.
    swarmctl("node", "drain", name(second), "--move-data", "--to", name(first)).orFail();
    awaitRows(first, "0 1 2 2 2", "1 2 2 2");
    swarmctl("node", "activate", name(second)).orFail();

    swarmctl("stack", "rm", "shop").orFail();
    deploy(3).orFail();
    awaitRows(first, "0 1 2 2 2 3", "1 2 2 2 3");

    swarmctl("stack", "rm", "shop").orFail();
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(swarmctl("volume", "rm", "-y", "shop_data").text().strip())
        .isEqualTo("shop_data"));
    assertThat(swarmctl("volume", "ls", "--local", "-q").orFail()).contains("shop_more").doesNotContain("shop_data");
  }

  @Test
  void hostPathsMoveAndReplaceOnlyUnchangedCopies() throws IOException {
    Swarmd first = machines.nodes().get(1);
    Swarmd second = machines.nodes().get(2);
    machines.nodes().forEach(node -> on(node, "mount -t tmpfs tmpfs /mnt"));
    on(first, "mkdir -p /mnt/shop/{data/media,bound}; cd /mnt/shop; echo 0 | tee data/media/rows bound/rows 'one file'; "
        + "ln -s /etc data/link; chown -hR 70:71 .; chmod 710 data");
    deploy(HOST_PATHS).orFail();
    awaitHostRows(first, "0 1");

    on(second, "mkdir -p /mnt/shop/bound; echo mine > /mnt/shop/bound/notes");
    assertThat(move(first, second).text()).contains(name(second) + " has other files at /mnt/shop/bound");
    on(second, "rm /mnt/shop/bound/notes");
    assertThat(move(first, second).orFail()).contains("directory /mnt/shop/data/media is on " + name(second) + " now");
    awaitHostRows(second, "0 1 1");
    assertThat(on(second, "cd /mnt/shop; stat -c '%u:%g %a %N' data data/link one*; ls -A").lines()).containsExactly(
        "70:71 710 'data'", "70:71 777 'data/link' -> '/etc'", "70:71 644 'one file'", "bound", "data", "one file");

    swarmctl("node", "activate", name(first)).orFail();
    move(second, first).orFail();
    awaitHostRows(first, "0 1 1 1");

    swarmctl("node", "activate", name(second)).orFail();
    on(second, "echo edited > /mnt/shop/data/media/rows");
    assertThat(move(first, second).text()).contains(name(second) + " has other files at /mnt/shop/data");
    awaitHostRows(first, "0 1 1 1");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void changedFileFromALaptopArrivesUnlessTheNodeHasChangedItToo(boolean isPinned) throws IOException {
    sendConfiguration("1", isPinned).orFail();
    Swarmd node = awaitConfiguration("1");

    sendConfiguration("2", isPinned).orFail();
    awaitConfiguration("2");
    if (isPinned) {
      swarmctl("service", "scale", "shop_web=0").orFail();
      Swarmd other = machines.nodes().stream().filter(each -> each != node).findFirst().orElseThrow();
      move(node, other).orFail();
    }
    sendConfiguration("3", isPinned).orFail();
    Engine engine = machines.engineOf(awaitConfiguration("3"));

    engine.in(engine.container("shop_web").orElseThrow(), "echo edited > /conf/rows").orFail();
    assertThat(sendConfiguration("4", isPinned).text()).contains("has its own version of rows", "Nothing was changed");
    awaitConfiguration("edited");
  }

  @Test
  void fileThatIsUsedInPlaceGetsChangesFromALaptopAndRollsBack() throws IOException {
    String service = "volumes: ['./conf/rows:/conf/rows']";
    swarmctl("stack", "deploy", "--resolve-image", "never", "-c", writeProject("server", "1", service), "shop").orFail();
    assertThat(deployFromLaptop(writeProject("laptop", "2", service)).text()).contains("has its own version of the file");
    deployFromLaptop(writeProject("laptop", "1", service)).orFail();

    deployFromLaptop(writeProject("laptop", "2", service)).orFail();
    awaitConfiguration("2");

    swarmctl("stack", "rollback", "--to", "1", "shop").orFail();
    awaitConfiguration("1");
  }

  @Test
  void readerOfASentDirectorySeesWhatIsWrittenWithinIt() throws IOException {
    Path file = Path.of(writeProject("laptop", "sent", "volumes: ['./conf:/conf:ro']"));
    Files.writeString(file, """
          app: {image: %s, command: [bash, -c, "echo written > /up/rows; exec sleep 1000"], volumes: ['./conf/up:/up']}
        """.formatted(PythonImage.NAME), StandardOpenOption.APPEND);

    deployFromLaptop(file.toString()).orFail();

    assertThat(rows(awaitConfiguration("sent"), "shop_web", "conf/up")).isEqualTo("written");
  }

  private Output sendConfiguration(String content, boolean isPinned) throws IOException {
    String labels = isPinned ? "" : "swarmd.unpinned: /conf";
    return deployFromLaptop(writeProject("laptop", content, "volumes: ['./conf:/conf'], deploy: {labels: {" + labels + "}}"));
  }

  /** Returns its Compose file. */
  private String writeProject(String name, String content, String attributes) throws IOException {
    Path project = Files.createDirectories(machines.directory().resolve(name + "/conf")).getParent();
    Files.writeString(project.resolve("conf/rows"), content);
    return Files.writeString(project.resolve("compose.yaml"), """
        services:
          web: {image: %s, command: [sleep, "1000"], stop_grace_period: 0s, %s}
        """.formatted(PythonImage.NAME, attributes)).toString();
  }

  /** A client that cannot see the manager's certificate is on another machine. */
  private Output deployFromLaptop(String file) {
    Swarmd manager = machines.leader();
    return manager.machine().run("unshare", "-m", "sh", "-c", "mount -t tmpfs tmpfs \"$0\" && exec \"$@\"",
        manager.state().resolve("certificates").toString(), Checkout.file("bin/swarmctl").toString(), "--socket",
        manager.socket().toString(), "stack", "deploy", "--resolve-image", "never", "-c", file, "shop");
  }

  private Swarmd awaitConfiguration(String content) {
    return await().atMost(Swarm.PATIENCE).until(
        () -> machines.nodes().stream().filter(node -> rows(node, "shop_web", "conf").equals(content)).findFirst(),
        Optional::isPresent).orElseThrow();
  }

  private static String on(Swarmd node, String script) {
    return node.machine().run("bash", "-ec", script).orFail();
  }

  private Output move(Swarmd from, Swarmd to) {
    return swarmctl("node", "drain", name(from), "--move-data", "--to", name(to));
  }

  private void awaitHostRows(Swarmd node, String expected) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(List.of(rows(node, "shop_reader", "media"),
        rows(node, "shop_db", "bound"), String.join(" ", on(node, "cat /mnt/shop/one*").lines().toList())))
        .as(() -> swarmctl("stack", "ps", "--no-trunc", "shop").text()).containsOnly(expected));
  }

  private static String name(Swarmd node) {
    return node.machine().name();
  }

  private Output swarmctl(String... words) {
    Swarmd manager = machines.leader();
    return manager.machine().run(Stream.concat(Stream.of(Checkout.file("bin/swarmctl").toString(), "--socket",
        manager.socket().toString()), Stream.of(words)).toArray(String[]::new));
  }

  private Output deploy(int version) throws IOException {
    return deploy(FILE.replace("$V", Integer.toString(version)));
  }

  private Output deploy(String compose) throws IOException {
    Path file = Files.writeString(machines.directory().resolve("compose.yaml"), compose.replace("%s", PythonImage.NAME));
    return swarmctl("stack", "deploy", "-d", "--resolve-image", "never", "-c", file.toString(), "shop");
  }

  /** @param own the rows of the volumes that only one service writes to */
  private void awaitRows(Swarmd node, String shared, String own) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(List.of(rows(node, "shop_reader", "data"),
        rows(node, "shop_reader", "more"), rows(node, "shop_db", "own")))
        .as(() -> swarmctl("stack", "ps", "--no-trunc", "shop").text()).containsExactly(shared, own, own));
  }

  private String rows(Swarmd node, String service, String directory) {
    Engine engine = machines.engineOf(node);
    return engine.container(service).map(id -> engine.in(id, "echo $(cat /" + directory + "/rows)").text().strip()).orElse("");
  }
}
