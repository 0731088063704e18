package io.swarmd.swarmd.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Extension;
import io.swarmd.api.Network;
import io.swarmd.api.Resource;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ServiceVersion;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.history.LastGoodVersion;
import io.swarmd.model.history.ServiceHistory;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.release.Release;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.release.SwarmRelease;
import io.swarmd.store.simulated.StoreFixture;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreMigratorTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final StoreFixture store = StoreFixture.leading(environment);
  private final OldSwarm old = new OldSwarm(environment.now());

  private record Sample(String name, Release release, Function<StoreView, List<Unit>> scan) implements StoreMigration {

    /** Creates a config with the migration's name. */
    static Sample creating(String name, Release release, int bytes) {
      Config.Builder config = Config.newBuilder().setId(name);
      config.getSpecBuilder().setData(ByteString.copyFrom(new byte[bytes])).getAnnotationsBuilder().setName(name);
      return new Sample(name, release, view -> view.get(Table.CONFIG, name).isPresent() ? List.of()
          : List.of(Unit.of(name, new Unit.Create<>(Table.CONFIG, config.build()))));
    }

    @Override
    public List<Unit> units(StoreView view) {
      return scan.apply(view);
    }
  }

  @BeforeEach
  void storeOldObjects() {
    commit(old.objects());
  }

  /** One by one, as the store sets the times by which tasks are ordered. */
  private void commit(List<Message> objects) {
    for (Message object : objects) {
      store.commit(object);
      environment.runFor(Duration.ofSeconds(1));
    }
  }

  private StoreMigrator migrator(Store through, List<StoreMigration> migrations) {
    return new StoreMigrator(through, environment.newLoop("migrations"), migrations);
  }

  private void migrate(List<StoreMigration> migrations) {
    CompletableFuture<Void> end = migrator(store.store(), migrations).migrate();
    environment.runFor(Duration.ofSeconds(1));
    assertThat(end).isCompleted();
  }

  private Optional<Long> lastGood(String service) {
    return LastGoodVersion.of(ServiceHistory.of(store.get(Table.SERVICE, service), store.view().get(Table.RESOURCE, service)))
        .map(ServiceVersion::getNumber);
  }

  private void assertMigrated() {
    Cluster cluster = store.get(Table.CLUSTER, OldSwarm.CLUSTER);
    assertThat(cluster.getRootCa().getCaCert()).isEqualTo(old.certificate);
    assertThat(cluster.getRootCa().getCaKey()).isEqualTo(old.key);
    assertThat(cluster.getRootCa().getJoinTokens()).isNotEqualTo(old.sound.getRootCa().getJoinTokens());
    assertThat(store.get(Table.NODE, OldSwarm.NODE).getDescription().getTlsInfo().getTrustRoot()).isEqualTo(old.certificate);
    assertThat(store.get(Table.TASK, OldSwarm.LAST_TASK).getRestarts().getCount()).isEqualTo(2);
    assertThat(store.get(Table.NETWORK, OldSwarm.NETWORK).getDriverState().getOptionsMap())
        .containsEntry(NetworkTraits.ENCRYPTION, NetworkTraits.ESP);
    assertThat(lastGood(OldSwarm.SERVICE)).contains(1L);
    assertDueMigrationsFinished();
  }

  private void assertDueMigrationsFinished() {
    assertThat(StoreMigration.all()).filteredOn(migration -> !SwarmRelease.of(store.view()).isBefore(migration.release()))
        .isNotEmpty().allMatch(migration -> MigrationRecord.isFinished(store.view(), migration));
  }

  @Test
  void namesAreUniqueAndReleasesDoNotDecrease() {
    assertThat(StoreMigration.all()).map(StoreMigration::name).doesNotHaveDuplicates();
    assertThat(StoreMigration.all()).map(StoreMigration::release).isSorted().noneMatch(Release.CURRENT::isBefore);
  }

  @Test
  void oldObjectsGetTodaysShapeAndNoSpecOrStateChanges() {
    StoreView before = store.view();
    assertThat(lastGood(OldSwarm.SERVICE)).isEmpty();

    migrate(StoreMigration.all());

    assertMigrated();
    assertThat(store.view().all(Table.SERVICE)).containsExactlyElementsOf(before.all(Table.SERVICE));
    assertThat(store.view().all(Table.TASK)).map(task -> task.toBuilder().clearMeta().clearRestarts().build())
        .containsExactlyElementsOf(before.all(Table.TASK).stream().map(task -> task.toBuilder().clearMeta().build()).toList());
  }

  @Test
  void aFinishedMigrationDoesNotRunAgain() {
    migrate(StoreMigration.all());
    Task withoutCount = store.get(Table.TASK, OldSwarm.LAST_TASK).toBuilder().clearRestarts().build();
    store.commit(withoutCount);
    long version = store.view().version();

    migrate(StoreMigration.all());

    assertThat(store.view().version()).isEqualTo(version);
  }

  @Test
  void wireGuardNetworksAndUnreadableHistoriesStay() {
    Network.Builder network = store.get(Table.NETWORK, OldSwarm.NETWORK).toBuilder();
    network.getDriverStateBuilder().putOptions(NetworkTraits.ENCRYPTION, NetworkTraits.WIREGUARD);
    Resource unreadable = store.get(Table.RESOURCE, OldSwarm.SERVICE).toBuilder().setPayload(Any.pack(network.build())).build();
    store.commit(network.build(), unreadable);
    StoreView before = store.view();

    migrate(StoreMigration.all());

    assertThat(store.view().all(Table.NETWORK)).containsExactlyElementsOf(before.all(Table.NETWORK));
    assertThat(store.view().all(Table.RESOURCE)).containsExactlyElementsOf(before.all(Table.RESOURCE));
    assertDueMigrationsFinished();
  }

  /** There are five objects, and four updates of the record. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8})
  void theNextLeaderContinuesAfterAnyWrite(int writes) {
    AtomicInteger left = new AtomicInteger(writes);
    Store crashing = (Store) Proxy.newProxyInstance(Store.class.getClassLoader(), new Class<?>[] {Store.class},
        (_, method, arguments) -> {
          if (method.getName().equals("propose")) {
            // The other units get no outcome, as after a crash.
            arguments[1] = ((List<?>) arguments[1]).stream().takeWhile(_ -> left.getAndDecrement() > 0).toList();
          }
          return method.invoke(store.store(), arguments);
        });
    CompletableFuture<Void> interrupted = migrator(crashing, StoreMigration.all()).migrate();
    environment.runFor(Duration.ofSeconds(1));
    assertThat(interrupted).isNotDone();

    migrate(StoreMigration.all());

    assertMigrated();
  }

  @Test
  void aConcurrentWriteIsKept() {
    StoreView stale = store.view();
    Network.Builder network = store.get(Table.NETWORK, OldSwarm.NETWORK).toBuilder();
    network.getSpecBuilder().getAnnotationsBuilder().putLabels("written", "meanwhile");
    store.commit(network.build());
    AtomicInteger scans = new AtomicInteger();

    migrate(List.of(new Sample("late", Release.PREVIOUS,
        view -> new NetworkEncryption().units(scans.getAndIncrement() == 0 ? stale : view))));

    Network migrated = store.get(Table.NETWORK, OldSwarm.NETWORK);
    assertThat(migrated.getSpec()).isEqualTo(network.getSpec());
    assertThat(migrated.getDriverState().getOptionsMap()).containsKey(NetworkTraits.ENCRYPTION);
  }

  @Test
  void moreDataThanFitsIntoAnEntryIsMigrated() {
    String padding = "x".repeat(ServiceHistory.MAX_BYTES - 1000);
    int services = 2 * ReplicatedLog.MAX_ENTRY_BYTES / padding.length();
    for (int number = 0; number < services; number++) {
      store.commit(old.service("s" + number, padding + number).toArray(Message[]::new));
    }

    migrate(StoreMigration.all());

    assertThat(store.view().all(Table.SERVICE)).hasSize(services + 1)
        .allSatisfy(service -> assertThat(lastGood(service.getId())).contains(1L));
  }

  @Test
  void aMigrationOfThisReleaseWaitsForTheSwarmsRelease() throws Exception {
    List<StoreMigration> migrations =
        List.of(Sample.creating("previous", Release.PREVIOUS, 1), Sample.creating("current", Release.CURRENT, 1));
    migrate(migrations);
    try (AutoCloseable _ = migrator(store.store(), migrations).followRelease()) {
      environment.runFor(Duration.ofSeconds(1));
      assertThat(store.view().all(Table.CONFIG)).map(Config::getId).containsExactly("previous");

      store.commit(SwarmRelease.current());
      environment.runFor(Duration.ofSeconds(1));

      assertThat(store.view().all(Table.CONFIG)).map(Config::getId).containsExactlyInAnyOrder("previous", "current");
      assertThat(migrations).allMatch(migration -> MigrationRecord.isFinished(store.view(), migration));
    }
  }

  @Test
  void aMigrationThatCannotFinishBlocksLaterOnesButNotTheLeader() {
    Sample later = Sample.creating("later", Release.PREVIOUS, 1);
    migrate(List.of(Sample.creating("too-large", Release.PREVIOUS, ReplicatedLog.MAX_ENTRY_BYTES), later));
    migrate(List.of(new Sample("broken", Release.PREVIOUS, _ -> {
      throw new IllegalStateException("a bug");
    }), later));

    assertThat(store.view().all(Table.CONFIG)).isEmpty();
    assertThat(store.view().get(Table.EXTENSION, MigrationRecord.ID)).isEmpty();
  }

  @Test
  void migrationsOfTheNextReleaseStayRecordedExceptInARestore() {
    Sample ofNextRelease = Sample.creating("unknown", Release.PREVIOUS, 1);
    migrate(List.of(ofNextRelease));
    migrate(StoreMigration.all().subList(0, 1));
    Extension record = store.get(Table.EXTENSION, MigrationRecord.ID);

    assertThat(record.getAnnotations().getLabelsMap()).containsOnlyKeys("unknown", "keys-in-certificates");
    assertThat(MigrationRecord.restored(record).getAnnotations().getLabelsMap()).containsOnlyKeys("keys-in-certificates");
  }
}
