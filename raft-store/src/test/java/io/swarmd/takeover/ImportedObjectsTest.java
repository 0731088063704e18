package io.swarmd.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.swarmd.api.Cluster;
import io.swarmd.api.ManagerStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec;
import io.swarmd.api.Task;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.raftstore.backup.BackupContents;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImportedObjectsTest {

  private static final Cluster CLUSTER = Cluster.newBuilder().setId("thecluster").build();

  @TempDir
  private Path base;
  private EngineFiles files;
  private EngineSwarm swarm;

  private static Node manager(String id) {
    Node.Builder node = Node.newBuilder().setId(id).setRole(NodeRole.MANAGER)
        .setManagerStatus(ManagerStatus.newBuilder().setRaftId(3));
    node.getSpecBuilder().setDesiredRole(NodeRole.MANAGER).setAvailability(NodeSpec.Availability.ACTIVE)
        .getAnnotationsBuilder().putLabels("zone", "a");
    node.getCertificateBuilder().setRole(NodeRole.MANAGER);
    return node.build();
  }

  @BeforeEach
  void read() {
    files = new EngineFiles(base.resolve("swarm"), CLUSTER.getId(), new KnownManager("m1", "198.51.100.2:2377"))
        .create(CLUSTER).create(manager("m1")).create(manager("m2"));
    swarm = EngineSwarmReader.read(files.directory(), Optional.empty());
  }

  private static List<Node> nodes(BackupContents contents) {
    return contents.objects().stream().filter(stored -> stored.table() == Table.NODE)
        .map(stored -> (Node) stored.object()).toList();
  }

  @Test
  @Tag("takeover-15")
  void oldManagersAreWorkersAndKeepTheRest() {
    files.create(Task.newBuilder().setId("task").setNodeId("m1").build());
    swarm = EngineSwarmReader.read(files.directory(), Optional.empty());
    BackupContents contents = ImportedObjects.of(swarm, "");
    assertThat(nodes(contents)).hasSize(2).allSatisfy(node -> {
      assertThat(node.getRole()).isEqualTo(NodeRole.WORKER);
      assertThat(node.getSpec().getDesiredRole()).isEqualTo(NodeRole.WORKER);
      assertThat(node.getCertificate().getRole()).isEqualTo(NodeRole.WORKER);
      assertThat(node.hasManagerStatus()).isFalse();
      assertThat(node.getSpec().getAnnotations().getLabelsMap()).containsEntry("zone", "a");
    });
    assertThat(contents.objects()).contains(new Stored(Table.CLUSTER, CLUSTER));
    assertThat(contents.manifest().getVersion()).isEqualTo(swarm.version());
    assertThat(contents.manifest().getObjects()).isEqualTo(4);
  }

  @Test
  void theLastManagersNodeIsGoneWhenItHadNoTasks() {
    assertThat(nodes(ImportedObjects.of(swarm, ""))).extracting(Node::getId).containsExactly("m2");
  }

  @Test
  void managerKeepingItsIdentityIsDrained() {
    assertThat(nodes(ImportedObjects.of(swarm, "m1"))).extracting(Node::getId, Node::getRole,
        node -> node.getSpec().getAvailability()).containsExactly(
            tuple("m1", NodeRole.MANAGER, NodeSpec.Availability.DRAIN),
            tuple("m2", NodeRole.WORKER, NodeSpec.Availability.ACTIVE));
  }
}
