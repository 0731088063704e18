package io.swarmd.simulation.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.NodeDescription;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.model.access.Policy;
import io.swarmd.model.backup.TargetSecrets;
import io.swarmd.model.node.DiskLabels;
import io.swarmd.simulation.cluster.SimulatedManager;
import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.store.Table;
import io.swarmd.store.image.SoleImages;
import io.swarmd.store.image.SoleImages.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An image that was built on manager-2 gets a second copy, and status reports what the failure of a node would cost. */
class ImageCopiesTest extends AdvisedSwarm {

  private static final String BUILDER = "manager-2";
  private static final String IMAGE = "built:1";

  private Set<String> build(String image) {
    cluster.images().holders(image).add(BUILDER);
    return cluster.images().holders(image);
  }

  private Set<String> createStopped() {
    Set<String> holders = build(IMAGE);
    swarmctl("service create --name app_web --replicas 0 --label com.docker.stack.namespace=app --image " + IMAGE);
    return holders;
  }

  private List<Copy> soleOnBuilder() {
    return cluster.leader().orElseThrow().imageCopies().orElseThrow().onlyOn(BUILDER, store().view()).stream()
        .map(SoleImages.SoleImage::copy).toList();
  }

  private void change(String name, Consumer<NodeDescription.Builder> change) {
    NodeDescription.Builder description = describe(name).toBuilder();
    change.accept(description);
    node(name).changeHardware(description.build());
    advance(30);
  }

  private void setOthers(String availability) {
    Stream.of("manager-1", "manager-3", "w1")
        .forEach(name -> swarmctl("node update --availability " + availability + " " + name));
  }

  private void assertIdle() {
    int calls = cluster.images().callCount();
    advance(120);
    assertThat(cluster.images().callCount()).isEqualTo(calls);
  }

  @Test
  void stoppedServiceGetsOneCopyWhichTheNextLeaderFinds() {
    Set<String> holders = createStopped();
    advance(1);
    assertThat(soleOnBuilder()).containsExactly(Copy.PENDING);
    advance(5);
    assertThat(soleOnBuilder()).isEmpty();
    assertIdle();

    SimulatedManager former = cluster.leader().orElseThrow();
    cluster.crash(former);
    cluster.start(former);
    cluster.group().elect(2);
    advance(60);

    assertThat(holders).hasSize(2);
    assertIdle();
  }

  @Test
  void copiesOnLostAndDrainedNodesAreReplaced() {
    swarmctl("node update --availability pause w1");
    Set<String> holders = createStopped();
    advance(10);
    SimulatedWorker second = node(holders.stream().filter(id -> !id.equals(BUILDER)).findFirst().orElseThrow());
    swarmctl("node update --availability active w1");

    cluster.crash(second, true);
    advance(40);
    assertThat(holders).hasSize(3);
    swarmctl("node update --availability drain " + BUILDER);
    advance(10);
    assertThat(holders).hasSize(4);
    cluster.start(second);
  }

  @Test
  void rollbackVersionsAndRevisionsAreCopiedFromADrainedNode(@TempDir Path directory) throws IOException {
    setOthers("pause");
    createStopped();
    update("app_web", "--image registry.example/app:2");
    for (int version = 1; version <= 3; version++) {
      build("site:" + version);
      swarmctl("stack deploy --wait --resolve-image never site -c " + Files.writeString(directory.resolve("compose.yml"),
          "services: {web: {image: 'site:" + version + "', deploy: {replicas: 0}}}"));
      advance(120);
    }
    swarmctl("node update --availability drain " + BUILDER);
    setOthers("active");
    advance(30);

    assertThat(List.of(IMAGE, "site:1", "site:2", "site:3")).allMatch(image -> cluster.images().holders(image).size() == 3);
  }

  @Test
  void unsuitableNodesGetNoCopyAndNoRepeatedCalls() {
    change("manager-1", node -> node.getEngineBuilder().putLabels(DiskLabels.USED, "85%"));
    change("manager-3", node -> node.getPlatformBuilder().setArchitecture("aarch64"));
    change("w1", node -> node.getEngineBuilder().clearLabels());
    Set<String> holders = createStopped();
    advance(10);
    assertThat(holders).containsExactly(BUILDER);
    assertThat(soleOnBuilder()).containsExactly(Copy.IMPOSSIBLE);
    assertIdle();

    change("w1", _ -> { });
    change("manager-1", _ -> { });

    assertThat(holders).containsExactly(BUILDER, "w1");
  }

  @Test
  void failedCopiesBackOffAndTryOtherNodes() {
    cluster.images().failing().addAll(List.of("manager-1", "manager-3", "w1"));
    Set<String> holders = createStopped();
    advance(60);
    assertThat(soleOnBuilder()).containsExactly(Copy.IMPOSSIBLE);
    assertThat(cluster.images().callCount()).isLessThan(60);

    cluster.images().failing().remove("w1");
    advance(300);

    assertThat(holders).containsExactly(BUILDER, "w1");
  }

  @Test
  void teamGetsCopiesOnItsNodesAndSeesOnlyItsLosses() {
    Policy policy = new Policy(AccessPolicy.newBuilder().addAdmins("erin").addTeams(
        Team.newBuilder().setName("app").addStacks("app").addMembers("alice").addNodes("node.labels.team==app")).build());
    var _ = store().update(tx -> {
      tx.create(Table.EXTENSION, Policy.EXTENSION);
      return tx.create(Table.RESOURCE, policy.toResource(Optional.empty()));
    });
    advance(1);
    Set<String> holders = createStopped();
    advance(10);
    user = User.newBuilder().setName("alice").setWay(User.Way.CERTIFICATE).build();
    assertThat(swarmctl("status")).isEqualTo("""
        No problems

        If manager-2 fails:
          cannot restart, no other copy of the image: app_web
        """);

    user = null;
    swarmctl("node update --label team=app manager-3");
    advance(10);

    assertThat(holders).containsExactly(BUILDER, "manager-3");
  }

  @Test
  void statusShowsDataAndDeployShowsLastingLossesOfItsStack(@TempDir Path directory) throws IOException {
    assertThat(swarmctl("status")).isEqualTo("""
        No problems

        If w1 fails:
          data without a backup: shop_data
          cannot restart without the data: db
        """);
    assertThat(swarmctl("status --format json")).contains("DATA_WITHOUT_BACKUP", "NO_DATA");

    assertThat(swarmctl("stack deploy --wait --resolve-image never site -c " + Files.writeString(directory.resolve("c.yml"), """
        services:
          free: {image: registry.example/app:1}
          bound: {image: registry.example/app:1, deploy: {placement: {constraints: [node.hostname==w1]}}}
        """))).containsOnlyOnce("fails:").endsWith("If w1 fails:\n  cannot restart, no other suitable node: site_bound\n");
  }

  @Test
  void statusShowsABackupAndTheOnlyProxy() {
    var _ = store().update(tx ->
        tx.create(Table.SECRET, TargetSecrets.secret(BackupTarget.newBuilder().setName("offsite").build())));
    advance(1);
    swarmctl("volume backup " + VOLUME);
    Stream.of("manager-1", "manager-3").forEach(name -> swarmctl("node update --availability drain " + name));
    swarmctl("network create --name front --driver overlay");
    create("site", "--network front --label swarmd.route=site.test:80");

    assertThat(swarmctl("status")).contains("If manager-2 fails:\n  all routes fail",
        "data to restore from a backup, at most an hour old: " + VOLUME);
  }
}
