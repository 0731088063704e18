package io.swarmd.interop.beside;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Daemon;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The commands of a Docker workshop, in order, on three machines with an Engine each. */
@Tag("soak")
@Timeout(900)
@ExtendWith(SharedShop.class)
@ResourceLock(SharedShop.LOCK)
class WorkshopTest {

  private static final String WAIT = "; exec sleep 1000";

  private final Shop shop;
  private final MachineSwarm machines;

  WorkshopTest(Shop shop) {
    this.shop = shop;
    this.machines = shop.machines();
  }

  @Test
  void allCommandsOfTheWorkshop() throws IOException {
    Swarmd first = machines.nodes().getFirst();
    Path eventLog = machines.directory().resolve("events");
    Daemon events = first.machine().daemon(eventLog, List.of("docker", "-H", first.dockerHost(), "events", "--format",
        "{{.Type}} {{.Action}} {{.Actor.Attributes.name}}"));
    try {
      services();
      nodes();
      discovery();
      secretsAndConfigs();
      stack();
      lock();
      certificateAuthority();
      leaving();
      await("events").atMost(Swarm.PATIENCE).untilAsserted(() -> assertThat(Files.readAllLines(eventLog)).contains(
          "service create hello", "service remove hello", "node update m2", "network create back", "secret create word-2",
          "config create motto", "node remove m3"));
    } finally {
      events.kill();
    }
    shop.awaitOpen();
  }

  private String docker(String line) {
    return machines.running().docker(line.split(" ")).orFail();
  }

  /** Creates a service that prints a text and keeps running. */
  private void create(String flags, String says) {
    machines.running().machine().run("sh", "-c", "docker -H " + machines.running().dockerHost()
        + " service create --detach --no-resolve-image " + flags + " " + PythonImage.NAME + " bash -c '" + says + WAIT + "'")
        .orFail();
  }

  /** Repeats a command until a line of its output matches. */
  private void awaitLine(String line, String pattern) {
    awaitLine(machines.running(), line, pattern);
  }

  private static void awaitLine(Swarmd node, String line, String pattern) {
    await(line).atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(node.docker(line.split(" ")).text().lines()).anyMatch(shown -> shown.matches(".*" + pattern + ".*")));
  }

  private void services() {
    create("--name hello --env WHERE={{.Node.Hostname}}", "echo hello from $WHERE");
    awaitLine("service ls", "hello +replicated +1/1");
    docker("service scale --detach hello=4");
    awaitLine("service ls", "hello +replicated +4/4");
    awaitLine("service ps hello", "hello\\.4 .*Running");
    awaitLine("service logs hello", "hello from m[123]");
    docker("service update --detach --env-add COLOR=red --update-parallelism 2 hello");
    awaitLine("service inspect --format {{.UpdateStatus.State}} hello", "^completed$");
    docker("service rollback --detach hello");
    awaitLine("service inspect --format {{.UpdateStatus.State}} hello", "^rollback_completed$");
    assertThat(docker("service inspect --format {{.Spec.TaskTemplate.ContainerSpec.Env}} hello")).doesNotContain("COLOR");
  }

  private void nodes() {
    docker("node update --label-add disk=ssd m2");
    create("--name fast --constraint node.labels.disk==ssd", "echo fast");
    awaitLine("service ps fast", "fast\\.1 .* m2 .*Running");
    docker("node update --availability drain m2");
    awaitLine("service ps --no-trunc fast", "no suitable node");
    await("m2 is free").atMost(Swarm.PATIENCE)
        .until(() -> machines.running().docker("node", "ps", "-q", "--filter", "desired-state=running", "m2").orFail().isBlank());
    docker("node update --availability active m2");
    awaitLine("service ps fast", "fast\\.1 .* m2 .*Running");
    docker("node demote m3");
    awaitLine("node ls", " m3 +Ready +Active +[^LR]*$");
    docker("node promote m3");
    awaitLine("node ls", " m3 +Ready +Active +Reachable");
    docker("service rm fast hello");
  }

  private void discovery() {
    docker("network create --driver overlay --attachable back");
    machines.running().docker("service", "create", "--detach", "--no-resolve-image", "--name", "pages", "--network", "back",
        "--publish", "8088:8000", PythonImage.NAME, "python3", "-m", "http.server", "8000").orFail();
    create("--name asker --network back", "until (exec 3<> /dev/tcp/pages/8000); do sleep 1; done; echo reached pages");
    awaitLine("service logs asker", "reached pages");
    for (Swarmd entry : machines.nodes()) {
      await("the published port").atMost(Swarm.PATIENCE).until(() ->
          Shop.get(machines.client(), machines.ipv4(entry.machine()) + ":8088").text().contains("Directory listing"));
    }
    docker("service rm pages asker");
    await("the network is free").atMost(Swarm.PATIENCE)
        .until(() -> machines.running().docker("network", "rm", "back").succeeded());
  }

  private void secretsAndConfigs() throws IOException {
    for (String name : List.of("word-1", "word-2", "motto")) {
      docker((name.equals("motto") ? "config" : "secret") + " create " + name + " "
          + Files.writeString(machines.directory().resolve(name), "this is " + name + "\n"));
    }
    create("--name reader --secret source=word-1,target=word --config source=motto,target=/motto",
        "cat /run/secrets/word /motto");
    awaitLine("service logs reader", "this is word-1");
    awaitLine("service logs reader", "this is motto");
    assertThat(machines.running().docker("secret", "rm", "word-1").text()).contains("is in use by the following service: reader");
    docker("service update --detach --secret-rm word-1 --secret-add source=word-2,target=word reader");
    awaitLine("service logs reader", "this is word-2");
    docker("service rm reader");
    docker("secret rm word-1 word-2");
    docker("config rm motto");
  }

  private void stack() {
    awaitLine("stack ls", "shop +5");
    awaitLine("stack services shop", "shop_web +replicated +3/3 .*8080->8080/tcp");
    awaitLine("stack ps shop", "shop_store\\.1 .*Running");
  }

  private void lock() {
    docker("swarm update --autolock=true");
    String key = docker("swarm unlock-key --quiet").strip();
    Swarmd last = machines.nodes().getLast();
    last.stop();
    last.start();
    awaitLine(last, "node ls", "Swarm is encrypted and needs to be unlocked");
    last.machine().run("sh", "-c", "echo " + key + " | docker -H " + last.dockerHost() + " swarm unlock").orFail();
    awaitLine(last, "node ls", " m3 +Ready +Active +(Reachable|Leader)");
    docker("swarm update --autolock=false");
  }

  private void certificateAuthority() {
    String before = docker("swarm ca");
    docker("swarm ca --rotate --quiet");
    assertThat(docker("swarm ca")).contains("BEGIN CERTIFICATE").isNotEqualTo(before);
    machines.awaitReady();
  }

  private void leaving() {
    Swarmd last = machines.nodes().getLast();
    docker("node demote m3");
    awaitLine("node ls", " m3 +Ready +Active +[^LR]*$");
    await("m3 knows that it is a worker").atMost(Swarm.PATIENCE).until(() -> last.docker("swarm", "leave").succeeded());
    awaitLine("node ls", " m3 +Down");
    docker("node rm m3");
    last.enter("join", "--token", docker("swarm join-token -q manager").strip(), machines.nodes().getFirst().address());
    machines.awaitReady();
  }
}
