package io.swarmd.faults.client;

import io.swarmd.api.v1.DescribeReplicaResponse;
import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.Copy;
import io.swarmd.faults.history.History;
import io.swarmd.faults.history.ObjectKind;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.Request;
import io.swarmd.faults.history.Selection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** Clients and watchers for every manager, and their history. Not thread-safe. */
public final class Workload implements AutoCloseable {

  /** One of this many clients of a manager is a watcher. */
  private static final int ONE_WATCHES_OF = 4;
  private static final Duration CATCHING_UP = Duration.ofSeconds(60);

  private final List<ManagerProcess> managers;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Gate gate = new Gate();
  private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
  /** For each manager, when the last acknowledged write was sent. */
  private final Map<String, Long> accepted = new ConcurrentHashMap<>();
  private final List<Watcher> watchers = new ArrayList<>();
  private final Map<String, String> names = Register.names();

  private Workload(List<ManagerProcess> managers) {
    this.managers = managers;
  }

  /**
   * Starts the same number of clients for each manager, and one watcher for every three of them. Watchers start with the first
   * version, because nodes exist before the clients start.
   *
   * @param clients total number, including watchers
   * @param random the source from which each client splits its own
   */
  public static Workload start(
      List<ManagerProcess> managers, int clients, RandomGenerator.SplittableGenerator random) {
    Workload workload = new Workload(managers);
    KnownObjects knownObjects = new KnownObjects();
    for (int client = 0; client < clients; client++) {
      ManagerProcess manager = managers.get(client % managers.size());
      if (client / managers.size() % ONE_WATCHES_OF == 0) {
        Watcher watcher = new Watcher("w" + client, managers, manager.number(), 0, random.split());
        workload.watchers.add(watcher);
        workload.threads.execute(watcher);
      } else {
        workload.threads.execute(new Client("c" + client, manager.name(),
            new Register(manager.channel(), workload.names), knownObjects, random.split(), workload.gate,
            workload::record));
      }
    }
    return workload;
  }

  private void record(Operation operation) {
    operations.add(operation);
    if (isAcceptedWrite(operation)) {
      accepted.merge(operation.manager(), operation.start(), Math::max);
    }
  }

  private static boolean isAcceptedWrite(Operation operation) {
    return operation.request().changesSomething() && !operation.answer().isRefusal();
  }

  /** The times of acknowledged writes, in order. */
  public LongStream acceptedAt() {
    return operations.stream().filter(Workload::isAcceptedWrite).mapToLong(Operation::end).sorted();
  }

  /** Waits until each of these managers has acknowledged a write that was sent after this call. */
  public void awaitWritesAccepted(List<ManagerProcess> through) {
    awaitWritesAccepted(through, () -> { });
  }

  /** @param meanwhile runs repeatedly during the wait */
  public void awaitWritesAccepted(List<ManagerProcess> through, Runnable meanwhile) {
    long now = System.nanoTime();
    for (ManagerProcess manager : through) {
      Polling.until("a write accepted through " + manager.name(), () -> {
        meanwhile.run();
        return accepted.getOrDefault(manager.name(), now) > now;
      });
    }
  }

  /** Pauses the clients until {@link #resume}. */
  public void pause() {
    gate.close();
  }

  public void resume() {
    gate.open();
  }

  /**
   * The history so far, with the managers' copies. The clients must be paused. Managers still write by themselves, so the
   * copies are taken again until they are equal and no watcher is ahead of them. If that never happens, the checker reports it.
   */
  public History history() {
    AtomicReference<History> history = new AtomicReference<>();
    Polling.within(CATCHING_UP, () -> {
      history.set(collectHistory());
      return !isWatcherAhead(history.get());
    });
    return history.get();
  }

  private static boolean isWatcherAhead(History history) {
    long copied = history.copies().stream().mapToLong(Copy::version).min().orElse(0);
    return history.watchings().stream().anyMatch(watching -> watching.reached() > copied);
  }

  private History collectHistory() {
    AtomicReference<List<Copy>> copies = new AtomicReference<>(List.of());
    Polling.within(CATCHING_UP, () -> areEqual() && take(copies)
        && copies.get().stream().map(Copy::mark).distinct().count() == 1);
    if (copies.get().size() < managers.size()) {
      Polling.until("an answer of every manager about its copy", () -> take(copies));
    }
    awaitWatchers(copies.get());
    return new History(List.copyOf(operations),
        watchers.stream().flatMap(watcher -> watcher.watchings().stream()).toList(), copies.get());
  }

  /** Compares only versions and digests, without the clients' objects. These are read once the copies are equal. */
  private boolean areEqual() {
    List<DescribeReplicaResponse> described =
        managers.stream().map(manager -> manager.describe(true)).flatMap(Optional::stream).toList();
    return described.size() == managers.size()
        && described.stream().map(DescribeReplicaResponse::getObjectsDigest).distinct().count() == 1;
  }

  /** Reads the copies of all managers. Returns whether all answered. */
  private boolean take(AtomicReference<List<Copy>> copies) {
    copies.set(managers.stream().map(this::copy).flatMap(Optional::stream).toList());
    return copies.get().size() == managers.size();
  }

  /** If some do not catch up, the checker reports that. */
  private void awaitWatchers(List<Copy> copies) {
    long acknowledged = operations.stream().filter(operation -> operation.request().changesSomething())
        .map(Operation::answer).filter(Answer.Shown.class::isInstance).map(Answer.Shown.class::cast)
        .mapToLong(shown -> shown.object().version()).max().orElse(0);
    long copied = copies.stream().flatMap(copy -> copy.objects().stream()).mapToLong(ObjectState::version).max().orElse(0);
    long furthest = Math.max(acknowledged, copied);
    Polling.within(CATCHING_UP, () -> {
      long reached = watchers.stream().mapToLong(Watcher::reached).max().orElse(0);
      return reached >= furthest && watchers.stream().allMatch(watcher -> watcher.reached() == reached);
    });
  }

  /** Returns empty if the manager does not answer in time, or changed between its answers. */
  private Optional<Copy> copy(ManagerProcess manager) {
    Optional<Long> version = manager.describe(false).map(DescribeReplicaResponse::getVersion);
    Register register = new Register(manager.channel(), names);
    List<Answer.Listed> lists = Arrays.stream(ObjectKind.values())
        .map(kind -> register.ask(new Request.ReadAll(Selection.all(kind))))
        .filter(Answer.Listed.class::isInstance).map(Answer.Listed.class::cast).toList();
    return manager.describe(true)
        .filter(described -> lists.size() == ObjectKind.values().length
            && version.filter(before -> before == described.getVersion()).isPresent())
        .map(described -> new Copy(manager.name(), described.getVersion(), described.getEntriesDigest(),
            described.getObjectsDigest(), lists.stream().flatMap(list -> list.objects().stream()).toList()));
  }

  /** How often watchers had to start again because no manager had their version. */
  public long watcherRestarts() {
    return watchers.stream().mapToLong(Watcher::restarts).sum();
  }

  @Override
  public void close() {
    gate.end();
    watchers.forEach(Watcher::end);
    threads.shutdown();
  }
}
