package io.swarmd.agent.docker;

import static io.swarmd.agent.docker.TestTasks.task;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Int64Value;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.exec.LogOptions;
import io.swarmd.api.Config;
import io.swarmd.api.ConfigReference;
import io.swarmd.api.FileTarget;
import io.swarmd.api.LogStream;
import io.swarmd.api.Mount;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.PluginDescription;
import io.swarmd.api.Secret;
import io.swarmd.api.SecretReference;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.model.engine.EngineApi;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.reason.TaskReason;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.engine.EngineImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts, stops and restarts tasks on a real Engine. */
@Tag("longer")
class DockerExecutorTest extends RealEngine {

  private static String inspect(Task.Builder task, String format) {
    return engine.docker("inspect", "-f", format, name(task)).orFail();
  }

  private static String name(Task.Builder task) {
    return "web.1." + task.getId();
  }

  private static Mount.Builder mount(Mount.Type type, String source, String target) {
    return Mount.newBuilder().setType(type).setSource(source).setTarget(target);
  }

  @Test
  @Tag("dispatch-82")
  void aTaskIsGivenWhatItAsksFor() throws IOException {
    Path shared = Files.createDirectories(folder.path().resolve("shared"));
    Files.writeString(shared.resolve("greeting"), "hello");
    Mount.Builder volume = mount(Mount.Type.VOLUME, "data-{{.Task.Slot}}", "/data");
    volume.getVolumeOptionsBuilder().putLabels("of", "test").getDriverConfigBuilder().setName("local");
    Mount.Builder memory = mount(Mount.Type.TMPFS, "", "/memory");
    memory.getTmpfsOptionsBuilder().setSizeBytes(1 << 20).setMode(01777).setOptions("[[\"exec\"]]");
    Task.Builder task = shell("id -u; pwd; hostname; echo $A; cat /shared/greeting /run/secrets/key /app.conf; echo;"
        + " stat -c '%a %u %g' /run/secrets/key; touch /shared/x || echo cannot; touch /data/x && echo can;"
        + " test -d /rootfs/proc && echo everything; cat /proc/mounts; touch /forbidden || echo read-only", spec -> spec
            .setUser("1234").setDir("/work").setHostname("{{.Service.Name}}-{{.Task.Slot}}").setReadOnly(true)
            .addEnv("A=on {{.Node.Hostname}}").putLabels("tier", "front").setPidsLimit(50)
            .addMounts(mount(Mount.Type.BIND, shared.toString(), "/shared").setReadonly(true))
            .addMounts(volume).addMounts(memory).addMounts(mount(Mount.Type.BIND, "/", "/rootfs"))
            .addSecrets(SecretReference.newBuilder().setSecretId("s1").setFile(
                FileTarget.newBuilder().setName("key").setUid("1234").setGid("7").setMode(0400)))
            .addConfigs(ConfigReference.newBuilder().setConfigId("c1").setFile(
                FileTarget.newBuilder().setName("app.conf").setMode(0444))));
    task.getSpecBuilder().getResourcesBuilder().getLimitsBuilder().setMemoryBytes(64 << 20).setNanoCpus(500_000_000);
    engine.docker("run", "--rm", "-v", "data-1:/data", EngineImage.NAME, "chmod", "777", "/data").orFail();
    node.assign(List.of(secret("s1", "geheim")), List.of(config("c1", "a=b")), task);

    TaskStatus ended = node.await(task, TaskState.COMPLETE);
    assertThat(TaskFiles.ofNode(nodeId())).isPresent().get()
        .matches(files -> !hasFiles(files), "secrets go at the end");
    assertThat(output(task)).containsSubsequence("1234", "/work", "web-1", "on alpha", "hellogeheima=b", "400 1234 7")
        .contains("can", "cannot", "read-only", "everything")
        .anyMatch(line -> line.contains(" /memory tmpfs rw,nosuid,nodev,") && line.contains("size=1024k"))
        .anyMatch(line -> line.contains(" /run/secrets/key tmpfs ro"));
    assertThat(ended.getContainer().getContainerId()).isEqualTo(inspect(task, "{{.Id}}"));
    assertThat(inspect(task, "{{.HostConfig.Memory}} {{.HostConfig.NanoCpus}} {{.HostConfig.PidsLimit}}"))
        .isEqualTo((64 << 20) + " 500000000 50");
    assertThat(inspect(task, "{{index .Config.Labels \"com.docker.swarm.service.name\"}} {{.Config.Labels.tier}}"))
        .isEqualTo("web front");

    node.remove(task);
    await().atMost(TIMEOUT).until(() -> engine.docker("ps", "-aq").orFail().isEmpty());
    assertThat(engine.docker("volume", "inspect", "-f", "{{.Labels.of}}", "data-1").text()).isNotBlank();
    engine.docker("volume", "rm", "data-1").orFail();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8})
  @Tag("soak")
  void aFollowedLogContinuesAcrossTheDefaultRotation(int secondsBeforeExit) {
    Task.Builder task = shell("cat /proc/self/oom_score_adj; until [ -e /tmp/go ]; do sleep 0.1; done;"
        + " perl -e 'print q(x) x 9999, qq(\\n) for 1..2100'; sleep " + secondsBeforeExit, _ -> { });
    task.getSpecBuilder().getResourcesBuilder().getReservationsBuilder()
        .setMemoryBytes(node.describe().getResources().getMemoryBytes() / 4);
    node.assign(task);
    node.await(task, TaskState.RUNNING);
    var followed =
        node.logs(task, new LogOptions(Set.of(LogStream.LOG_STREAM_STDOUT), true, OptionalLong.empty(), Optional.empty()));
    engine.in(name(task), "touch /tmp/go");
    node.await(task, TaskState.COMPLETE);

    assertThat(Path.of(inspect(task, "{{.LogPath}}") + ".1")).exists();
    assertThat(followed.join().getFirst().data().toStringUtf8()).isEqualTo("750\n");
    assertThat(followed.join().size()).isEqualTo(2101);
    node.remove(task);
  }

  private static Secret secret(String id, String data) {
    Secret.Builder secret = Secret.newBuilder().setId(id);
    secret.getSpecBuilder().setData(ByteString.copyFromUtf8(data));
    return secret.build();
  }

  private static Config config(String id, String data) {
    Config.Builder config = Config.newBuilder().setId(id);
    config.getSpecBuilder().setData(ByteString.copyFromUtf8(data));
    return config.build();
  }

  @Test
  void aTaskThatEndsBadlyFailsWithItsCode() {
    Task.Builder task = shell("exit 3", spec -> {});
    node.assign(task);
    TaskStatus failed = node.await(task, TaskState.FAILED);
    assertThat(failed.getErr()).isEqualTo("task: non-zero exit (3)");
    assertThat(failed.getMessage()).isEqualTo("started");
    assertThat(failed.getContainer().getExitCode()).isEqualTo(3);
  }

  @Test
  void aTaskThatIsKilledForLackOfMemorySaysSo() {
    Task.Builder task = shell("exec perl -e 'my $x = q(x) x 200000000; sleep 60'", spec -> {});
    task.getSpecBuilder().getResourcesBuilder().setSwapBytes(Int64Value.of(0)).getLimitsBuilder().setMemoryBytes(24 << 20);
    node.assign(task);
    assertThat(node.await(task, TaskState.FAILED).getErr()).isEqualTo("out of memory: limit 24 MiB");
    assertThat(node.status(task).getContainer().getExitCode()).isEqualTo(137);
  }

  @Test
  void aTaskWhoseProgramIsMissingFails() {
    Task.Builder task = tools(spec -> spec.addCommand("no-such-program"));
    node.assign(task);
    TaskStatus failed = node.await(task, TaskState.FAILED);
    assertThat(failed.getErr()).contains("no-such-program");
    assertThat(failed.getMessage()).isEqualTo("starting");
  }

  @Test
  void whatCannotBePreparedIsRejectedWithTheReason() {
    Task.Builder unknown = tools(spec -> spec.setImage("nowhere.example/none:1"));
    Task.Builder bind = tools(spec -> spec.addMounts(mount(Mount.Type.BIND, "/no/such/place", "/a")));
    Task.Builder overlay = tools(spec -> {}).addNetworks(network("n1", "far", "overlay"));
    List.of(unknown, bind, overlay).forEach(node::assign);
    assertThat(node.await(unknown, TaskState.REJECTED).getErr())
        .startsWith("No such image: nowhere.example/none:1 (nowhere.example: ");
    assertThat(node.status(unknown).getMessage()).isEqualTo("preparing");
    assertThat(node.await(bind, TaskState.REJECTED).getErr())
        .contains("bind source path does not exist: /no/such/place");
    assertThat(node.await(overlay, TaskState.REJECTED).getErr())
        .startsWith("no overlay networks on this node, as its Engine is not in the swarm itself: for far");
  }

  /** An Engine ignores unknown options, so both paths would show the whole volume. */
  @Test
  void whatTheEngineIsTooOldForIsNotLeftOut() {
    String speaks = engine.docker("version", "-f", "{{.Server.APIVersion}}").orFail();
    assumeTrue(speaks.equals("1.41"), () -> "the Engine speaks " + speaks);
    Mount.Builder part = mount(Mount.Type.VOLUME, "parts", "/a");
    part.getVolumeOptionsBuilder().setSubpath("one");
    Mount.Builder frozen = mount(Mount.Type.BIND, folder.path().toString(), "/a").setReadonly(true);
    frozen.getBindOptionsBuilder().setReadonlyforcerecursive(true);
    Task.Builder volume = shell("sleep 600", spec -> spec.addMounts(part));
    Task.Builder bind = shell("sleep 600", spec -> spec.addMounts(frozen));
    Task.Builder check = shell("sleep 600", spec -> spec.getHealthcheckBuilder().addTest("CMD").addTest("true")
        .setInterval(seconds(600)).setStartInterval(seconds(1)));
    List.of(volume, bind, check).forEach(node::assign);
    assertThat(node.await(volume, TaskState.REJECTED).getErr())
        .isEqualTo("volume-subpath needs API 1.45, this node's Engine supports 1.41");
    assertThat(node.await(bind, TaskState.REJECTED).getErr())
        .isEqualTo("bind-recursive=readonly needs API 1.44, this node's Engine supports 1.41");
    assertThat(node.await(check, TaskState.REJECTED).getErr())
        .isEqualTo("health-start-interval needs API 1.44, this node's Engine supports 1.41");
    assertThat(node.describe().getEngine().getLabelsMap()).containsEntry(EngineApi.LABEL, "1.41");
  }

  private static void runStandalone(String name, String image, String... flags) {
    engine.docker("tag", EngineImage.NAME, image).orFail();
    engine.docker(Stream.concat(Stream.of("run", "-d", "--network", "none", "--name", name, image, "sh", "-c", "exec sleep 600"),
        Stream.of(flags)).toArray(String[]::new)).orFail();
  }

  @Test
  void standaloneSchedulersAreReported() {
    String label = "swarmd.controllers";
    runStandalone("own-jobs", "mcuadros/ofelia", "--config=/etc/ofelia.ini");
    assertThat(node.describe().getEngine().getLabelsMap()).doesNotContainKey(label);

    runStandalone("label-jobs", "mcuadros/ofelia", "--docker");
    runStandalone("cronjob", "crazymax/swarm-cronjob:1");
    // The Engine then lists the container with the id of its image.
    engine.docker("rmi", "crazymax/swarm-cronjob:1").orFail();
    assertThat(node.describe().getEngine().getLabelsMap()).containsEntry(label, "ofelia,swarm-cronjob");

    engine.docker("rm", "-f", "own-jobs", "label-jobs", "cronjob").orFail();
    assertThat(node.describe().getEngine().getLabelsMap()).doesNotContainKey(label);
    engine.docker("rmi", "mcuadros/ofelia").orFail();
  }

  @Test
  void aSecretThatDidNotComeFailsTheStart() {
    Task.Builder task = shell("sleep 600", spec -> spec.addSecretsBuilder().setSecretId("s9")
        .getFileBuilder().setName("key"));
    node.assign(task);
    TaskStatus failed = node.await(task, TaskState.FAILED);
    assertThat(failed.getErr()).isEqualTo("secret s9 not found");
    assertThat(failed.getMessage()).isEqualTo("starting");
  }

  private static Task.Builder checked(String probe) {
    return shell("sleep 600", spec -> spec.setStopGracePeriod(seconds(0)).getHealthcheckBuilder()
        .addTest("CMD-SHELL").addTest(probe).setRetries(2).setInterval(Duration.newBuilder().setNanos(300_000_000)));
  }

  @Test
  @Tag("dispatch-80")
  void anUnhealthyTaskIsStoppedAndSaysWhatItsProbeSaid() {
    Task.Builder never = checked("echo no luck; false");
    Task.Builder later = checked("test ! -e /tmp/ill || { echo went bad; false; }");
    node.assign(never);
    assertThat(node.await(never, TaskState.FAILED).getErr())
        .isEqualTo("task: non-zero exit (137): dockerexec: unhealthy container: no luck");
    assertThat(node.status(never).getMessage()).isEqualTo("starting");
    assertThat(inspect(never, "{{.State.Running}}")).isEqualTo("false");

    node.assign(later);
    node.await(later, TaskState.RUNNING);
    // Its exit code says nothing, because the container may be killed before the command has ended.
    engine.docker("exec", name(later), "touch", "/tmp/ill");
    assertThat(node.await(later, TaskState.FAILED).getErr())
        .isEqualTo("task: non-zero exit (137): dockerexec: unhealthy container: went bad");
    assertThat(node.status(later).getMessage()).isEqualTo("started");
  }

  @Test
  @Tag("dispatch-81")
  void aTaskIsEndedWithItsSignalAndItsGrace() {
    String waiting = "trap 'echo bye; exit 0' INT; trap '' TERM; echo up; while :; do sleep 0.1; done";
    Task.Builder polite = shell(waiting, spec -> spec.setStopSignal("SIGINT").setStopGracePeriod(seconds(30)));
    Task.Builder deaf = shell(waiting, spec -> spec.setStopGracePeriod(seconds(1)));
    for (Task.Builder task : List.of(polite, deaf)) {
      node.assign(task);
      node.await(task, TaskState.RUNNING);
      await().atMost(TIMEOUT).until(() -> output(task).contains("up"));
    }
    node.shutDown(polite);
    node.shutDown(deaf);
    assertThat(node.await(polite, TaskState.SHUTDOWN).getContainer().getExitCode()).isZero();
    assertThat(output(polite)).endsWith("bye");
    assertThat(node.await(deaf, TaskState.SHUTDOWN).getContainer().getExitCode()).isEqualTo(137);
  }

  @Test
  void theNodeIsDescribedByItsEngine() {
    NodeDescription description = node.describe();
    assertThat(description.getHostname()).isEqualTo("alpha");
    assertThat(description.getPlatform().getOs()).isEqualTo("linux");
    assertThat(description.getResources().getNanoCpus())
        .isEqualTo(Runtime.getRuntime().availableProcessors() * 1_000_000_000L);
    assertThat(description.getResources().getMemoryBytes()).isPositive();
    assertThat(description.getEngine().getLabelsMap()).containsEntry("executor", "docker");
    assertThat(description.getEngine().getEngineVersion())
        .isEqualTo(engine.docker("version", "-f", "{{.Server.Version}}").orFail());
    assertThat(description.getEngine().getPluginsList())
        .extracting(PluginDescription::getType, PluginDescription::getName)
        .contains(tuple("Network", "bridge"),
            tuple("Log", "json-file"),
            tuple("Network", "overlay"),
            tuple("Volume", "local"));
  }

  @Test
  void containersOutliveTheAgentAndWaitOutTheEngine() {
    Task.Builder stays = shell("sleep 600", spec -> spec.setStopGracePeriod(seconds(0)));
    Task.Builder forgotten = shell("sleep 600", spec -> {});
    node.assign(stays);
    node.assign(forgotten);
    TaskStatus before = node.await(stays, TaskState.RUNNING);
    node.await(forgotten, TaskState.RUNNING);
    node.close();
    node.database().apply(List.of(), Map.of(), List.of(forgotten.getId()));

    node = newNode(node.database());
    await().atMost(TIMEOUT).until(() -> engine.docker("ps", "-aq").orFail().lines().count() == 1);
    assertThat(node.await(stays, TaskState.RUNNING).getContainer()).isEqualTo(before.getContainer());

    engine.kill();
    Task.Builder meanwhile = shell("sleep 600", spec -> spec.setStopGracePeriod(seconds(0)));
    node.assign(meanwhile);
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(node.status(meanwhile).getErr())
        .startsWith("the Engine at " + engine.address() + " does not respond: "));
    assertThat(node.status(meanwhile).getState()).isEqualTo(TaskState.PREPARING);
    assertThat(node.status(stays).getState()).isEqualTo(TaskState.RUNNING);
    engine.start();
    assertThat(node.await(meanwhile, TaskState.RUNNING).getErr()).isEmpty();
    // A restarted Engine ends the containers it finds. The task must be reported as ended, not as still running.
    assertThat(node.await(stays, TaskState.FAILED).getErr()).startsWith("task: non-zero exit (");
  }

  @Test
  void restartKeepsContainerAndSecretsButNeedsItsVolumes() {
    Task.Builder task = shell("cat /run/secrets/key; echo", spec -> spec.addMounts(mount(Mount.Type.VOLUME, "kept", "/data"))
        .addSecretsBuilder().setSecretId("s1").getFileBuilder().setName("key").setMode(0444));
    node.assign(List.of(secret("s1", "word")), List.of(), task);
    node.await(task, TaskState.COMPLETE);
    node.controller(task).restart().join();
    node.controller(task).awaitEnd().join();
    assertThat(output(task)).containsExactly("word", "word");

    engine.docker("rm", name(task)).orFail();
    engine.docker("volume", "rm", "kept").orFail();
    assertThatThrownBy(node.controller(task).restart()::join).hasRootCauseMessage("volume kept no longer exists on this node");
  }

  @Test
  void aTmpfsIsWritableForAllAfterARestart() {
    Task.Builder task = shell("ls -ld /scratch", spec -> spec.addMounts(mount(Mount.Type.TMPFS, "", "/scratch")));
    node.assign(task);
    node.await(task, TaskState.COMPLETE);
    node.controller(task).restart().join();
    node.controller(task).awaitEnd().join();
    assertThat(output(task)).last().asString().startsWith("drwxrwxrwt");
  }

  @Test
  void containerThatItsEngineStopsHasFailedEvenWithExitCodeZero() {
    Task.Builder task = shell("trap 'exit 0' TERM; echo ready; sleep 600 & wait", spec -> {});
    node.assign(task);
    node.await(task, TaskState.RUNNING);
    await().atMost(TIMEOUT).until(() -> output(task).contains("ready"));
    MemoryTaskDatabase unaware = new MemoryTaskDatabase();
    unaware.apply(List.of(task.build()), Map.of(task.getId(), node.status(task)), List.of());

    engine.stop();
    engine.start();
    assertThat(TaskReason.of(node.await(task, TaskState.FAILED)))
        .isEqualTo(new TaskReason(ReasonCode.STOPPED_WITH_NODE, "the Engine was stopped"));

    node.close();
    node = newNode(unaware);
    assertThat(node.await(task, TaskState.FAILED).getErr()).as("while no agent ran").isEqualTo("the Engine was stopped");
  }

  @Test
  void anEngineThatIsNotThereIsToldInOneLine() {
    assertThatThrownBy(() -> DockerExecutor.open("unix://" + folder.path() + "/none.sock", "n"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the Engine at unix://" + folder.path() + "/none.sock does not respond: No such file or directory");
  }

  @Test
  @Needs("curl")
  @Tag("automation-45")
  void countersAgreeWithTheEnginesAlsoAfterARestart() throws IOException {
    Task.Builder task = shell("exec perl -MIO::Socket::INET -e '$| = 1; $held = q(x) x 30e6;"
        + " $out = IO::Socket::INET->new(Proto => q(udp), PeerAddr => qq($ARGV[0]:9));"
        + " $out->send(q(x) x 1000) for 1..2000; print qq(done\\n); sleep 600' "
        + engine.docker("network", "inspect", "-f", "{{(index .IPAM.Config 0).Subnet}}", "bridge").orFail()
            .replaceFirst("\\d+/\\d+$", "1"), spec -> spec.setStopGracePeriod(seconds(0)));
    Task.Builder onHost = shell("exec sleep 600", spec -> spec.setStopGracePeriod(seconds(0)))
        .addNetworks(network("n0", "host", "host").toBuilder().clearAliases());
    node.assign(task);
    node.assign(onHost);
    node.await(task, TaskState.RUNNING);
    node.await(onHost, TaskState.RUNNING);
    TaskCounters shared = node.controller(onHost).counters().orElseThrow();
    assertThat(shared.getMemoryBytes()).isPositive();
    assertThat(shared.hasSentBytes()).as("traffic of the machine's network").isFalse();
    await().atMost(TIMEOUT).until(() -> output(task).contains("done"));

    node.close();
    node = newNode(node.database());
    node.assign(task);
    await().atMost(TIMEOUT).until(() -> node.controller(task).counters().isPresent());
    await().atMost(TIMEOUT).untilAsserted(() -> {
      JsonNode stats = new ObjectMapper().readTree(machine.run("curl", "-s", "--unix-socket", engine.address().substring(7),
          "http://engine/containers/" + name(task) + "/stats?stream=false&one-shot=true").orFail());
      TaskCounters ours = node.controller(task).counters().orElseThrow();
      JsonNode memory = stats.at("/memory_stats/stats");
      long droppable = memory.path(memory.has("total_inactive_file") ? "total_inactive_file" : "inactive_file").asLong();
      Percentage close = Percentage.withPercentage(5);
      assertThat(ours.getCpuNanos()).isPositive().isCloseTo(stats.at("/cpu_stats/cpu_usage/total_usage").asLong(), close);
      assertThat(ours.getMemoryBytes()).isGreaterThan(30_000_000)
          .isCloseTo(stats.at("/memory_stats/usage").asLong() - droppable, close);
      assertThat(ours.getSentBytes()).isGreaterThan(10_000).isCloseTo(stats.at("/networks/eth0/tx_bytes").asLong(), close);
      assertThat(ours.getReceivedBytes()).isCloseTo(stats.at("/networks/eth0/rx_bytes").asLong(), close);
    });
    assertThat(node.controller(task).startedAt()).contains(Instant.parse(inspect(task, "{{.State.StartedAt}}")));
    assertThat(node.controller(task).canCheckRunning()).isTrue();
    assertThat(node.controller(task).checkRunning().join()).isTrue();

    node.shutDown(task);
    node.await(task, TaskState.SHUTDOWN);
    assertThat(node.controller(task).counters()).isEmpty();
  }
}
