package io.swarmd.swarmd.audit;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Metrics;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.access.AuditNote;
import io.swarmd.store.local.CommitListener;
import io.swarmd.swarmd.failure.FailureMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This manager's audit log. The replicated log's thread queues audited transactions, and a dedicated loop writes them. Without a
 * policy that loop is never woken.
 */
public final class AuditLog implements CommitListener, AutoCloseable {

  static final String FAILING = "swarm_audit_failing";
  static final String LOST = "swarm_audit_entries_lost_total";
  static final int MAX_QUEUED = 20_000;

  private static final Logger log = LoggerFactory.getLogger(AuditLog.class);
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(2);
  /** Lines are batched, so that a burst of changes does not wake the loop and open the file for each. */
  private static final Duration BATCH_DELAY = Duration.ofMillis(20);
  private static final String NOT_WRITTEN = "its files could not be written";

  private sealed interface Item {}

  private record Committed(ChangeSet transaction) implements Item {}

  private record Gap(long first, long last, String reason) implements Item {}

  private final Environment environment;
  private final Metrics metrics;
  private final AuditFiles files;
  private final Optional<Syslog> syslog;
  private final EventLoop loop;

  /** Guarded by this. */
  private List<Item> queue = new ArrayList<>();
  private boolean unsynced;
  private CompletableFuture<Void> syncing = CompletableFuture.completedFuture(null);

  /** Log thread only: the committed state, initially null. */
  private StoreView applied;

  /** Loop only: the entries lost since the last successful write. */
  private Optional<Gap> lost = Optional.empty();

  /** @param directory created on the first write */
  public AuditLog(Environment environment, Metrics metrics, Path directory, Optional<SyslogAddress> syslog) {
    this(environment, metrics, new AuditFiles(directory, AuditFiles.MAX_TOTAL_BYTES, AuditFiles.MAX_DAILY_BYTES),
        syslog.map(address -> new Syslog(environment, metrics, address, directory.resolveSibling("audit-syslog-behind"))));
  }

  AuditLog(Environment environment, Metrics metrics, AuditFiles files, Optional<Syslog> syslog) {
    this.environment = environment;
    this.metrics = metrics;
    this.files = files;
    this.syslog = syslog;
    this.loop = environment.newLoop("audit");
  }

  @Override
  public void installed(StoreView state) {
    if (applied == null) {
      if (Files.exists(files.incompleteMarker())) {
        add(new Gap(1, state.version(), NOT_WRITTEN + " before it was started again"));
      } else if (AuditNote.isOn(state) && !Files.exists(files.incompleteMarker().getParent())) {
        add(new Gap(1, state.version(), "it started with a state, and without audit files"));
      }
    } else if (state.version() > applied.version() && (AuditNote.isOn(state) || AuditNote.isOn(applied))) {
      add(new Gap(applied.version() + 1, state.version(), "it caught up by a snapshot"));
    }
    applied = state;
  }

  @Override
  public void committed(ChangeSet transaction) {
    applied = transaction.after();
    if (Entries.isAudited(transaction)) {
      add(new Committed(transaction));
    }
  }

  private synchronized void add(Item item) {
    if (queue.isEmpty()) {
      loop.schedule(BATCH_DELAY, this::write);
    }
    unsynced = true;
    if (queue.size() < MAX_QUEUED || !(item instanceof Committed(ChangeSet dropped))) {
      queue.add(item);
      return;
    }
    long first = dropped.version();
    if (queue.getLast() instanceof Gap earlier) {
      first = earlier.first();
      queue.removeLast();
    }
    queue.add(new Gap(first, dropped.version(), "it fell behind with writing"));
    metrics.count(LOST, 1, "output", "file");
  }

  private synchronized List<Item> drain() {
    List<Item> taken = queue;
    queue = new ArrayList<>();
    return taken;
  }

