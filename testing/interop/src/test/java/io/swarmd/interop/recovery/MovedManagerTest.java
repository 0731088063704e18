package io.swarmd.interop.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.swarmd.identity.transport.ControlSocket;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.Daemon;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Managers created with the docker command, on machines that get another address or do not answer for a while. */
@Needs({"root", "ip", "nsenter", "unshare", "docker"})
@Timeout(300)
@Tag("on-change")
class MovedManagerTest {

  private Folder folder;
  private Lan lan;

  @BeforeEach
  void plugIn() throws IOException {
    folder = Folder.create();
    lan = new Lan(folder.path());
  }

  @AfterEach
  void unplug() throws IOException {
    lan.close();
    folder.close();
  }

  private Swarmd swarmd(Machine machine, String address, String... flags) {
    Path directory = folder.path().resolve(machine.name());
    List<String> all = Stream.concat(Stream.of("--hostname", machine.name(), "--executor", "hollow", "--data-path-addr",
        "none", "--listen-engine-api", "unix://" + directory.resolve("docker.sock")), Stream.of(flags)).toList();
    Swarmd started = new Swarmd(machine, address, directory, all.toArray(String[]::new));
    await("it answers docker").atMost(Swarm.PATIENCE).until(() -> started.docker("version").succeeded());
    return started;
  }

  /** Replaces the address of a machine. */
  private static String move(Machine machine, String from) {
    String to = from.replaceAll("(\\d+)$", "10$1");
    String gateway = from.replaceAll("\\d+$", "1");
    machine.run("bash", "-c", "ip address flush dev eth0; ip address add " + to + "/24 dev eth0; ip route add default via "
        + gateway).orFail();
    return to;
  }

