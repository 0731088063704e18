package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.CreateServiceRequest;
import io.swarmd.api.CreateVolumeRequest;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListResourcesRequest;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.ReplicatedService;
import io.swarmd.api.Resource;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.ApplyPolicyRequest;
import io.swarmd.api.v1.BackupBegin;
import io.swarmd.api.v1.GetPolicyRequest;
import io.swarmd.swarmd.flags.InvalidOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a running cluster, and clusters restored from them. */
@Tag("longer")
class BackupTest {

  @TempDir
  private Path base;
  private LocalSwarm swarm;

  @BeforeEach
  void found() throws IOException {
    swarm = new LocalSwarm(base);
    swarm.start("m1");
    awaitAnswer("m1");
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  private void awaitAnswer(String manager) {
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> !swarm.cluster(manager).getId().isEmpty());
  }

  private void create(String name) {
    ServiceSpec spec = ServiceSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName(name))
        .setReplicated(ReplicatedService.newBuilder().setReplicas(1))
        .setTask(TaskSpec.newBuilder().setContainer(ContainerSpec.newBuilder().setImage("host"))).build();
    swarm.control("m1").createService(CreateServiceRequest.newBuilder().setSpec(spec).build());
  }

  private Volume createVolume(String manager, String name) {
    VolumeSpec.Builder spec = VolumeSpec.newBuilder().setGroup("fast");
    spec.getAnnotationsBuilder().setName(name);
    spec.getDriverBuilder().setName("folders").putOptions("fast", "yes");
    spec.getAccessModeBuilder().getMountBuilder();
    return swarm.control(manager).createVolume(CreateVolumeRequest.newBuilder().setSpec(spec).build()).getVolume();
  }

  /** Retries after a change of leader, whether or not the write was committed. */
  private void createThough(String name) {
    await().atMost(WAIT_TIMEOUT).until(() -> {
      try {
        create(name);
        return true;
      } catch (StatusRuntimeException refused) {
        return refused.getStatus().getCode() == Status.Code.ALREADY_EXISTS;
      }
    });
  }

  private List<String> services(String manager) {
    return swarm.control(manager).listServices(ListServicesRequest.getDefaultInstance()).getServicesList().stream()
        .map(service -> service.getSpec().getAnnotations().getName()).sorted().toList();
  }

  private List<Resource> resources(String manager) {
    return swarm.control(manager).listResources(ListResourcesRequest.getDefaultInstance()).getResourcesList();
  }

  private AccessGrpc.AccessBlockingStub access(String manager) {
    return AccessGrpc.newBlockingStub(swarm.control(manager).getChannel());
  }

  private List<Node> nodes(String manager) {
    return swarm.control(manager).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  /** Writes continue during the backup: it must contain a prefix of them, without gaps. */
  @Test
  @Tag("teams-40")
  void aBackupTakenWhileSomebodyWritesIsRestoredElsewhere() throws Exception {
    swarm.join("m2", "m1", swarm.cluster("m1").getRootCa().getJoinTokens().getManager());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions()
        .until(() -> nodes("m2").stream().filter(Node::hasManagerStatus).count() == 2);
    Cluster before = swarm.cluster("m1");
    Resource car = swarm.createResource("m2", "example.com/Car", "red");
    Volume data = createVolume("m2", "data");
    AccessPolicy policy = AccessPolicy.newBuilder().addAdmins("erin").build();
    // It is refused until both managers have described themselves.
    await().atMost(WAIT_TIMEOUT).ignoreExceptions()
        .until(() -> access("m2").applyPolicy(ApplyPolicyRequest.newBuilder().setPolicy(policy).build()) != null);
    AtomicBoolean enough = new AtomicBoolean();
    AtomicInteger acknowledged = new AtomicInteger();
    CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
      while (!enough.get()) {
        createThough("s%04d".formatted(acknowledged.get()));
        acknowledged.incrementAndGet();
      }
    }, Thread::startVirtualThread);
    await().atMost(WAIT_TIMEOUT).until(() -> writer.isCompletedExceptionally() || acknowledged.get() > 20);
    Path file = base.resolve("swarm.backup");
    int least = acknowledged.get();
    BackupBegin begin = swarm.backup("m2", file);
    await().atMost(WAIT_TIMEOUT).until(() -> acknowledged.get() > least + 5);
    enough.set(true);
    writer.join();
    assertThat(begin.getMaybeOutdated()).isFalse();
    List<String> nodesBefore = nodes("m1").stream().map(Node::getId).toList();
    swarm.close();

    swarm.start("r1", "--restore", file.toString(), "--restore-key", begin.getRestoreKey());
    awaitAnswer("r1");
    List<String> restored = services("r1");
    assertThat(restored).hasSizeGreaterThanOrEqualTo(least)
        .isEqualTo(IntStream.range(0, restored.size()).mapToObj("s%04d"::formatted).toList());
    Cluster after = swarm.cluster("r1");
    assertThat(after.getId()).isEqualTo(before.getId());
    assertThat(after.getRootCa()).isEqualTo(before.getRootCa());
    assertThat(resources("r1")).filteredOn(resource -> resource.getKind().equals(car.getKind())).containsExactly(car);
    assertThat(access("r1").getPolicy(GetPolicyRequest.getDefaultInstance()).getPolicy()).isEqualTo(policy);
    assertThat(swarm.control("r1").listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList())
        .extracting(Volume::getId, Volume::getSpec).containsExactly(tuple(data.getId(), data.getSpec()));
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes("r1").size() == nodesBefore.size() + 1);
    List<Node> managers = nodes("r1").stream().filter(Node::hasManagerStatus).toList();
    assertThat(managers).hasSize(1);
    assertThat(nodesBefore).doesNotContain(managers.getFirst().getId());

    swarm.join("r2", "r1", after.getRootCa().getJoinTokens().getManager());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> services("r2").equals(restored));
    swarm.stop("r1");
    swarm.start("r1");
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> services("r1").equals(restored));
    assertThat(resources("r1")).filteredOn(resource -> resource.getKind().equals(car.getKind())).containsExactly(car);
    assertThat(access("r1").getPolicy(GetPolicyRequest.getDefaultInstance()).getPolicy()).isEqualTo(policy);
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> nodes("r1").stream()
        .filter(node -> node.getStatus().getState() == NodeStatus.State.READY).count() == 2);
  }

  /** The restored manager has another address here, and the worker's own list names only the lost one. */
  @Test
  void aWorkerFindsTheRestoredManagerAndKeepsItsNodeId() throws IOException {
    swarm.join("w1", "m1", swarm.cluster("m1").getRootCa().getJoinTokens().getWorker());
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> isReady("m1", "w1"));
    Path file = base.resolve("swarm.backup");
    String key = swarm.backup("m1", file).getRestoreKey();
    List<String> before = nodes("m1").stream().map(Node::getId).toList();
    swarm.stop("m1");
    swarm.stop("w1");
    swarm.start("r1", "--restore", file.toString(), "--restore-key", key);
    awaitAnswer("r1");
    swarm.start("w1", "--join-addr", swarm.address("r1"));
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> isReady("r1", "w1"));
    assertThat(nodes("r1").stream().filter(node -> node.getDescription().getHostname().equals("w1")).map(Node::getId))
        .singleElement().satisfies(id -> assertThat(before).contains(id));
  }

  private boolean isReady(String through, String hostname) {
    return nodes(through).stream().anyMatch(node -> node.getDescription().getHostname().equals(hostname)
        && node.getStatus().getState() == NodeStatus.State.READY);
  }

  @Test
  void whatCannotBeRestoredIsRefusedInOneLineAndNothingIsMade() throws IOException {
    Path file = base.resolve("swarm.backup");
    String key = swarm.backup("m1", file).getRestoreKey();
    String other = "SWMKEY-1-" + "A".repeat(43);
    Path cut = Files.write(base.resolve("cut"), Arrays.copyOf(Files.readAllBytes(file), 300));
    refused("there is no such file", "r1", base.resolve("none"), key);
    refused("does not open with this key", "r1", file, other);
    refused("is cut off", "r1", cut, key);
    refused("--restore-key: invalid key string", "r1", file, "nonsense");
    assertThat(base.resolve("r1").resolve("raft")).doesNotExist();
    assertThat(base.resolve("r1").resolve("certificates")).doesNotExist();
    swarm.stop("m1");
    refused("is not empty: leave the flag out", "m1", file, key);
    swarm.start("r1", "--restore", file.toString(), "--restore-key", key);
    awaitAnswer("r1");
  }

  private void refused(String text, String name, Path file, String key) {
    assertThatThrownBy(() -> swarm.start(name, "--restore", file.toString(), "--restore-key", key))
        .isInstanceOf(InvalidOption.class).hasMessageContaining(text).hasMessageNotContaining("\n");
  }
}