  private void write() {
    List<Line> day = new ArrayList<>();
    for (Item item : drain()) {
      for (Line line : linesOf(item)) {
        if (!day.isEmpty() && (day.size() == 1000 || !files.fileOf(line.at()).equals(files.fileOf(day.getFirst().at())))) {
          append(day);
          day = new ArrayList<>();
        }
        if (isNew(line)) {
          day.add(line);
          syslog.ifPresent(output -> output.send(line));
        }
      }
    }
    if (!day.isEmpty()) {
      append(day);
    }
  }

  private List<Line> linesOf(Item item) {
    return switch (item) {
      case Gap gap -> List.of(Line.gap(environment.now(), gap.first(), gap.last(), gap.reason()));
      case Committed(ChangeSet transaction) -> {
        try {
          yield Entries.of(transaction);
        } catch (RuntimeException fault) { // must not lose the lines of other transactions
          log.error("version {} cannot be described for the audit log", transaction.version(), fault);
          yield linesOf(new Gap(transaction.version(), transaction.version(), "a change could not be described"));
        }
      }
    };
  }

  private boolean isNew(Line line) {
    try {
      return !files.isAlreadyWritten(line);
    } catch (IOException unreadable) {
      return true; // writing fails, too, and reports it
    }
  }

  private void append(List<Line> lines) {
    List<Line> all = new ArrayList<>();
    lost.ifPresent(gap -> all.add(Line.gap(lines.getFirst().at(), gap.first(), gap.last(), gap.reason())));
    all.addAll(lines);
    try {
      files.append(all);
    } catch (IOException failed) {
      recordLoss(lines, failed);
      return;
    }
    if (lost.isPresent()) {
      log.info("the audit log in {} is writable again", files);
      lost = Optional.empty();
    }
    metrics.gauge(FAILING, 0, "output", "file");
    if (all.getFirst().isGap()) {
      mark(false);
    }
  }

  private void recordLoss(List<Line> lines, IOException failed) {
    if (lost.isEmpty()) {
      log.error("the audit log in {} cannot be written; changes continue unaudited: {}", files, FailureMessage.of(failed));
      mark(true);
    }
    lost = Optional.of(new Gap(lost.map(Gap::first).orElse(lines.getFirst().version()), lines.getLast().version(), NOT_WRITTEN));
    metrics.gauge(FAILING, 1, "output", "file");
    metrics.count(LOST, lines.size(), "output", "file");
  }

  private void mark(boolean incomplete) {
    try {
      if (incomplete) {
        Files.write(files.incompleteMarker(), new byte[0]);
      } else {
        Files.deleteIfExists(files.incompleteMarker());
      }
    } catch (IOException failed) {
      log.debug("{} cannot be changed: {}", files.incompleteMarker(), FailureMessage.of(failed));
    }
  }

  /**
   * Waits until the lines of all applied transactions are on disk. The state is stored only after that, so a killed manager
   * replays what its files lack. Waits for a hung disk only once, for 2 s.
   */
  public void sync() {
    CompletableFuture<Void> synced = new CompletableFuture<>();
    synchronized (this) {
      if (!unsynced || !syncing.isDone()) {
        return;
      }
      unsynced = false;
      syncing = synced;
    }
    loop.execute(() -> {
      try {
        write();
        files.sync();
      } catch (IOException failed) {
        log.debug("the audit log in {} cannot be synced: {}", files, FailureMessage.of(failed));
        metrics.gauge(FAILING, 1, "output", "file");
      } finally {
        synced.complete(null);
      }
    });
    synced.copy().completeOnTimeout(null, SYNC_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /** Completes when the files have the lines of all applied transactions. */
  CompletableFuture<Void> written() {
    return CompletableFuture.runAsync(this::write, loop);
  }

  AuditFiles files() {
    return files;
  }

  /** Call it after the replicated log is closed. */
  @Override
  public void close() {
    sync();
    loop.close();
    syslog.ifPresent(Syslog::close);
  }
}
