package io.swarmd.interop.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.grpc.ManagedChannel;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.takeover.EngineSwarm;
import io.swarmd.takeover.EngineSwarmReader;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.EngineImage;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Moves a swarm of Engines to {@code swarmd}, and checks all its functions afterwards. This is a single long test, because each
 * Engine takes seconds to start.
 */
@Timeout(900)
@Tag("on-change")
class TakeOverTest {

  /** Nearly all flags that work on Linux and without a registry. */
  private static final String EVERY_FLAG = "--cap-add NET_ADMIN --cap-drop CHOWN --config source=colour,target=/colour,mode=0400 "
      + "--constraint node.role==worker --container-label a=b --dns 192.0.2.1 --dns-option ndots:1 --dns-search example.com "
      + "--env A=B --group 0 --health-cmd true --health-interval 5s --health-retries 4 --health-start-period 1s "
      + "--health-timeout 60s --host other:192.0.2.2 --hostname flags --init --label c=d --limit-cpu 1 --limit-memory 64M "
      + "--limit-pids 50 --log-driver json-file --log-opt max-size=1m --mount type=tmpfs,target=/z --mount "
      + "type=volume,source=data,target=/a --network name=back,alias=second --placement-pref spread=node.labels.zone "
      + "--publish mode=host,target=81 --replicas 2 --reserve-cpu 0.01 --reserve-memory 8M --restart-condition any "
      + "--restart-delay 3s --restart-max-attempts 9 --restart-window 30s --rollback-delay 1s --rollback-failure-action "
      + "continue --rollback-max-failure-ratio 0.1 --rollback-monitor 1s --rollback-order stop-first --rollback-parallelism 2 "
      + "--secret source=password,target=pass,uid=0,gid=0,mode=0400 --stop-grace-period 2s --stop-signal SIGINT "
      + "--sysctl net.ipv4.ip_forward=1 --ulimit nofile=64:128 --update-delay 1s --update-failure-action continue "
      + "--update-max-failure-ratio 0.2 --update-monitor 1s --update-order stop-first --update-parallelism 2 --user 0 "
      + "--workdir /tmp --endpoint-mode dnsrr";
  private static final String[] MACHINES = {"m1", "w1"};

  private MoveFromDocker swarm;
  private Engine last;

  @BeforeEach
  void start() throws IOException {
    Machine.needPrograms();
    swarm = new MoveFromDocker(MachineSwarm.builder().stockManagers("m1").stockWorkers("w1"));
  }

  @AfterEach
  void stop() throws IOException {
    if (swarm != null) {
      swarm.close();
    }
  }

  private static void create(Engine manager, String name, String flags, String... command) {
    List<String> line = new ArrayList<>(List.of("service", "create", "-d", "--no-resolve-image", "--name", name));
    line.addAll(List.of(flags.split(" ")));
    line.add(EngineImage.NAME);
    line.addAll(List.of(command));
    manager.docker(line.toArray(String[]::new)).orFail();
  }

  private static String addressIn(Engine engine, String container) {
    return engine.docker("inspect", "-f", "{{.NetworkSettings.Networks.back.IPAddress}}", container).orFail();
  }

  @Test
  @Tag("takeover-1")
  @Tag("takeover-5")
  @Tag("takeover-9")
  @Tag("takeover-10")
  @Tag("takeover-11")
  @Tag("takeover-12")
  @Tag("takeover-13")
  @Tag("takeover-14")
  @Tag("takeover-15")
  @Tag("takeover-18")
  @Tag("takeover-20")
  void swarmIsMovedWithAllObjects() throws IOException {
    Engine manager = swarm.engine("m1");
    manager.docker("network", "create", "--driver", "overlay", "--attachable", "back").orFail();
    manager.docker("hush".getBytes(), "secret", "create", "password", "-").orFail();
    manager.docker("blue".getBytes(), "config", "create", "colour", "-").orFail();
    create(manager, "web", "--replicas 2 --network back --endpoint-mode dnsrr --secret password", "serve", "80");
    create(manager, "watched", "--health-cmd true", "serve", "82");
    create(manager, "flags", EVERY_FLAG, "serve", "81");
    awaitContainers("web", 2);
    awaitContainers("flags", 2);
    awaitContainers("watched", 1);
    Engine worker = swarm.engine("w1");
    String guest = worker.docker("run", "-d", "--network", "back", EngineImage.NAME, "serve", "80").orFail();
    String guestAddress = addressIn(worker, guest);

    last = swarm.machines().anotherEngine(MoveFromDocker.LAST);
    swarm.joinAsLast(last, swarm.address(MoveFromDocker.LAST));
    swarm.demote(last, "m1");
    Set<String> before = swarm.containers(MACHINES);
    readsTheEnginesState();

    Swarmd taking = swarm.takeOver(last, "swarmd");
    Swarm now = taking.swarm();
    Stream.of(MACHINES).forEach(now::awaitReady);
    now.awaitReady("swarmd");
    assertThat(swarm.containers(MACHINES)).isEqualTo(before);
    assertThat(now.nodes()).filteredOn(node -> node.getRole() == NodeRole.MANAGER).singleElement()
        .satisfies(node -> assertThat(node.getDescription().getHostname()).isEqualTo("swarmd"));

    taking.docker("service", "update", "-d", "--label-add", "new=one", "flags").orFail();
    taking.docker("service", "scale", "-d", "web=4", "watched=2").orFail();
    now.awaitRunning("web", 4);
    now.awaitRunning("watched", 2);
    now.awaitRunning("flags", 2);
    assertThat(swarm.containers(MACHINES)).containsAll(before).hasSize(before.size() + 3);
    everyTaskReaches(guestAddress);
    assertThat(addressIn(worker, guest)).isEqualTo(guestAddress);

    joinAgain(taking);
    Set<String> settled = swarm.containers(MACHINES);
    String oldRoot = Files.readString(last.certificates().resolve("swarm-root-ca.crt"));
    taking.docker("swarm", "ca", "--rotate", "--quiet").orFail();
    for (String name : List.of("m1", "w1", MoveFromDocker.LAST)) {
      await(name + " has the new root").atMost(Swarm.PATIENCE).until(() -> !oldRoot.equals(
          Files.readString(swarm.engine(name).certificates().resolve("swarm-root-ca.crt"))));
    }
    assertThat(swarm.containers(MACHINES)).isEqualTo(settled);
  }

