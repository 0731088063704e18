package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.swarmd.api.Annotations;
import io.swarmd.api.Cluster;
import io.swarmd.api.Driver;
import io.swarmd.api.EncryptionKey;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.ListSecretsRequest;
import io.swarmd.api.ListVolumesRequest;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Volume;
import io.swarmd.api.VolumeInfo;
import io.swarmd.api.VolumeSpec;
import io.swarmd.api.raftpb.ConfChangeType;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.ca.bootstrap.FirstObjects;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.model.engine.PluginRuntime;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.swarmd.takeover.TakeOver;
import io.swarmd.takeover.EngineFiles;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A manager continues from the data of an Engine's manager. The module interop has tests with real Docker Engines. */
@Tag("longer")
class TakeOverTest {

  private static final KnownManager SELF = new KnownManager("oldmanager", "198.51.100.2:2377");
  private static final KnownManager OTHER = new KnownManager("othermanager", "198.51.100.3:2377");
  private static final Secret SECRET = Secret.newBuilder().setId("thesecret").build();
  private static final Volume VOLUME = Volume.newBuilder().setId("thevolume")
      .setSpec(VolumeSpec.newBuilder().setAnnotations(Annotations.newBuilder().setName("data"))
          .setDriver(Driver.newBuilder().setName("folders:latest").putOptions("fast", "yes")))
      .setVolumeInfo(VolumeInfo.newBuilder().setVolumeId("storage").putVolumeContext("path", "/storage")).build();
  private static final String[] HERE = {"--advertise-remote-api", SELF.address()};

  @TempDir
  private Path base;
  private EngineFiles files;
  private Cluster cluster;
  private LocalSwarm swarm;

  @BeforeEach
  void write() {
    files = new EngineFiles(base.resolve("docker"), "thecluster", SELF);
    cluster = FirstObjects.cluster("thecluster", files.ca(), ClusterSettings.defaults(), new SecureRandom());
    files.create(cluster).create(manager(SELF.nodeId())).create(SECRET);
    swarm = new LocalSwarm(base);
  }

  private static Node manager(String id) {
    Node.Builder node = Node.newBuilder().setId(id).setRole(NodeRole.MANAGER);
    node.getSpecBuilder().setDesiredRole(NodeRole.MANAGER);
    return node.build();
  }

  @AfterEach
  void stop() {
    swarm.close();
  }

  private String[] flags(String... more) {
    return Stream.of(new String[] {"--take-over", files.directory().toString()}, HERE, more).flatMap(Stream::of)
        .toArray(String[]::new);
  }

  private void awaitResponse(String name) {
    await().atMost(WAIT_TIMEOUT).ignoreExceptions().until(() -> swarm.cluster(name).getId().equals("thecluster"));
  }

  private List<Node> nodes(String name) {
    return swarm.control(name).listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
  }

