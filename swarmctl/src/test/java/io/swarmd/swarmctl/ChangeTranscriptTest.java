package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.swarmd.api.Cluster;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.NodeSpec.Availability;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The output of commands that change something, compared with transcripts (control sheet, section 18). */
@Tag("control-47")
class ChangeTranscriptTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    line.close();
  }

  @BeforeEach
  void cluster() {
    Node.Builder node = Node.newBuilder().setId("node-id");
    node.getDescriptionBuilder().setHostname("vm");
    node.getSpecBuilder().setDesiredRole(NodeRole.MANAGER).setAvailability(Availability.ACTIVE);
    line.control.nodes.add(node.build());
    Service.Builder service = Service.newBuilder().setId("service-id");
    service.getSpecBuilder().getAnnotationsBuilder().setName("sheet1");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(1);
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("busybox");
    line.control.services.add(service.build());
    for (String name : new String[] {"ingress", "sheetnet"}) {
      Network.Builder network = Network.newBuilder().setId(name + "-id");
      network.getSpecBuilder().getAnnotationsBuilder().setName(name);
      network.getDriverStateBuilder().setName("overlay");
      line.control.networks.add(network.build());
    }
    Cluster.Builder cluster = Cluster.newBuilder().setId("cluster-id");
    cluster.getSpecBuilder().getAnnotationsBuilder().setName("default");
    line.control.clusters.add(cluster.build());
    Secret.Builder secret = Secret.newBuilder().setId("secret-id");
    secret.getSpecBuilder().getAnnotationsBuilder().setName("sheet-sec");
    line.control.secrets.add(secret.build());
    line.control.tasks.add(Task.newBuilder().setId("some-task").build());
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "node update vm --label zsheet=1 | ''",
      "node drain vm | ''",
      "node pause vm | ''",
      "node demote vm | ''",
      "node rm -f vm | ''",
      "service create --name sheet2 --image busybox | created-id",
      "service update sheet1 --env C=3 | service-id",
      "service rm sheet1 | sheet1",
      "task rm some-task | some-task",
      "network create --name sheetnet2 --driver overlay | created-id",
      "network rm sheetnet | sheetnet",
      "cluster update default --autolock | cluster-id",
      "secret create sheet-sec2 | created-id",
      "secret rm SHEET-SEC | secret-id"})
  void successPrintsIdsOrNothing(String typed, String printed) {
    assertThat(line.shows(typed.split(" "))).isEqualTo(printed.isEmpty() ? "" : printed + "\n");
    assertThat(line.err).isEmpty();
    assertThat(line.control.changes).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
      "node rm -f vm | node node-id is a cluster manager and is a member of the raft cluster. It must be demoted to "
          + "worker before removal",
      "service create --name SHEET1 --image busybox "
          + "| name conflicts with an existing object: service SHEET1 already exists",
      "task rm some-task | task some-task not found",
      "network rm sheetnet | network sheetnet-id is in use by service service-id",
      "network create --name n2 --driver foo | plugin foo not supported",
      "cluster update default --certexpiry 30m | minimum certificate expiry time is: 1h0m0s",
      "secret rm sheet-sec | secret 'sheet-sec' is in use by the following service: sheet1"})
  void managersErrorIsOneLine(String typed, String reason) {
    line.control.refusal = Status.UNKNOWN.withDescription(reason);
    assertThat(line.run(typed.split(" "))).isEqualTo(255);
    assertThat(line.err).isEqualTo("Error: " + reason + "\n");
    assertThat(line.out).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "node demote vm | attempting to demote the last manager of the swarm | promote another node first",
      "service update sheet1 --name other | renaming services is not supported "
          + "| create one with the new name, then remove this one",
      "network create --name n1 | name conflicts with an existing object | choose another name, or remove the existing object"})
  void adviceFollowsTheManagersError(String typed, String reason, String wayOut) {
    line.control.refusal = Status.UNKNOWN.withDescription(reason);
    assertThat(line.run(typed.split(" "))).isEqualTo(255);
    assertThat(line.err).isEqualTo("Error: " + reason + ": " + wayOut + "\n");
  }

  @Test
  void networksAndClustersInLists() {
    assertThat(line.shows("network", "ls")).isEqualTo("""
        ID           Name      Driver
        --           ----      ------
        ingress-id   ingress   overlay
        sheetnet-id  sheetnet  overlay
        """);
    assertThat(line.shows("cluster", "ls")).isEqualTo("""
        ID          Name
        --          ----
        cluster-id  default
        """);
    assertThat(line.shows("version")).startsWith("swarmctl ").hasLineCount(1);
    assertThat(line.shows("version").split(" ")).hasSize(3);
  }
}
