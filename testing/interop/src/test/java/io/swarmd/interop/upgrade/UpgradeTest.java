package io.swarmd.interop.upgrade;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.CreateConfigRequest;
import io.swarmd.api.ListConfigsRequest;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.RaftMemberStatus;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ApplyStackRequest;
import io.swarmd.api.v1.StacksGrpc;
import io.swarmd.interop.Swarm;
import io.swarmd.interop.Swarmd;
import io.swarmd.interop.stack.Load;
import io.swarmd.interop.stack.Restarts;
import io.swarmd.model.release.Release;
import io.swarmd.model.release.UnfinishedUpgrade;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Folder;
import io.swarmd.testtools.engine.Lan;
import io.swarmd.testtools.engine.Machine;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import io.swarmd.testtools.program.ReleasedBuild;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades three managers and two workers from the previous release, following docs/operate/upgrade.md. Each release leads in
 * turn while every feature is requested, one client calls a service, and another writes to the managers.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class UpgradeTest {

  private static final List<String> MANAGERS = List.of("m1", "m2", "m3");
  private static final List<String> WORKERS = List.of("w1", "w2");
  /** A node is down after three periods. On a busy machine, a restart may take more than a minute. */
  private static final String HEARTBEAT = System.getProperty("upgrade.heartbeat", "120s");
  private static final int LOG_LINES = 8;
  /** Ends the connections of swarmd, and leaves those of tasks alone. After drops, TCP would need long to recover. */
  private static final String CUT = """
      add table inet cut
      add chain inet cut in { type filter hook input priority 0; }
      add chain inet cut out { type filter hook output priority 0; }
      add rule inet cut in iifname eth0 tcp dport 4242 tcp flags & rst == 0 reject with tcp reset
      add rule inet cut in iifname eth0 tcp sport 4242 tcp flags & rst == 0 reject with tcp reset
      add rule inet cut out oifname eth0 tcp dport 4242 tcp flags & rst == 0 reject with tcp reset
      add rule inet cut out oifname eth0 tcp sport 4242 tcp flags & rst == 0 reject with tcp reset
      """;

  private final Map<String, Swarmd> nodes = new LinkedHashMap<>();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicInteger writes = new AtomicInteger();
  private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
  private BuiltProgram released;
  private Folder directory;
  private Lan lan;
  private List<Task> tasks;

  @BeforeEach
  void plugIn() throws IOException {
    Tools.need(Tools.ROOT, "ip", "nft", "nsenter", "unshare", "python3", "curl", "git", "mvn");
    directory = Folder.create();
    lan = new Lan(directory.path());
  }

  @AfterEach
  void unplug() throws IOException {
    writer.shutdownNow();
    nodes.values().forEach(Swarmd::close);
    if (lan != null) {
      lan.close();
      directory.close();
    }
  }

  @Test
  void fromThePreviousRelease() throws IOException, InterruptedException {
    released = ReleasedBuild.program(Release.PREVIOUS.commit(), "swarmd");
    begin();
    Features features = new Features(directory.path());
    Machine client = lan.machine("client");
    List<Swarmd> managers = MANAGERS.stream().map(nodes::get).toList();
    writer.scheduleWithFixedDelay(() -> write(managers.get(writes.get() % managers.size())), 0, 200, TimeUnit.MILLISECONDS);
    try (Load load = new Load(client, directory.path(), 10, nodes.values().stream().map(this::address).toList())) {
      upgrade("m3");
      requestWhileUpgrading(features, "m3");
      forceLeader("m3");
      requestWhileUpgrading(features, "m3");
      assertThat(swarm("m3").swarmctl().shows("node", "ls")).containsPattern("m1 .* " + Pattern.quote(Release.PREVIOUS + "."))
          .containsPattern("m3 .* " + Pattern.quote(Release.CURRENT + "."));
      upgrade("m2");
      forceLeader("m1");
      requestWhileUpgrading(features, "m2");
      forceLeader("m2");
      nodes.get("w2").stop();
      upgrade("m1");
      features.deployStack(swarm("m1")).orFail();
      Restarts.start(List.of(nodes.get("w2")));
      swarm("m1").awaitReady("w2");
      features.requestAll(swarm("m1"));
      outdatedNodesAreNamedAndStayWorkers();
      WORKERS.forEach(this::upgrade);
      assertThat(swarm("m1").swarmctl().shows("node", "ls")).doesNotContain("Version");
      swarm("m1").awaitRunning(features.last("green"), 2);
      features.assertAllRoundsAreKept(swarm("m1"));
      load.listen();
      nothingWasLost(load.end());
    }
  }

  private void begin() {
    start("m1");
    await("m1 is up").atMost(Swarm.PATIENCE)
        .untilAsserted(() -> assertThat(nodes.get("m1").socket()).as(() -> logOf("m1")).exists());
    swarm("m1").awaitReady("m1");
    swarm("m1").swarmctl().shows("cluster", "update", "default", "--heartbeatperiod", HEARTBEAT);
    // One at a time: on a busy machine, a released manager failed to join while three other nodes started.
    for (String name : MANAGERS.subList(1, MANAGERS.size())) {
      join(name, swarm("m1").tokens().getManager());
      await(name + " is a manager").atMost(Swarm.PATIENCE).ignoreException(StatusRuntimeException.class).untilAsserted(() ->
          assertThat(swarm("m1").ready(name)).as(() -> logOf(name)).hasValueSatisfying(
              node -> assertThat(node.hasManagerStatus()).isTrue()));
    }
    WORKERS.forEach(name -> join(name, swarm("m1").tokens().getWorker()));
    WORKERS.forEach(name -> swarm("m1").awaitReady(name));
    swarm("m1").swarmctl().shows("service", "create", "--name", "page", "--image", "host", "--args",
        "python3,-m,http.server,8080", "--replicas", "5", "--publish", "8080:8080");
    tasks = swarm("m1").awaitRunning("page", nodes.size());
    nodes.values().forEach(node -> await(address(node) + " answers").atMost(Swarm.PATIENCE).until(() -> Stream.generate(() ->
        node.machine().run("curl", "-sf", "-m", "5", address(node) + ":8080")).limit(5).allMatch(Output::succeeded)));
  }

  private String logOf(String name) {
    try {
      return Files.readString(nodes.get(name).log());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void start(String name, String... flags) {
    Machine machine = lan.machine(name);
    List<String> all = new ArrayList<>(List.of("--hostname", name, "--executor", "process", "--election-tick", "40",
        "--live-restore", "--secret-driver-dir", directory.path().toString()));
    all.addAll(List.of(flags));
    nodes.put(name, new Swarmd(released, machine, lan.address(machine), directory.path().resolve(name),
        all.toArray(String[]::new)));
  }

  private void join(String name, String token) {
    start(name, "--join-addr", nodes.get("m1").address(), "--join-token", token);
  }

  private Swarm swarm(String manager) {
    return nodes.get(manager).swarm();
  }

  private String address(Swarmd node) {
    return lan.address(node.machine());
  }

  private void upgrade(String name) {
    assertThat(MANAGERS).allMatch(this::isRunning);
    Swarmd node = nodes.get(name);
    node.stop();
    node.upgrade();
    Restarts.start(List.of(node));
    awaitAllFollow();
  }

  /** Waits until every manager serves writes and reads, and the leader reaches all of them. */
  private void awaitAllFollow() {
    MANAGERS.forEach(name -> await(name + " follows").atMost(Swarm.PATIENCE).ignoreException(StatusRuntimeException.class)
        .untilAsserted(() -> {
          assertThat(write(nodes.get(name))).as(this::logTails).withFailMessage("a write has failed").isTrue();
          assertThat(swarm(name).nodes()).as(this::logTails).filteredOn(node -> isRunning(node.getDescription().getHostname()))
              .allMatch(node -> node.getStatus().getState() == NodeStatus.State.READY)
              .noneMatch(node -> node.getManagerStatus().getReachability() == RaftMemberStatus.Reachability.UNREACHABLE);
        }));
  }

  private boolean isRunning(String name) {
    return nodes.get(name).isAlive();
  }

  /** The logs are deleted after the test, so a failure quotes their last lines. */
  private String logTails() {
    StringBuilder text = new StringBuilder();
    nodes.forEach((name, node) -> {
      text.append('\n').append(name).append(node.isAlive() ? " runs" : " has exited").append(":\n");
      List<String> lines = logOf(name).lines().toList();
      text.append(String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size())));
    });
    return text.toString();
  }

  private String leader(String asked) {
    return swarm(asked).nodes().stream().filter(node -> node.getManagerStatus().getLeader())
        .map(node -> node.getDescription().getHostname()).findFirst().orElse("");
  }

  /** Cuts the leader off while the third manager lacks an entry. Raft then lets only the chosen one win. */
  private void forceLeader(String chosen) {
    String former = leader(chosen);
    if (former.equals(chosen)) {
      return;
    }
    String third = MANAGERS.stream().filter(name -> !name.equals(chosen) && !name.equals(former)).findFirst().orElseThrow();
    nft(third, CUT);
    await("a write without " + third).atMost(Swarm.PATIENCE).until(() -> write(nodes.get(former)));
    nft(former, CUT);
    nft(third, "delete table inet cut");
    await(chosen + " leads").atMost(Swarm.PATIENCE).pollInterval(Duration.ofMillis(500))
        .ignoreException(StatusRuntimeException.class).until(() -> leader(chosen).equals(chosen));
    nft(former, "delete table inet cut");
    awaitAllFollow();
  }

  private void nft(String name, String rules) {
    nodes.get(name).machine().run("nft", rules).orFail();
  }

  /** Returns whether the write was acknowledged. */
  private boolean write(Swarmd manager) {
    CreateConfigRequest.Builder request = CreateConfigRequest.newBuilder();
    request.getSpecBuilder().setData(ByteString.copyFromUtf8("kept")).getAnnotationsBuilder()
        .setName("write" + writes.incrementAndGet());
    try {
      return acknowledged.add(manager.swarm().api().withDeadlineAfter(5, TimeUnit.SECONDS).createConfig(request.build())
          .getConfig().getId());
    } catch (StatusRuntimeException awayOrCutOff) {
      return false;
    }
  }

  /** m1 is upgraded last. */
  private void requestWhileUpgrading(Features features, String manager) {
    features.requestAll(swarm(manager));
    assertThat(features.deployStack(swarm(manager)).text()).contains("finish the upgrade of m1 (" + Release.PREVIOUS);
    // The manager refuses, whatever the client checks.
    assertThatThrownBy(() -> StacksGrpc.newBlockingStub(swarm(manager).channel())
        .applyStack(ApplyStackRequest.newBuilder().setStack("shop").build()))
        .hasMessageStartingWith("FAILED_PRECONDITION: a stack deploy needs swarmd " + Release.CURRENT);
  }

  /** All managers are upgraded, and the workers are not. */
  private void outdatedNodesAreNamedAndStayWorkers() throws IOException {
    Swarm swarm = swarm("m1");
    await().atMost(Swarm.PATIENCE).untilAsserted(() ->
        assertThat(swarm.swarmctl().run("status").text()).contains("w1, w2", "still run " + Release.PREVIOUS));
    assertThat(swarm.swarmctl().run("node", "promote", "w1").text())
        .contains("w1 cannot be a manager: " + UnfinishedUpgrade.ofNewManager(Release.PREVIOUS));
    join("late", swarm.tokens().getManager());
    try (Swarmd late = nodes.remove("late")) {
      await("the refused manager ends").atMost(Swarm.PATIENCE).until(() -> !late.isAlive());
      assertThat(Files.readString(late.log())).contains(UnfinishedUpgrade.ofNewManager(Release.PREVIOUS));
    }
    swarm.nodes("late").forEach(node -> swarm.swarmctl().shows("node", "rm", "--force", node.getId()));
  }

  private void nothingWasLost(List<Load.Request> requests) {
    writer.close();
    assertThat(nodes).allSatisfy((name, node) -> assertThat(node.isAlive()).as("%s runs", name).isTrue());
    assertThat(swarm("m1").tasks("page")).as(() -> swarm("m1").swarmctl().shows("service", "ps", "page") + "\n"
            + nodes.keySet().stream().map(this::logOf).flatMap(String::lines)
                .filter(line -> line.matches(".*(is down|stopping: |node is ready).*")).sorted().toList())
        .extracting(Task::getId)
        .containsExactlyInAnyOrderElementsOf(tasks.stream().map(Task::getId).toList());
    assertThat(swarm("m1").running("page")).hasSameSizeAs(tasks);
    assertThat(requests).isNotEmpty().filteredOn(Load.Request::failed).isEmpty();
    assertThat(swarm("m1").api().listConfigs(ListConfigsRequest.getDefaultInstance()).getConfigsList())
        .extracting(config -> config.getId()).containsAll(acknowledged);
    System.out.printf("From %s: %d requests, none failed; %d of %d writes acknowledged, none lost%n", Release.PREVIOUS,
        requests.size(), acknowledged.size(), writes.get());
  }
}