  @Test
  void daemonFlagOverridesSavedAddress() {
    Machine machine = lan.machine("m1");
    String old = lan.address(machine);
    try (Swarmd before = swarmd(machine, old)) {
      before.docker("swarm", "init", "--advertise-addr", old).orFail();
      assertThat(listening(machine)).containsExactly(old + ":2377");
      before.stop();
    }

    String now = move(machine, old);
    try (Swarmd moved = swarmd(machine, now, "--advertise-remote-api", now + ":" + Swarmd.PORT)) {
      moved.swarm().awaitReady("m1");
      await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(listening(machine)).containsExactly(moved.address()));
      assertThat(moved.docker("info", "--format", "{{.Swarm.NodeAddr}}").orFail()).isEqualTo(now);
      aWorkerMovesToo(moved);
    }
  }

  /** The addresses are those that {@code swarmctl cluster create} gives. Without the moved manager there is no quorum. */
  @Test
  void managerFollowsItsMachine() {
    Machine machine = lan.machine("m2");
    try (Swarmd first = swarmd(lan.machine("m1"), "0.0.0.0"); Swarmd second = swarmd(machine, "0.0.0.0")) {
      String address = lan.address(first.machine());
      first.docker("swarm", "init", "--advertise-addr", address).orFail();
      String token = first.docker("swarm", "join-token", "-q", "manager").orFail();
      second.docker("swarm", "join", "--advertise-addr", lan.address(machine), "--token", token, address).orFail();
      awaitSecondManagerAt(first, lan.address(machine));
      second.stop();
      String now = move(machine, lan.address(machine));
      second.start();
      awaitSecondManagerAt(first, now);
    }
  }

  private static void awaitSecondManagerAt(Swarmd first, String address) {
    await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(
        first.docker("node", "inspect", "m2", "--format", "{{.ManagerStatus.Addr}} {{.ManagerStatus.Reachability}}").text())
        .contains(address + ":2377 reachable"));
  }

  /** A worker listens on no port, so it starts without an address. */
  private void aWorkerMovesToo(Swarmd manager) {
    Machine machine = lan.machine("w1");
    String old = lan.address(machine);
    try (Swarmd worker = swarmd(machine, "0.0.0.0")) {
      String token = manager.docker("swarm", "join-token", "-q", "worker").orFail();
      worker.docker("swarm", "join", "--listen-addr", old, "--token", token, manager.address()).orFail();
      worker.stop();
      String now = move(machine, old);
      worker.start();
      await("the worker is back").atMost(Swarm.PATIENCE).ignoreExceptions().untilAsserted(() -> assertThat(
          manager.swarm().awaitReady("w1").getStatus().getAddr()).isEqualTo(now));
    }
  }

  private static List<String> listening(Machine machine) {
    return machine.run("ss", "-ltnH").orFail().lines()
        .map(line -> line.trim().split("\\s+")[3].replaceAll("\\[::ffff:(.*)]", "$1")).toList();
  }

  /** For example when many machines start at once and the first manager is the slowest. */
  @Test
  void aManagerJoinsOnceAnotherAnswers() {
    Machine machine = lan.machine("m1");
    try (Swarmd first = swarmd(machine, lan.address(machine))) {
      first.docker("swarm", "init", "--listen-addr", first.address(), "--advertise-addr", first.address()).orFail();
      String token = first.docker("swarm", "join-token", "-q", "manager").orFail();
      first.stop();
      Machine other = lan.machine("m2");
      try (Swarmd second = swarmd(other, lan.address(other), "--join-addr", first.address(), "--join-token", token)) {
        await("it says who does not answer").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(
            second.docker("info", "--format", "{{.Swarm.Error}}").text()).contains(first.address()));
        first.start();
        first.swarm().awaitReady("m2");
      }
    }
  }

  /** Its workers look for it on docker's default port, which nobody specified. */
  @Test
  void aRestoredManagerIsWhereTheOldOneWas() throws IOException {
    Machine machine = lan.machine("m1");
    String address = lan.address(machine);
    String key = "SWMKEY-1-" + "A".repeat(43);
    Path backup = folder.path().resolve("backup");
    try (Swarmd first = swarmd(machine, "0.0.0.0"); Swarmd worker = swarmd(lan.machine("w1"), "0.0.0.0")) {
      first.docker("swarm", "init", "--advertise-addr", address).orFail();
      worker.docker("swarm", "join", "--token", first.docker("swarm", "join-token", "-q", "worker").orFail(), address).orFail();
      Files.writeString(folder.path().resolve("key"), key);
      first.swarm().swarmctl().shows("cluster", "backup", "-o", backup.toString(), "--restore-key-file",
          folder.path().resolve("key").toString());
      first.kill();

      Path socket = folder.path().resolve("restored.sock");
      List<String> command = new ArrayList<>(new BuiltProgram("swarmd").command());
      command.addAll(List.of("--state-dir", folder.path().resolve("restored").toString(), "--listen-control-api",
          socket.toString(), "--hostname", "m1", "--executor", "hollow", "--data-path-addr", "none", "--restore",
          backup.toString(), "--restore-key", key));
      Daemon restored = machine.daemon(folder.path().resolve("restored.log"), command);
      ManagedChannel channel = ControlSocket.channel(socket).build();
      try {
        new Swarm(channel).awaitReady("w1");
        await().atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(listening(machine)).containsExactly("*:2377"));
      } finally {
        channel.shutdownNow();
        restored.kill();
      }
    }
  }

  /** A disconnected machine closes no connection, so clients that wait for it get no answer. */
  @Test
  void theNextLeaderAnswersWhenTheLeadersMachineIsCutOff() {
    List<Swarmd> managers = new ArrayList<>();
    try {
      for (String name : List.of("m1", "m2", "m3")) {
        Machine machine = lan.machine(name);
        managers.add(swarmd(machine, lan.address(machine)));
      }
      Swarmd first = managers.getFirst();
      first.enter("init");
      String token = first.docker("swarm", "join-token", "-q", "manager").orFail();
      managers.stream().skip(1).forEach(other -> other.enter("join", "--token", token, first.address()));
      managers.forEach(manager -> first.swarm().awaitReady(manager.machine().name()));
      await("all three are managers").atMost(Swarm.PATIENCE).untilAsserted(() ->
          assertThat(first.docker("node", "ls", "--format", "{{.ManagerStatus}}").text().lines())
              .containsExactlyInAnyOrder("Leader", "Reachable", "Reachable"));

      lan.unplug(first.machine());
      assertThat(managers.get(1).docker("node", "ls", "--format", "{{.Hostname}}").orFail().lines())
          .containsExactlyInAnyOrder("m1", "m2", "m3");
    } finally {
      managers.forEach(Swarmd::close);
    }
  }
}
