package io.swarmd.interop.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.api.Task;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.stack.Load.Request;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A daemon with {@code --live-restore} leaves its tasks running and their ports open when it stops. */
@Tag("soak")
@Timeout(400)
class LiveRestoreTest {

  private static final int PER_SECOND = 10;

  /** Serves a page with programs that also exist in an image without Python. */
  private static final String PAGE = """
      use IO::Socket::INET;
      my $server = IO::Socket::INET->new(LocalPort => 80, Listen => 64, ReuseAddr => 1) or die "cannot listen: $!";
      while (my $caller = $server->accept) {
        while (<$caller>) { last if /^\\r?$/ }
        print $caller "HTTP/1.0 200 OK\\r\\nContent-Length: 5\\r\\n\\r\\nhello";
        close $caller;
      }
      """;

  private Folder directory;
  private Lan lan;
  private Machine client;
  private Machine machine;

  @BeforeEach
  void plugIn() throws IOException {
    Machine.needPrograms();
    directory = Folder.create();
    lan = new Lan(directory.path());
    client = lan.machine("client");
    machine = lan.machine("m1");
  }

  @AfterEach
  void unplug() throws IOException {
    if (lan != null) {
      lan.close();
      directory.close();
    }
  }

  private Swarmd node(String... flags) {
    List<String> all = new ArrayList<>(List.of("--hostname", "m1", "--live-restore", "--listen-engine-api",
        "unix://" + directory.path().resolve("m1/docker.sock")));
    all.addAll(List.of(flags));
    return new Swarmd(machine, lan.address(machine), directory.path().resolve("m1"), all.toArray(String[]::new));
  }

  @Test
  void nextStartAdoptsProcesses() {
    try (Swarmd node = node("--executor", "process")) {
      Task task = stopAndStart(node, "host", "/usr/bin/python3", "-m", "http.server", "80");

      String process = "/proc/" + task.getStatus().getContainer().getPid();
      assertThat(machine.run("test", "-e", process).succeeded()).isTrue();
      node.docker("swarm", "leave", "--force").orFail();
      assertThat(machine.run("test", "-e", process).succeeded()).as("a node that leaves ends its tasks").isFalse();
    }
  }

  @Test
  void nextStartAdoptsContainers() {
    try (Engine engine = new Engine(machine, directory.path().resolve("engine"))) {
      EngineImage.importInto(engine);
      try (Swarmd node = node("--executor", "docker", "--engine-addr", engine.address())) {
        Task task = stopAndStart(node, EngineImage.NAME, "perl", "-e", PAGE);

        assertThat(engine.containers("web")).singleElement().asString()
            .isSubstringOf(task.getStatus().getContainer().getContainerId());
        node.docker("swarm", "leave", "--force").orFail();
        assertThat(engine.containers("web")).as("a node that leaves ends its tasks").isEmpty();
      }
    }
  }

  /** Stops and starts the daemon, and checks that a service answers all requests meanwhile. Returns its task. */
  private Task stopAndStart(Swarmd node, String... imageAndCommand) {
    node.enter("init");
    node.docker(Stream.concat(Stream.of("service", "create", "--detach", "--no-resolve-image", "--name", "web",
        "--publish", Shop.PAGE_PORT + ":80"), Stream.of(imageAndCommand)).toArray(String[]::new)).orFail();
    Task before = node.swarm().awaitRunning("web", 1).getFirst();
    String address = lan.address(machine);
    await("the page").atMost(Swarm.PATIENCE).until(
        () -> Shop.get(client, address + ":" + Shop.PAGE_PORT).succeeded());
    try (Load load = new Load(client, directory.path(), PER_SECOND, List.of(address))) {
      load.listen();
      node.stop();
      load.listen();
      Restarts.start(List.of(node));
      Task after = node.swarm().awaitRunning("web", 1).getFirst();
      load.listen();

      assertThat(after.getId()).isEqualTo(before.getId());
      assertThat(after.getStatus().getContainer()).isEqualTo(before.getStatus().getContainer());
      assertThat(load.end()).filteredOn(Request::failed).isEmpty();
      return after;
    }
  }
}
