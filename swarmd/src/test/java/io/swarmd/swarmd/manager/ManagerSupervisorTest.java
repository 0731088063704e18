package io.swarmd.swarmd.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.controlapi.status.ManagerStatuses;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.node.ManagerCondition;
import io.swarmd.model.status.NextStep;
import io.swarmd.raftstore.consistency.SupersededException;
import io.swarmd.raftstore.sealing.KeyRing;
import io.swarmd.raftstore.sealing.StoredKeyRing;
import io.swarmd.raftstore.state.DamagedState;
import io.swarmd.store.group.MemberRemovedException;
import io.swarmd.store.state.StoreState;
import io.swarmd.swarmd.metrics.SwarmCollector.ManagerState;
import io.swarmd.swarmd.repair.Repairs;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ManagerSupervisorTest {

  private final SimulatedEnvironment environment = new SimulatedEnvironment(1);
  private final CertificateAuthority authority = CertificateAuthority.create(environment.now());
  private final NodeIdentity identity = new NodeIdentity(credentials(Role.WORKER));
  private final List<Fake> launched = new ArrayList<>();
  private final List<String> seen = new ArrayList<>();
  private Optional<String> refusal = Optional.empty();
  @TempDir
  private Path directory;
  @TempDir
  private Path certificates;
  private StoredKeyRing keyRing;
  private ManagerSupervisor supervisor;
  private boolean running;
  private boolean hasRoom;

  private boolean hasMajority;
  private boolean isSole;
  private Optional<IOException> interrupted = Optional.empty();
  private final Repairs repairs = new Repairs() {
    private Optional<Saved> saved = Optional.empty();

    @Override
    public void save(String result) {
      saved = Optional.of(new Saved(result, Duration.ofMinutes(50)));
    }

    @Override
    public Optional<IOException> interrupted() {
      return interrupted;
    }

    @Override
    public Optional<Saved> load() {
      return saved;
    }

    @Override
    public Optional<String> rebuild(IOException fault) throws IOException {
      if (isSole && !hasRoom) {
        throw new IOException("No space left on device");
      }
      return isSole ? Optional.of("rebuilt") : Optional.empty();
    }

    @Override
    public Optional<String> rejoin(IOException fault) {
      return Optional.of("replaced").filter(_ -> hasMajority);
    }
  };

  /** A manager that does nothing. */
  private final class Fake implements RunningManager {

    private final CompletableFuture<Void> joined = new CompletableFuture<>();
    private final Consumer<Throwable> failed;
    private boolean inTouch = true;
    private Runnable whileItStops = () -> { };

    Fake(Consumer<Throwable> failed) {
      this.failed = failed;
    }

    @Override
    public CompletableFuture<?> joined() {
      return joined;
    }

    @Override
    public boolean hasRecentLeader() {
      return inTouch;
    }

    @Override
    public ManagerState state() {
      return ManagerState.once(StoreState.EMPTY, false);
    }

    @Override
    public Path controlSocket() {
      return directory.resolve("control.sock");
    }

    @Override
    public void close() {
      seen.add("stop");
      whileItStops.run();
    }
  }

  @BeforeEach
  void make() {
    CertificateFiles files = new CertificateFiles(certificates);
    files.writeNode(identity.current());
    keyRing = new StoredKeyRing(files);
    supervisor = new ManagerSupervisor(environment, identity, new ManagerData(directory, keyRing), this::launch,
        new ManagerSupervisor.Callbacks(() -> seen.add("removed"), seen::add), () -> hasRoom, repairs);
  }

  @AfterEach
  void letGoOfTheManager() {
    renewed(Role.WORKER);
  }

  private RunningManager launch(Consumer<Throwable> failed) {
    refusal.ifPresent(text -> {
      seen.add("refused");
      throw new IdentityException(text);
    });
    seen.add("start");
    launched.add(new Fake(failed));
    return launched.getLast();
  }

  private NodeCredentials credentials(Role role) {
    return NodeCredentials.issue(authority, new NodeSubject("node", role, "cluster"), Duration.ofHours(2),
        environment.now());
  }

  private void renewed(Role role) {
    identity.replace(credentials(role));
    environment.runDue();
  }

  private CompletableFuture<Void> begun(boolean vital) {
    CompletableFuture<Void> begun = supervisor.begin(vital);
    environment.runDue();
    return begun;
  }

  private void giveMembersData() throws IOException {
    Files.createDirectories(directory.resolve("raft"));
    Files.writeString(directory.resolve("raft").resolve("member"), "");
    keyRing.save(KeyRing.create());
  }

  @Test
  void theManagerRunsWhileTheCertificateIsAManagers() throws IOException {
    assertThat(begun(true)).isCompleted();
    assertThat(seen).isEmpty();
    renewed(Role.MANAGER);
    assertThat(seen).containsExactly("start");
    giveMembersData();
    renewed(Role.MANAGER);
    assertThat(seen).containsExactly("start");
    renewed(Role.WORKER);
    assertThat(seen).containsExactly("start", "stop");
    assertThat(directory).isEmptyDirectory();
    assertThat(keyRing.load()).isEmpty();
    renewed(Role.MANAGER);
    assertThat(seen).containsExactly("start", "stop", "start");
  }

  @Test
  void itIsOfferedOnlyOnceItIsAMemberAndWhileItHasALeader() {
    begun(true);
    renewed(Role.MANAGER);
    assertThat(supervisor.channel()).isEmpty();
    launched.getFirst().joined.complete(null);
    assertThat(supervisor.channel()).isPresent();
    assertThat(supervisor.controlSocket()).contains(directory.resolve("control.sock"));
    launched.getFirst().inTouch = false;
    assertThat(supervisor.channel()).isEmpty();
  }

  @Test
  void aRemovedManagerWaitsForANewCertificate() throws IOException {
    renewed(Role.MANAGER);
    begun(true);
    giveMembersData();
    launched.getFirst().failed.accept(new MemberRemovedException());
    environment.runDue();
    assertThat(seen).containsExactly("start", "stop", "removed");
    assertThat(directory).isEmptyDirectory();
    assertThat(keyRing.load()).isEmpty();

    identity.replace(identity.current().withRoots(authority.roots(), environment.now()));
    environment.runFor(Duration.ofMinutes(1));
    assertThat(launched).hasSize(1);

    renewed(Role.MANAGER);
    assertThat(launched).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"0, No space left on device", "60, Input/output error"})
  void failedStoreStopsOnlyTheManagerUntilTheDiskHasRoom(int uptimeSeconds, String error) throws IOException {
    renewed(Role.MANAGER);
    begun(true);
    giveMembersData();
    environment.runFor(Duration.ofSeconds(uptimeSeconds));
    launched.getFirst().failed.accept(new IOException(error));
    environment.runFor(Duration.ofMinutes(10));
    assertThat(seen).containsExactly("start", "stop");
    assertThat(supervisor.storeFailure().orElseThrow()).endsWith(error);
    assertThat(directory).isNotEmptyDirectory();

    hasRoom = true;
    environment.runFor(Duration.ofSeconds(6));
    launched.getLast().joined.complete(null);
    environment.runDue();
    assertThat(seen).containsExactly("start", "stop", "start");
    assertThat(supervisor.storeFailure()).isEmpty();
  }

  /** An embedded node cannot exit instead. */
  @Test
  void aStoreWithoutHeapIsReportedAndRestarted() {
    hasRoom = true;
    renewed(Role.MANAGER);
    begun(true);
    launched.getFirst().failed.accept(new OutOfMemoryError("Java heap space"));
    environment.runDue();
    assertThat(supervisor.condition()).contains(new ManagerCondition(ManagerCondition.Kind.FAILED,
        "the manager is stopped until its store works again: out of memory: Java heap space"));
    assertThat(nextStep()).contains(NextStep.READ_MANAGER_LOG.text(""));

    environment.runFor(Duration.ofSeconds(6));
    assertThat(seen).containsExactly("start", "stop", "start");
  }

  @Test
  void aRepairThatCannotFinishReportsTheLatestReasonAndContinuesSoon() {
    hasMajority = true;
    hasRoom = true;
    renewed(Role.MANAGER);
    begun(true);
    refusal = Optional.of("cannot write swarm-node.key");
    damageStore();
    environment.runFor(Duration.ofMinutes(10));
    assertThat(supervisor.storeFailure().orElseThrow()).endsWith("cannot write swarm-node.key");

    refusal = Optional.empty();
    environment.runFor(Duration.ofSeconds(5));
    assertThat(launched).hasSize(2);
    launched.getLast().joined.complete(null);
    environment.runDue();
    assertThat(condition()).contains(ManagerCondition.Kind.REPAIRED);
  }

  @Test
  void aRebuildThatMeetsAFullDiskIsRepeatedOnceThereIsRoom() {
    isSole = true;
    renewed(Role.MANAGER);
    begun(true);
    damageStore();
    assertThat(supervisor.storeFailure()).contains("the manager is stopped, as its repair failed: No space left on device");

    hasRoom = true;
    environment.runFor(Duration.ofSeconds(5));
    assertThat(condition()).contains(ManagerCondition.Kind.REPAIRING);
    assertThat(launched).hasSize(2);
  }

  private void damageStore() {
    launched.getLast().failed.accept(new DamagedState(Path.of("durable"), "it is missing"));
    environment.runFor(Duration.ofSeconds(10));
  }

  private Optional<String> nextStep() {
    Node.Builder node = Node.newBuilder().setRole(NodeRole.MANAGER);
    node.getDescriptionBuilder().getEngineBuilder().putAllLabels(supervisor.condition().orElseThrow().labels());
    return ManagerStatuses.nextStep(node.build());
  }

  private Optional<ManagerCondition.Kind> condition() {
    return supervisor.condition().map(ManagerCondition::kind);
  }

  @Test
  void aDamagedStoreWaitsForAMajorityAndItsRepairIsReportedForAnHour() {
    renewed(Role.MANAGER);
    begun(true);
    damageStore();
    assertThat(seen).containsExactly("start", "stop");
    assertThat(condition()).contains(ManagerCondition.Kind.DAMAGED);
    assertThat(nextStep()).contains(NextStep.RECOVER_STORE.text());

    hasMajority = true;
    environment.runFor(Duration.ofSeconds(2));
    assertThat(condition()).contains(ManagerCondition.Kind.REPAIRING);
    assertThat(nextStep()).contains(NextStep.AWAIT_REPAIR.text());
    launched.getLast().joined.complete(null);
    environment.runFor(Duration.ofMinutes(59));
    assertThat(supervisor.condition()).contains(new ManagerCondition(ManagerCondition.Kind.REPAIRED,
        "the manager's store was replaced: durable is damaged: it is missing"));
    assertThat(supervisor.storeFailure()).isEmpty();

    environment.runFor(Duration.ofMinutes(2));
    assertThat(condition()).isEmpty();
  }

  @Test
  void aRepairThatHasRemovedItsMemberContinuesAndErasesNothing() throws IOException {
    hasMajority = true;
    interrupted = Optional.of(new IOException("rolled back"));
    renewed(Role.MANAGER);
    begun(true);
    giveMembersData();
    launched.getLast().failed.accept(new MemberRemovedException());
    environment.runFor(Duration.ofSeconds(2));
    assertThat(seen).containsExactly("start", "stop", "start");
    assertThat(condition()).contains(ManagerCondition.Kind.REPAIRING);
    assertThat(directory.resolve("raft")).isNotEmptyDirectory();
  }

  @Test
  void aRepairIsStillReportedAfterARestart() throws IOException {
    repairs.save("replaced");
    make();
    renewed(Role.MANAGER);
    begun(true);
    launched.getLast().joined.complete(null);
    environment.runFor(Duration.ofMinutes(9));
    assertThat(condition()).contains(ManagerCondition.Kind.REPAIRED);
    environment.runFor(Duration.ofMinutes(2));
    assertThat(condition()).isEmpty();
  }

  @Test
  void aStoreThatKeepsFailingIsRepairedThreeTimesAnHour() {
    hasMajority = true;
    renewed(Role.MANAGER);
    begun(true);
    IntStream.range(0, 4).forEach(_ -> damageStore());
    assertThat(launched).hasSize(4);
    assertThat(condition()).contains(ManagerCondition.Kind.DISK_FAILURE);
  }

  @Test
  void aSupersededManagerStaysStoppedAndKeepsItsData() throws IOException {
    hasMajority = true;
    renewed(Role.MANAGER);
    begun(true);
    giveMembersData();
    launched.getLast().failed.accept(new SupersededException(1, "superseded"));
    environment.runFor(Duration.ofHours(2));
    assertThat(seen).containsExactly("start", "stop");
    assertThat(condition()).contains(ManagerCondition.Kind.SUPERSEDED);
    assertThat(directory.resolve("raft")).isNotEmptyDirectory();
  }

  @Test
  void logThatIsDamagedAtTheStartEndsTheNode() {
    renewed(Role.MANAGER);
    begun(true);
    launched.getFirst().failed.accept(new IOException("damaged"));
    environment.runDue();
    assertThat(seen).containsExactly("start", "the replicated log failed: damaged");
  }

  @Test
  void aVitalManagerThatDoesNotStartOrJoinEndsTheNode() {
    renewed(Role.MANAGER);
    refusal = Optional.of("port taken");
    assertThat(begun(true)).isCompletedExceptionally();

    refusal = Optional.empty();
    begun(true);
    launched.getFirst().joined.completeExceptionally(new IOException("not reachable"));
    environment.runDue();
    assertThat(seen).containsExactly("refused", "start", "can't initialize raft node: not reachable");
  }

  @Test
  void aPromotionIsTriedAgainWithGrowingPauses() {
    begun(true);
    refusal = Optional.of("port taken");
    renewed(Role.MANAGER);
    assertThat(seen).containsExactly("refused");
    environment.runFor(Duration.ofSeconds(100));
    assertThat(seen).hasSize(10).containsOnly("refused");

    refusal = Optional.empty();
    environment.runFor(Duration.ofSeconds(30));
    assertThat(launched).hasSize(1);
    launched.getFirst().joined.completeExceptionally(new IOException("not reachable"));
    environment.runDue();
    assertThat(seen).endsWith("start", "stop");
    environment.runFor(Duration.ofSeconds(30));
    assertThat(launched).hasSize(2);
  }

  @Test
  void aDemotionEndsTheTries() {
    begun(true);
    refusal = Optional.of("port taken");
    renewed(Role.MANAGER);
    renewed(Role.WORKER);
    environment.runFor(Duration.ofMinutes(5));
    assertThat(seen).containsExactly("refused");
  }

  @Test
  void whatIsHeardOfAnEarlierManagerIsPast() {
    begun(true);
    renewed(Role.MANAGER);
    renewed(Role.WORKER);
    renewed(Role.MANAGER);
    launched.getFirst().failed.accept(new IOException("closed"));
    launched.getFirst().joined.completeExceptionally(new IOException("closed"));
    environment.runDue();
    assertThat(seen).containsExactly("start", "stop", "start");
  }

  /** Happens when the key was locked just before: the certificate is renewed while the node may already be ending. */
  @Test
  void aCertificateThatIsRenewedWhileTheNodeEndsStartsNoOtherManager() {
    supervisor = new ManagerSupervisor(new AtOnce(), identity, new ManagerData(directory, keyRing), this::launch,
        new ManagerSupervisor.Callbacks(() -> seen.add("removed"), seen::add), () -> hasRoom, repairs);
    renewed(Role.MANAGER);
    supervisor.begin(true);
    launched.getFirst().whileItStops = () -> identity.replace(credentials(Role.MANAGER));
    supervisor.close();
    assertThat(seen).containsExactly("start", "stop");
  }

  /** An environment whose loops run each task at once, or after the running one. */
  private final class AtOnce implements Environment {

    @Override
    public Instant now() {
      return environment.now();
    }

    @Override
    public long monotonicNanos() {
      return environment.monotonicNanos();
    }

    @Override
    public RandomGenerator random() {
      return environment.random();
    }

    @Override
    public EventLoop newLoop(String name) {
      EventLoop simulated = environment.newLoop(name);
      return (EventLoop) Proxy.newProxyInstance(EventLoop.class.getClassLoader(), new Class<?>[] {EventLoop.class},
          (proxy, method, arguments) -> {
            Object result = method.invoke(simulated, arguments);
            if (method.getName().equals("execute") && !running) {
              running = true;
              environment.runDue();
              running = false;
            }
            return result;
          });
    }
  }
}