  private void awaitContainers(String service, int count) {
    await(service).atMost(Swarm.PATIENCE).until(() -> Stream.of(MACHINES)
        .mapToInt(name -> swarm.engine(name).containers(service).size()).sum() == count);
  }

  /**
   * The program that reads the Engine's state finds what the Engine itself reports, and its last answers before it was killed.
   */
  private void readsTheEnginesState() throws IOException {
    Path directory = MoveFromDocker.directory(last);
    List<String> command = new ArrayList<>(new BuiltProgram("swarmd").command());
    command.addAll(List.of("--take-over", directory.toString(), "--dry-run", "--state-dir",
        swarm.machines().directory().resolve("none").toString()));
    assertThat(last.machine().run(command.toArray(String[]::new)).orFail())
        .contains("1 manager, 2 workers", "its Engine runs", "stop this Engine: systemctl stop docker.socket docker");
    ManagedChannel channel = ControlSocket.channel(last.controlSocket()).build();
    try {
      Swarm engineSwarm = new Swarm(channel);
      List<String> nodes = engineSwarm.nodes().stream().map(Node::getId).sorted().toList();
      List<String> tasks = Stream.of("web", "flags", "watched").flatMap(name -> engineSwarm.tasks(name).stream()).map(Task::getId)
          .sorted().toList();
      Service web = engineSwarm.service("web").orElseThrow();
      String secret = last.docker("new".getBytes(), "secret", "create", "newest", "-").orFail();
      last.kill();
      EngineSwarm read = EngineSwarmReader.read(directory, Optional.empty());
      List<Message> objects = read.objects().stream().map(Stored::object).toList();
      assertThat(objects).contains(web);
      assertThat(objects).filteredOn(Node.class::isInstance).extracting(node -> ((Node) node).getId())
          .containsExactlyElementsOf(nodes);
      assertThat(objects).filteredOn(task -> task instanceof Task known && !known.getServiceId().isEmpty())
          .extracting(task -> ((Task) task).getId()).containsExactlyElementsOf(tasks);
      assertThat(objects).anyMatch(object -> object instanceof Secret known && known.getId().equals(secret));
    } finally {
      channel.shutdownNow();
    }
  }

  private void everyTaskReaches(String address) {
    for (String name : MACHINES) {
      Engine engine = swarm.engine(name);
      for (String container : engine.containers("web")) {
        assertThat(engine.in(container, "cat /run/secrets/password").orFail()).isEqualTo("hush");
        await("the guest answers").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() ->
            assertThat(engine.in(container, "ask " + address + " 80").orFail()).isNotEmpty());
        await("all are known by name").atMost(Swarm.PATIENCE).until(() -> engine.in(container, "getent ahostsv4 tasks.web")
            .text().lines().filter(line -> line.contains("STREAM")).count() == 4);
      }
    }
  }

  /** The machine of the last manager joins as a worker, with the token of the old swarm. */
  private void joinAgain(Swarmd manager) throws IOException {
    Path directory = MoveFromDocker.directory(last);
    Files.move(directory, directory.resolveSibling("swarm.before"));
    last.start();
    last.join(manager.docker("swarm", "join-token", "-q", "worker").orFail(), swarm.address(MoveFromDocker.LAST),
        manager.address()).orFail();
    manager.swarm().awaitReady(MoveFromDocker.LAST);
  }
}
