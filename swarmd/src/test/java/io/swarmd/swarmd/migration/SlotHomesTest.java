package io.swarmd.swarmd.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.swarmd.api.Mount;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.data.Home;
import io.swarmd.model.data.HomeData;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.record.InternalResources;
import io.swarmd.store.Table;
import io.swarmd.store.data.Homes;
import io.swarmd.store.release.SwarmRelease;
import io.swarmd.store.simulated.StoreFixture;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlotHomesTest {

  private static final String KIND = "swarmd.sticky-slot";

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);

  private void storeService(boolean isSticky, int replicas) {
    Service.Builder service = Service.newBuilder().setId("db-id");
    service.getSpecBuilder().getReplicatedBuilder().setReplicas(replicas);
    service.getSpecBuilder().getAnnotationsBuilder().setName("db").putLabels(Sticky.LABEL, Boolean.toString(isSticky));
    service.getSpecBuilder().getTaskBuilder().getContainerBuilder().setImage("db")
        .addMounts(Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("data").setTarget("/data"));
    store.commit(service.build());
    store.commit(InternalResources.extension(KIND, "slots"));
  }

  private void storeSlot(int slot, String node, Map<String, String> claims) {
    Resource.Builder resource = Resource.newBuilder().setId(KIND + ".db-id." + slot).setKind(KIND);
    resource.getAnnotationsBuilder().setName(resource.getId()).putAllLabels(claims)
        .putAllLabels(Map.of("service", "db-id", "slot", Integer.toString(slot), "node", node + "-id", "node-name", node));
    store.commit(resource.build());
  }

  private List<Home> migrate() {
    store.commit(SwarmRelease.current());
    List<Home> homes = lead();
    assertThat(store.view().all(Table.RESOURCE)).map(Resource::getKind).doesNotContain(KIND);
    assertThat(store.view().get(Table.EXTENSION, KIND)).isEmpty();
    return homes;
  }

  private List<Home> lead() {
    CompletableFuture<Void> end = new StoreMigrator(store.store(), environment.newLoop("migrations"),
        List.of(new SlotHomes())).migrate();
    environment.runFor(Duration.ofSeconds(1));
    assertThat(end).isCompleted();
    return List.copyOf(Homes.all(store.view()));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void eachSlotKeepsItsNodeAndTheIdentityOfItsData(int replicas) {
    storeService(true, replicas);
    storeSlot(1, "a", Map.of("data-state.data", "CONFIRMED", "data-identity.data", "first", "data-generation.data", "3"));
    storeSlot(2, "b", Map.of());

    List<Home> homes = migrate();

    assertThat(homes).extracting(Home::name, Home::nodeId, Home::nodeName, Home::data).containsExactly(
        tuple("db.1@data", "a-id", "a", HomeData.confirmed("first", 3)), tuple("db.2@data", "b-id", "b", HomeData.NEW));
  }

  @Test
  void slotOfARestoredSwarmIsStillToBeVerified() {
    storeService(true, 2);
    storeSlot(1, "a", Map.of("data-state", "UNVERIFIED"));

    assertThat(migrate()).singleElement().extracting(home -> home.data().state()).isEqualTo(VolumeClaim.State.UNVERIFIED);
  }

  @Test
  void slotOfAServiceThatIsNoLongerStickyGetsNoHome() {
    storeService(false, 2);
    storeSlot(1, "a", Map.of());

    assertThat(migrate()).isEmpty();
  }

  @Test
  void leaderOfThePreviousReleaseStillFindsItsRecordsAndItsChangesCount() {
    storeService(true, 2);
    storeSlot(1, "a", Map.of());
    assertThat(lead()).extracting(Home::nodeName).containsExactly("a");

    Resource.Builder moved = store.get(Table.RESOURCE, KIND + ".db-id.1").toBuilder();
    moved.getAnnotationsBuilder().putAllLabels(Map.of("node", "b-id", "node-name", "b"));
    store.commit(moved.build());

    assertThat(lead()).extracting(Home::nodeName).containsExactly("b");
    assertThat(migrate()).extracting(Home::nodeName).containsExactly("b");
  }
}
