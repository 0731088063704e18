package io.swarmd.network.names.rule;

import static io.swarmd.network.names.NetworkStateFixtures.network;
import static io.swarmd.network.names.NetworkStateFixtures.overlay;
import static io.swarmd.network.names.NetworkStateFixtures.task;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.v1.NetworkChange;
import io.swarmd.api.v1.NetworkEndpoint.Standby;
import io.swarmd.model.address.IpAddress;
import io.swarmd.network.names.NetworkStateFixtures;
import io.swarmd.network.state.ClusterNetworks;
import io.swarmd.network.state.NetworkMembers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DirectoryTest {

  private static final QueryContext REQUESTER = QueryContext.in(List.of(overlay("front", false)));

  private static List<IpAddress> resolve(String name, Directory directory) {
    return directory.find(name, REQUESTER.networks(), REQUESTER.requester()).map(NameTarget::addresses).orElse(List.of());
  }

  @Test
  void appliesNetworkUpdates() {
    Directory before = Directory.of(NetworkStateFixtures.of(network("front"), task("front", "", List.of("one"), "10.0.1.11/24")));
    assertThat(resolve("one", before)).hasSize(1);

    Directory after = before.after(NetworkStateFixtures.of(network("front"), task("front", "", List.of("two"), "10.0.1.12/24")));
    assertThat(resolve("one", after)).isEmpty();
    assertThat(resolve("two", after)).hasSize(1);
    assertThat(resolve("one", before)).hasSize(1);
    assertThat(resolve("two", after.after(NetworkStateFixtures.of()))).isEmpty();
  }

  private static NetworkChange standby(Standby standby, String name, String address) {
    NetworkChange.Builder task = NetworkStateFixtures.endpoint("front", "web", "n1", false, List.of(name), address).toBuilder();
    task.getEndpointBuilder().setStandby(standby);
    return task.build();
  }

  @Test
  @Tag("automation-32")
  void nextResolvesOnlyToPreviewVersion() {
    NetworkChange web = NetworkStateFixtures.service("front", List.of("web", "www"));
    NetworkChange serving = task("front", "web", List.of("blue"), "10.0.1.11/24");
    NetworkChange kept = standby(Standby.KEPT, "red", "10.0.1.13/24");
    Directory waits = Directory.of(
        NetworkStateFixtures.of(network("front"), web, serving, kept, standby(Standby.NEXT, "green", "10.0.1.12/24")));

    assertThat(resolve("next.web", waits)).hasSize(1).isEqualTo(resolve("green", waits)).isEqualTo(resolve("next.www", waits));
    assertThat(resolve("tasks.web", waits)).hasSize(1).isEqualTo(resolve("blue", waits)).isEqualTo(resolve("web", waits));
    assertThat(resolve("next.web", waits.after(NetworkStateFixtures.of(network("front"), web, serving, kept)))).isEmpty();
  }

  @Test
  void findsOwnerOfAddress() {
    Directory directory = Directory.of(NetworkStateFixtures.of(network("front"), network("back"), network("other"),
        task("front", "", List.of("one"), "10.0.1.11/24"), task("back", "", List.of("one"), "10.0.2.11/24")));

    assertThat(directory.taskAt("front", IpAddress.parse("10.0.1.11").orElseThrow())).contains("one");
    assertThat(directory.taskAt("back", IpAddress.parse("10.0.1.11").orElseThrow())).isEmpty();
    assertThat(directory.contextOfUnknownTask("one", "front").networks())
        .extracting(QueryContext.VisibleNetwork::name).containsExactly("back", "front");
    assertThat(directory.contextOfUnknownTask("", "front").networks())
        .extracting(QueryContext.VisibleNetwork::name).containsExactly("front");
  }

  @Test
  void sharedAliasSkipsAServiceWhoseLastTaskIsSuspect() {
    ClusterNetworks state = NetworkStateFixtures.of(network("front"), NetworkStateFixtures.node("n1", true),
        NetworkStateFixtures.service("front", List.of("a", "etcd"), "10.0.1.2"), task("front", "a", List.of("a1")),
        NetworkStateFixtures.service("front", List.of("b", "etcd"), "10.0.1.3"), task("front", "b", List.of("b1")));
    NetworkMembers all = state.members("front");
    NetworkMembers suspected = new NetworkMembers(all.network(), all.endpoints(), all.services(), Set.of("a1"));
    Directory directory = Directory.of(
        new ClusterNetworks(1, state.nodes(), Map.of("front", suspected), Map.of(), Map.of(), List.of(), state.proxy()));

    assertThat(resolve("etcd", directory)).map(IpAddress::toString).containsExactly("10.0.1.3");
    assertThat(resolve("a", directory)).map(IpAddress::toString).containsExactly("10.0.1.2");
  }

  private static List<IpAddress> resolveIn(String stack, String name, Directory directory) {
    return directory.find(name, REQUESTER.networks(), Optional.of(new QueryContext.Requester("t", "other", stack, Map.of())))
        .orElseThrow().addresses();
  }

  @Test
  void taskThatIsNotReadyIsListedOnlyForItsOwnService() {
    NetworkChange.Builder held = task("front", "db", List.of("new"), "10.0.1.12/24").toBuilder();
    held.getEndpointBuilder().setServing(false).setHeld(true);
    Directory directory = Directory.of(NetworkStateFixtures.of(network("front"),
        NetworkStateFixtures.service("front", List.of("db")), held.build(), task("front", "db", List.of("old"), "10.0.1.11/24")));
    Optional<QueryContext.Requester> member = Optional.of(new QueryContext.Requester("new", "db", "shop", Map.of()));

    assertThat(directory.find("tasks.db", REQUESTER.networks(), member).orElseThrow().addresses()).map(IpAddress::toString)
        .containsExactly("10.0.1.11", "10.0.1.12");
    assertThat(resolveIn("shop", "tasks.db", directory)).map(IpAddress::toString).containsExactly("10.0.1.11");
  }

  @Test
  void startingTaskResolvesWithinItsStackWhileNoneIsHealthy() {
    NetworkChange db = NetworkStateFixtures.service("front", List.of("db"));
    NetworkChange.Builder starting = task("front", "db", List.of("new"), "10.0.1.12/24").toBuilder();
    starting.getEndpointBuilder().setServing(false).setStartingInStack("shop");
    Directory first = Directory.of(NetworkStateFixtures.of(network("front"), db, starting.build()));
    Directory update = Directory.of(
        NetworkStateFixtures.of(network("front"), db, starting.build(), task("front", "db", List.of("old"), "10.0.1.11/24")));

    for (String name : List.of("db", "tasks.db")) {
      assertThat(resolveIn("shop", name, first)).map(IpAddress::toString).containsExactly("10.0.1.12");
      assertThat(resolveIn("blog", name, first)).isEmpty();
      assertThat(resolveIn("", name, first)).isEmpty();
      assertThat(resolveIn("shop", name, update)).map(IpAddress::toString).containsExactly("10.0.1.11");
    }
  }
}
