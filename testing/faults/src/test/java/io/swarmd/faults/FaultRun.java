package io.swarmd.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.faults.check.HistoryChecker;
import io.swarmd.faults.client.Workload;
import io.swarmd.faults.cluster.ManagerProcess;
import io.swarmd.faults.cluster.Managers;
import io.swarmd.faults.cluster.Polling;
import io.swarmd.faults.fault.Fault;
import io.swarmd.faults.fault.Outages;
import io.swarmd.faults.history.History;
import io.swarmd.faults.history.HistoryFile;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;

/** A cluster with clients, into which faults are injected. Not thread-safe. */
final class FaultRun implements AutoCloseable {

  /** The maximum number of violations in a message. */
  static final int MAX_REPORTED = 20;

  private static final int CLIENTS_OF_A_MANAGER = 4;
  private static final Duration DUMPED_WITHIN = Duration.ofSeconds(2);

  private final RandomGenerator.SplittableGenerator random;
  private final Managers managers;
  private final Workload workload;
  private final Outages outages = new Outages();
  private final Optional<HistoryFile> historyFile;

  private FaultRun(String name, RandomGenerator.SplittableGenerator random, Managers managers, int clients) {
    this.historyFile = Optional.ofNullable(System.getProperty("faults.histories"))
        .map(directory -> new HistoryFile(Path.of(directory, name + "-" + System.currentTimeMillis() + ".tsv")));
    this.random = random;
    this.managers = managers;
    this.workload = Workload.start(managers.all(), clients, random.split());
  }

  /** Starts a cluster with a few clients for each manager. */
  static FaultRun start(String name, int managers, long seed, boolean ownClocks) throws IOException {
    return start(name, managers, managers * CLIENTS_OF_A_MANAGER, seed, ownClocks);
  }

  /**
   * Starts a cluster and its clients.
   *
   * @param name of the directory for state and logs, which is kept at the end
   * @param ownClocks whether the managers' clocks can be changed
   */
  static FaultRun start(String name, int managers, int clients, long seed, boolean ownClocks) throws IOException {
    return new FaultRun(name, random(seed), Managers.start(directory(name), managers, ownClocks), clients);
  }

  /** Starts a cluster of another version of swarmd, with a few clients for each manager. */
  static FaultRun start(String name, int managers, long seed, BuiltProgram program) throws IOException {
    return new FaultRun(name, random(seed), Managers.start(directory(name), managers, false, program),
        managers * CLIENTS_OF_A_MANAGER);
  }

  private static RandomGenerator.SplittableGenerator random(long seed) {
    return (RandomGenerator.SplittableGenerator) RandomGeneratorFactory.of("L64X128MixRandom").create(seed);
  }

  private static Path directory(String name) {
    return Path.of("target", "faults", name).toAbsolutePath();
  }

  Managers managers() {
    return managers;
  }

  RandomGenerator random() {
    return random;
  }

  /**
   * Injects the fault, and waits until all managers accept writes again. If that fails, the managers' threads are written to
   * their logs.
   *
   * @return how long no write was accepted
   */
  Duration inject(Fault fault) {
    long from;
    try {
      workload.awaitWritesAccepted(managers.all());
      from = System.nanoTime();
      fault.course().run(managers, random);
      workload.awaitWritesAccepted(managers.all());
    } catch (AssertionError failed) {
      throw new AssertionError(fault + ": " + failed.getMessage() + "; " + explained(), failed);
    }
    return outages.add(fault.name(), workload.acceptedAt(), from, System.nanoTime());
  }

  /** Waits until all managers accept writes. */
  void awaitWrites() {
    awaitWrites(() -> { });
  }

  /** @param meanwhile runs repeatedly during the wait */
  void awaitWrites(Runnable meanwhile) {
    try {
      workload.awaitWritesAccepted(managers.all(), meanwhile);
    } catch (AssertionError failed) {
      throw new AssertionError(failed.getMessage() + "; " + explained(), failed);
    }
  }

  private String explained() {
    String copies = managers.all().stream().map(manager -> manager.name() + " " + manager.describe(false)
        .map(copy -> "version " + copy.getVersion() + (copy.getLeadingTerm() == 0 ? "" : ", leads in term "
            + copy.getLeadingTerm())).orElse("does not answer")).collect(Collectors.joining("; "));
    managers.all().forEach(ManagerProcess::dumpThreads);
    Polling.letLast(DUMPED_WITHIN);
    return copies;
  }

  /** Pauses the clients, compares the managers, and checks the history so far. */
  History check() {
    try {
      History history = settled();
      assertThat(HistoryChecker.check(history).stream().limit(MAX_REPORTED)).isEmpty();
      return history;
    } finally {
      workload.resume();
    }
  }

  /** Pauses the clients and returns the history so far, with the managers' copies. */
  History settled() {
    workload.pause();
    History history = workload.history();
    historyFile.ifPresent(file -> file.save(history));
    return history;
  }

  /** Summarizes the outages and the number of checked operations. */
  String summary(History history) {
    return outages.table() + "\n" + history.operations().size() + " operations, of which "
        + history.operations().stream().filter(operation -> operation.answer().isRefusal()).count() + " refused; "
        + history.watchings().stream().mapToLong(watching -> watching.events().size()).sum()
        + " changes told to watchers in " + history.watchings().size() + " streams, begun anew " + workload.watcherRestarts()
            + " times";
  }

  @Override
  public void close() {
    workload.close();
    managers.close();
  }
}