  private String announced(String... flags) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Options options = swarm.options("m1", Ports.free(), flags);
    TakeOver.announce(options, new PrintStream(out, true, StandardCharsets.UTF_8));
    return out.toString(StandardCharsets.UTF_8);
  }

  private void assertRejected(String text, String... flags) {
    assertThatThrownBy(() -> swarm.start("m1", flags)).isInstanceOf(InvalidOption.class)
        .hasMessageStartingWith("--take-over: ").hasMessageContaining(text).hasMessageNotContaining("\n");
    assertThat(base.resolve("m1/raft")).doesNotExist();
    assertThat(base.resolve("m1/certificates")).doesNotExist();
  }

  /** The content and modification times of a directory. */
  private static Map<Path, Object> contents(Path directory) throws IOException {
    Map<Path, Object> contents = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path path : all.toList()) {
        contents.put(path, List.of(Files.getLastModifiedTime(path), Files.getPosixFilePermissions(path)));
      }
    }
    return contents;
  }

  @Test
  @Tag("takeover-15")
  void oldManagersAreWorkersAndTheNewOneTakesNoTasks() throws IOException {
    files.create(manager(OTHER.nodeId())).create(VOLUME);
    Map<Path, Object> before = contents(files.directory());
    swarm.start("m1", flags());
    awaitResponse("m1");
    assertThat(contents(files.directory())).isEqualTo(before);
    assertThat(swarm.cluster("m1").getRootCa().getJoinTokens()).isEqualTo(cluster.getRootCa().getJoinTokens());
    assertThat(swarm.control("m1").listSecrets(ListSecretsRequest.getDefaultInstance()).getSecretsList())
        .extracting(Secret::getId).containsExactly(SECRET.getId());
    assertThat(swarm.control("m1").listVolumes(ListVolumesRequest.getDefaultInstance()).getVolumesList())
        .extracting(Volume::getSpec, Volume::getVolumeInfo).containsExactly(tuple(VOLUME.getSpec(), VOLUME.getVolumeInfo()));
    await().atMost(WAIT_TIMEOUT).until(() -> nodes("m1").size() == 2);
    for (Node node : nodes("m1")) {
      boolean old = node.getId().equals(OTHER.nodeId());
      assertThat(node.getRole()).isEqualTo(old ? NodeRole.WORKER : NodeRole.MANAGER);
      assertThat(node.getSpec().getAvailability())
          .isEqualTo(old ? NodeSpec.Availability.ACTIVE : NodeSpec.Availability.DRAIN);
    }
    swarm.stop("m1");
    // As the guide says: the directory is moved away before the Engine joins as a worker.
    Files.move(files.directory(), base.resolve("before"));
    for (String flag : List.of("--log-level=info", "--force-new-cluster")) {
      assertThatThrownBy(() -> swarm.start("m1", flags(flag)))
          .hasMessageStartingWith("--take-over: the swarm was taken over already: leave the flag out");
    }
    swarm.start("m1", HERE);
    awaitResponse("m1");
  }

  @Test
  @Tag("takeover-3")
  void aLockedSwarmStaysLocked() throws IOException {
    UnlockKey key = UnlockKey.generate(new SecureRandom());
    Cluster.Builder locked = cluster.toBuilder().clearUnlockKeys();
    locked.getSpecBuilder().getEncryptionConfigBuilder().setAutoLockManagers(true);
    locked.addUnlockKeys(EncryptionKey.newBuilder().setSubsystem(KeyLock.SUBSYSTEM).setKey(ByteString.copyFrom(key.bytes())));
    files.create(locked.build());
    String other = UnlockKey.generate(new SecureRandom()).text();
    // Just locked: the manager's own keys are still unencrypted.
    assertRejected("locked with another key", flags("--unlock-key", other));
    files.lock(Optional.of(key));
    assertRejected("is locked: give its key with --unlock-key", flags());
    assertRejected("locked with another key", flags("--unlock-key", other));
    swarm.start("m1", flags("--unlock-key", " " + key.text().substring(0, 30) + "\n" + key.text().substring(30) + " "));
    awaitResponse("m1");
    swarm.stop("m1");
    assertThatThrownBy(() -> swarm.start("m1", HERE)).isInstanceOf(LockedException.class);
    swarm.start("m1", "--unlock-key", key.text(), HERE[0], HERE[1]);
    awaitResponse("m1");
  }

  @Test
  @Tag("takeover-8")
  void otherManagersAreNamedAndLeftBehindOnlyOnRequest() throws IOException {
    files.member(ConfChangeType.ConfChangeAddNode, 8, OTHER);
    assertRejected("othermanager at 198.51.100.3:2377", flags());
    swarm.start("m1", flags("--force-new-cluster"));
    awaitResponse("m1");
  }

  /** Its Engine would start as a manager again, and wait for others forever. */
  @Test
  void aManagerThatIsBecomingAWorkerIsWaitedFor() throws IOException {
    Node.Builder demoted = Node.newBuilder().setId("demoted");
    demoted.getDescriptionBuilder().setHostname("m2");
    demoted.getCertificateBuilder().setRole(NodeRole.MANAGER);
    files.create(demoted.build());
    assertRejected("not yet workers: m2", flags());
    assertThat(announced(flags("--dry-run"))).contains("not yet workers: m2");
    demoted.getCertificateBuilder().setRole(NodeRole.WORKER);
    files.create(demoted.build());
    swarm.start("m1", flags());
    awaitResponse("m1");
  }

  @Test
  void unsafeTakeOverIsRejected() {
    assertRejected("add --listen-remote-api 198.51.100.2:2377", "--take-over", files.directory().toString());
    Cluster.Builder rotating = cluster.toBuilder();
    rotating.getRootCaBuilder().getRootRotationBuilder().setCaCert(ByteString.copyFromUtf8("new"));
    files.create(rotating.build());
    assertRejected("root CA is being rotated", flags());
  }

  /** Without the CA's key no certificate for a new node can be signed. */
  @Test
  void swarmWithExternalCaKeepsOldManagerIdentity() throws IOException {
    Cluster.Builder external = cluster.toBuilder();
    external.getRootCaBuilder().clearCaKey();
    files.create(external.build());
    swarm.start("m1", flags());
    awaitResponse("m1");
    assertThat(nodes("m1")).singleElement().satisfies(node -> {
      assertThat(node.getId()).isEqualTo(SELF.nodeId());
      assertThat(node.getRole()).isEqualTo(NodeRole.MANAGER);
      assertThat(node.getSpec().getAvailability()).isEqualTo(NodeSpec.Availability.DRAIN);
    });
  }

  /** With Docker's API it would otherwise continue as a process that is in no swarm. */
  @Test
  @Needs({"root", "mount", "umount"})
  void fullDiskAbortsAndAllowsRetry() throws Exception {
    Path state = Files.createDirectory(base.resolve("small"));
    assumeTrue(new ProcessBuilder("mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", state.toString()).start().waitFor() == 0,
        "this machine mounts no small disk");
    List<String> command = new ArrayList<>(List.of("sh", "-c", "\"$@\"; code=$?; ls \"$0\"; exit $code", state.toString()));
    command.addAll(Daemon.command(flags("--state-dir", state.toString(), "--executor", "hollow", "--listen-remote-api",
        "127.0.0.1:0", "--listen-control-api", base.resolve("s.sock").toString(), "--listen-engine-api",
        "unix://" + base.resolve("d.sock"))).command());
    Process daemon = new ProcessBuilder(command).redirectErrorStream(true).start();
    try {
      assertThat(daemon.waitFor(WAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
      assertThat(daemon.exitValue()).isEqualTo(1);
      assertThat(daemon.inputReader().readAllAsString().strip()).as("with what is left in the directory behind it")
          .matches("(?s).*\nError: [^\n]*cannot write [^\n]*No space left on device[^\n]*");
    } finally {
      daemon.descendants().forEach(ProcessHandle::destroyForcibly);
      daemon.destroyForcibly();
      new ProcessBuilder("umount", "-l", state.toString()).start().waitFor();
    }
  }

  @Test
  @Tag("takeover-20")
  void dryRunReportsWithoutWriting() throws IOException {
    files.member(ConfChangeType.ConfChangeAddNode, 8, OTHER);
    Map<Path, Object> before = contents(base);
    assertThat(announced("--take-over", files.directory().toString(), "--dry-run")).contains(
        "holds the swarm thecluster", "1 manager, 0 workers", "0 networks, 1 secret, 0 configs", "not locked",
        "docker node demote othermanager", "--listen-remote-api 198.51.100.2:2377");
    assertThat(contents(base)).isEqualTo(before);
    files.member(ConfChangeType.ConfChangeRemoveNode, 8, OTHER).create(VOLUME);
    assertThat(announced(flags())).contains("mv " + files.directory() + " ", "0 configs, 1 cluster volume\n",
        "such as this machine: install there folders\n");
  }

  @Test
  void dryRunNamesOnlyWhatCannotRun() throws IOException {
    files.create(network("near").build()).create(service("files", PluginRuntime.KIND)).create(service("odd", "other"))
        .create(network("wide").setIpam(IPAMOptions.newBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet("10.1.0.0/24")))
            .build());
    assertThat(announced("--take-over", files.directory().toString(), "--dry-run"))
        .contains("no node can run them: odd\n", "move their services to overlay networks: wide\n");
  }

  private static Network.Builder network(String name) {
    Network.Builder network = Network.newBuilder().setId(name);
    network.getSpecBuilder().setAnnotations(Annotations.newBuilder().setName(name)).getDriverConfigBuilder()
        .setName("acme/net:1");
    return network;
  }

  private static Service service(String name, String runtime) {
    Service.Builder service = Service.newBuilder().setId(name);
    service.getSpecBuilder().setAnnotations(Annotations.newBuilder().setName(name)).getTaskBuilder().getGenericBuilder()
        .setKind(runtime);
    return service.build();
  }
}
