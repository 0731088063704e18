package io.swarmd.swarmd.node;

import io.swarmd.agent.database.DatabaseFailure;
import io.swarmd.agent.database.MemoryTaskDatabase;
import io.swarmd.agent.database.RocksTaskDatabase;
import io.swarmd.agent.database.TaskDatabase;
import io.swarmd.api.Config;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.file.DamagedFiles;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.loop.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the agent running while its task database cannot be written. All content is also held in memory. After a failed write
 * the database is closed; once the disk has room, it is opened again and brought up to date. Thread-safe.
 */
final class BufferedTaskDatabase implements TaskDatabase {

  private static final Logger log = LoggerFactory.getLogger(BufferedTaskDatabase.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private final TaskDatabase memory = new MemoryTaskDatabase();
  private final EventLoop loop;
  private final Path marker;
  private final Supplier<TaskDatabase> opener;
  private final BooleanSupplier hasRoom;
  private Optional<TaskDatabase> disk;
  private boolean closed;
  private boolean mayLackTasks;

  /**
   * @param marker a file that exists while the database has missed no write; even a full disk can delete it
   * @throws DatabaseFailure if the database cannot be opened or read
   */
  BufferedTaskDatabase(EventLoop loop, Path marker, Supplier<TaskDatabase> opener, BooleanSupplier hasRoom) {
    this.loop = loop;
    this.marker = marker;
    this.opener = opener;
    this.hasRoom = hasRoom;
    this.disk = Optional.of(opener.get());
    try {
      if (!Files.exists(marker)) {
        // The tasks may be outdated and their addresses reused, so they must not be restarted without a manager.
        disk.orElseThrow().putLastContact(Optional.empty());
      }
      copy(disk.orElseThrow(), memory);
      markCurrent(true);
    } catch (DatabaseFailure failure) {
      closeDisk();
      throw failure;
    }
  }

  /**
   * Opens the database of a state directory. A damaged one is set aside.
   *
   * @param wasMember whether the node has run before, so that it may have tasks
   * @throws DatabaseFailure if the database is intact, but cannot be used
   */
  static TaskDatabase open(EventLoop loop, Path stateDirectory, boolean wasMember, BooleanSupplier hasRoom) {
    Path directory = StateDirectory.taskDatabase(stateDirectory);
    Supplier<TaskDatabase> opener =
        () -> RocksTaskDatabase.openOrReplace(directory, reason -> new DamagedFiles(stateDirectory).setAside(directory, reason));
    BufferedTaskDatabase database = new BufferedTaskDatabase(loop, directory.resolveSibling("tasks-current"), opener, hasRoom);
    // Judged by the content, so that it also holds for a deleted database, and after another restart without managers.
    database.mayLackTasks = wasMember && database.lastContact().isEmpty() && database.memory.entries().isEmpty();
    return database;
  }

  @Override
  public boolean mayLackTasks() {
    return mayLackTasks;
  }

  /** Replaces the content of the target. */
  private static void copy(TaskDatabase source, TaskDatabase target) {
    Map<String, Task> tasks = new HashMap<>();
    Map<String, TaskStatus> statuses = new HashMap<>();
    source.entries().stream().filter(TaskDatabase.Entry::assigned).forEach(entry -> {
      tasks.put(entry.task().getId(), entry.task());
      entry.status().ifPresent(status -> statuses.put(entry.task().getId(), status));
    });
    target.apply(tasks.values(), statuses,
        target.entries().stream().map(entry -> entry.task().getId()).filter(id -> !tasks.containsKey(id)).toList());

    List<VolumeAssignment> volumes = source.volumes();
    volumes.forEach(target::putVolume);
    target.volumes().stream().filter(volume -> !volumes.contains(volume)).forEach(volume -> target.removeVolume(volume.getId()));

    List<Config> configs = source.configs();
    target.configs().stream().filter(config -> !configs.contains(config)).forEach(config -> target.removeConfig(config.getId()));
    configs.forEach(target::putConfig);
    target.putLastContact(source.lastContact());
    target.sync();
  }

  @Override
  public synchronized List<TaskDatabase.Entry> entries() {
    // Only the disk has unassigned tasks, which the agent cleans up when it starts.
    return disk.orElse(memory).entries();
  }

  @Override
  public synchronized Optional<TaskStatus> status(String taskId) {
    return memory.status(taskId);
  }

  @Override
  public synchronized List<VolumeAssignment> volumes() {
    return memory.volumes();
  }

  @Override
  public void apply(Collection<Task> assigned, Map<String, TaskStatus> firstStatuses, Collection<String> removed) {
    write(database -> database.apply(assigned, firstStatuses, removed));
  }

  @Override
  public void putStatuses(Map<String, TaskStatus> statuses) {
    write(database -> database.putStatuses(statuses));
  }

  @Override
  public void putVolume(VolumeAssignment volume) {
    write(database -> database.putVolume(volume));
  }

  @Override
  public void removeVolume(String id) {
    write(database -> database.removeVolume(id));
  }

  @Override
  public synchronized List<Config> configs() {
    return memory.configs();
  }

  @Override
  public void putConfig(Config config) {
    write(database -> database.putConfig(config));
  }

  @Override
  public void removeConfig(String id) {
    write(database -> database.removeConfig(id));
  }

  @Override
  public synchronized Optional<Instant> lastContact() {
    return memory.lastContact();
  }

  @Override
  public void putLastContact(Optional<Instant> time) {
    write(database -> database.putLastContact(time));
  }

  @Override
  public void sync() {
    write(TaskDatabase::sync);
  }

  private synchronized void write(Consumer<TaskDatabase> change) {
    change.accept(memory);
    try {
      disk.ifPresent(change);
    } catch (DatabaseFailure failure) {
      log.warn("task states are kept in memory until they can be saved: {}", failure.getMessage());
      markCurrent(false);
      closeDisk();
      loop.schedule(RETRY_DELAY, this::retry);
    }
  }

  private synchronized void retry() {
    reopen();
    if (!closed && disk.isEmpty()) {
      loop.schedule(RETRY_DELAY, this::retry);
    }
  }

  private void reopen() {
    if (closed || disk.isPresent() || !hasRoom.getAsBoolean()) {
      return;
    }
    try {
      disk = Optional.of(opener.get());
      copy(memory, disk.orElseThrow());
      markCurrent(true);
      log.info("task states are saved again");
    } catch (DatabaseFailure | IdentityException failure) {
      log.debug("task states still cannot be saved: {}", failure.getMessage());
      closeDisk();
    }
  }

  private void markCurrent(boolean current) {
    try {
      if (current) {
        Files.write(marker, new byte[0]);
      } else {
        Files.deleteIfExists(marker);
      }
    } catch (IOException failure) {
      log.info("cannot update {}: {}", marker, failure.toString());
    }
  }

  private void closeDisk() {
    disk.ifPresent(TaskDatabase::close);
    disk = Optional.empty();
  }

  @Override
  public synchronized void close() {
    // An operator may free space and restart the daemon before the next retry.
    reopen();
    closed = true;
    closeDisk();
  }
}
