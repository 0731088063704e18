package io.swarmd.swarmd.node;

import com.google.common.util.concurrent.MoreExecutors;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.DamagedFiles;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.remote.ManagerListFile;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.loop.Environment;
import io.swarmd.swarmd.flags.Options;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The managers that a node contacts when it starts. A worker cannot find its swarm without them, so they are stored twice. */
final class RememberedManagers {

  private static final Logger log = LoggerFactory.getLogger(RememberedManagers.class);
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final ManagerListFile main;
  private final ManagerListFile copy;
  private final DamagedFiles damaged;

  RememberedManagers(Path stateDirectory) {
    this.main = new ManagerListFile(StateDirectory.managerList(stateDirectory));
    this.copy = new ManagerListFile(stateDirectory.resolve("state.json.copy"));
    this.damaged = new DamagedFiles(stateDirectory);
  }

  /** Restores either file from the other. The main one wins, because operators and earlier releases change only that. */
  void repair() {
    List<KnownManager> listed = readOrSetAside(main);
    List<KnownManager> copied = readOrSetAside(copy);
    if (!listed.equals(copied)) {
      save(Files.exists(main.path()) ? listed : copied);
    }
  }

  /** The managers that {@link #repair} would keep; changes no file. */
  List<KnownManager> peek() {
    for (ManagerListFile file : List.of(main, copy)) {
      try {
        if (Files.exists(file.path())) {
          return read(file);
        }
      } catch (IdentityException unusable) {
        log.debug("skipping {}", file.path(), unusable);
      }
    }
    return List.of();
  }

  private static List<KnownManager> read(ManagerListFile file) {
    List<KnownManager> managers = file.read();
    managers.forEach(manager -> HostAndPort.parse(manager.address()));
    return managers;
  }

  private List<KnownManager> readOrSetAside(ManagerListFile file) {
    try {
      return read(file);
    } catch (IdentityException unusable) {
      damaged.setAside(file.path(), unusable.getMessage());
      return List.of();
    }
  }

  /** The manager to join, or the last known ones; none for a manager that continues alone. */
  KnownManagers load(Environment environment, Options options) {
    List<KnownManager> first = options.recovery.forceNewCluster ? List.of()
        : options.joinAddress.isEmpty() ? main.read() : List.of(new KnownManager("", options.joinAddress));
    return new KnownManagers(environment.random(), first, waitingBriefly(this::save));
  }

  /**
   * Saves in order, and waits for each save for a moment at most. The session loop calls this, and it has to report a disk that
   * hangs.
   */
  static Consumer<List<KnownManager>> waitingBriefly(Consumer<List<KnownManager>> save) {
    Executor inOrder =
        MoreExecutors.newSequentialExecutor(work -> Thread.ofPlatform().daemon().name("save-managers").start(work));
    return managers -> CompletableFuture.runAsync(() -> save.accept(managers), inOrder).copy()
        .completeOnTimeout(null, MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  /** A full disk must not end the session that reported the managers. */
  void save(List<KnownManager> managers) {
    try {
      main.write(managers);
      copy.write(managers);
    } catch (IdentityException failure) {
      log.warn("the list of managers is not saved: {}", failure.getMessage());
    }
  }
}
