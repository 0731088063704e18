package io.swarmd.agent.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Config;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.model.time.WireTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Stores the tasks in a RocksDB directory. Keys are {@code tasks/<id>/data}, {@code /status} and {@code /assigned}, and
 * {@code csi-volumes/<id>}, {@code configs/<id>} and {@code last-contact}. Writes go to the write-ahead log: they survive the end
 * of the process, but a power loss only after {@link #sync}.
 */
public final class RocksTaskDatabase implements TaskDatabase {

  private static final String PREFIX = "tasks/";
  private static final String DATA = "/data";
  private static final String STATUS = "/status";
  private static final String ASSIGNED = "/assigned";
  /** Earlier releases read all keys from that of the first task on, so all other keys come before them. */
  private static final String VOLUMES = "csi-volumes/";
  private static final String CONFIGS = "configs/";
  private static final String LAST_CONTACT = "last-contact";
  private static final byte[] MARK = {(byte) 0xFF};
  private static final long WRITE_BUFFER_BYTES = 4L << 20;
  private static final long LOG_BYTES_MAX = 16L << 20;
  private static final int OPEN_FILES_MAX = 64;

  private final Options options;
  private final WriteOptions writeOptions = new WriteOptions();
  private final RocksDB rocks;

  private RocksTaskDatabase(Options options, RocksDB rocks) {
    this.options = options;
    this.rocks = rocks;
  }

  /**
   * Opens or creates the database.
   *
   * @throws DatabaseFailure if the directory cannot be used, is locked by another process, or is damaged
   */
  public static RocksTaskDatabase open(Path directory) {
    RocksLibrary.load();
    Options options = new Options()
        .setCreateIfMissing(true)
        .setWriteBufferSize(WRITE_BUFFER_BYTES)
        .setMaxTotalWalSize(LOG_BYTES_MAX)
        .setMaxOpenFiles(OPEN_FILES_MAX)
        .setKeepLogFileNum(1)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
    try {
      Files.createDirectories(directory);
      return new RocksTaskDatabase(options, RocksDB.open(options, directory.toString()));
    } catch (IOException | RocksDBException failure) {
      options.close();
      throw new DatabaseFailure("task database " + directory + " cannot be used: " + failure.getMessage().strip(), failure);
    }
  }

  /**
   * As {@link #open}, but a damaged database is replaced by an empty one.
   *
   * @param setAside receives the reason, and moves the directory away
   */
  public static RocksTaskDatabase openOrReplace(Path directory, Consumer<String> setAside) {
    RocksLibrary.load();
    // A creation that was interrupted has left no data files.
    if (Stream.ofNullable(directory.toFile().list()).flatMap(Arrays::stream).anyMatch(name -> name.matches(".*\\.(sst|log)"))) {
      damage(directory).ifPresent(setAside);
    }
    return open(directory);
  }

  /** Only reads, so that neither a full disk nor a held lock looks like damage. */
  private static Optional<String> damage(Path directory) {
    try (Options options = new Options(); RocksDB rocks = RocksDB.openReadOnly(options, directory.toString())) {
      rocks.verifyChecksum();
      return Optional.empty();
    } catch (RocksDBException failure) {
      return Optional.of(failure.getMessage().strip());
    }
  }

  @Override
  public List<Entry> entries() {
    List<Entry> found = new ArrayList<>();
    try (RocksIterator cursor = rocks.newIterator()) {
      for (cursor.seek(PREFIX.getBytes(UTF_8)); cursor.isValid(); cursor.next()) {
        String key = new String(cursor.key(), UTF_8);
        if (key.endsWith(DATA)) {
          String id = key.substring(PREFIX.length(), key.length() - DATA.length());
          found.add(new Entry(Task.parseFrom(cursor.value()), status(id), get(id, ASSIGNED).isPresent()));
        }
      }
      cursor.status();
    } catch (RocksDBException | InvalidProtocolBufferException failure) {
      throw new DatabaseFailure("task database cannot be read: " + failure.getMessage(), failure);
    }
    return found;
  }

  @Override
  public Optional<TaskStatus> status(String taskId) {
    Optional<byte[]> stored = get(taskId, STATUS);
    try {
      return stored.isEmpty() ? Optional.empty() : Optional.of(TaskStatus.parseFrom(stored.get()));
    } catch (InvalidProtocolBufferException damaged) {
      throw new DatabaseFailure("task database holds a damaged status of task " + taskId, damaged);
    }
  }

  @Override
  public void apply(Collection<Task> assigned, Map<String, TaskStatus> firstStatuses, Collection<String> removed) {
    write(batch -> {
      for (Task task : assigned) {
        batch.put(key(task.getId(), DATA), task.toBuilder().clearStatus().build().toByteArray());
        batch.put(key(task.getId(), ASSIGNED), MARK);
      }
      putInto(batch, firstStatuses);
      for (String id : removed) {
        batch.delete(key(id, DATA));
        batch.delete(key(id, STATUS));
        batch.delete(key(id, ASSIGNED));
      }
    });
  }

  @Override
  public void putStatuses(Map<String, TaskStatus> statuses) {
    write(batch -> putInto(batch, statuses));
  }

  private static void putInto(WriteBatch batch, Map<String, TaskStatus> statuses) throws RocksDBException {
    for (Map.Entry<String, TaskStatus> changed : statuses.entrySet()) {
      batch.put(key(changed.getKey(), STATUS), changed.getValue().toByteArray());
    }
  }

  @Override
  public List<VolumeAssignment> volumes() {
    return read(VOLUMES, VolumeAssignment.parser());
  }

  private <T> List<T> read(String prefix, Parser<T> parser) {
    List<T> found = new ArrayList<>();
    try (RocksIterator cursor = rocks.newIterator()) {
      for (cursor.seek(prefix.getBytes(UTF_8));
          cursor.isValid() && new String(cursor.key(), UTF_8).startsWith(prefix); cursor.next()) {
        found.add(parser.parseFrom(cursor.value()));
      }
      cursor.status();
    } catch (RocksDBException | InvalidProtocolBufferException failure) {
      throw new DatabaseFailure("task database cannot be read: " + failure.getMessage(), failure);
    }
    return found;
  }

  @Override
  public void putVolume(VolumeAssignment volume) {
    write(batch -> batch.put((VOLUMES + volume.getId()).getBytes(UTF_8), volume.toByteArray()));
  }

  @Override
  public void removeVolume(String id) {
    write(batch -> batch.delete((VOLUMES + id).getBytes(UTF_8)));
  }

  @Override
  public List<Config> configs() {
    return read(CONFIGS, Config.parser());
  }

  @Override
  public void putConfig(Config config) {
    write(batch -> batch.put((CONFIGS + config.getId()).getBytes(UTF_8), config.toByteArray()));
  }

  @Override
  public void removeConfig(String id) {
    write(batch -> batch.delete((CONFIGS + id).getBytes(UTF_8)));
  }

  @Override
  public Optional<Instant> lastContact() {
    return read(LAST_CONTACT, Timestamp.parser()).stream().findFirst().map(WireTime::instant);
  }

  @Override
  public void putLastContact(Optional<Instant> time) {
    byte[] key = LAST_CONTACT.getBytes(UTF_8);
    write(time.isEmpty() ? batch -> batch.delete(key) : batch -> batch.put(key, WireTime.timestamp(time.get()).toByteArray()));
  }

  @Override
  public void sync() {
    try {
      rocks.syncWal();
    } catch (RocksDBException failure) {
      throw new DatabaseFailure("task database cannot be written: " + failure.getMessage(), failure);
    }
  }

  /** Removes the assigned mark of a task. The next start then deletes the task. */
  void unassign(String taskId) {
    write(batch -> batch.delete(key(taskId, ASSIGNED)));
  }

  /** Adds operations to one atomic write. */
  private interface BatchContent {
    void into(WriteBatch batch) throws RocksDBException;
  }

  private void write(BatchContent filling) {
    try (WriteBatch batch = new WriteBatch()) {
      filling.into(batch);
      rocks.write(writeOptions, batch);
    } catch (RocksDBException failure) {
      throw new DatabaseFailure("task database cannot be written: " + failure.getMessage(), failure);
    }
  }

  private Optional<byte[]> get(String taskId, String item) {
    try {
      return Optional.ofNullable(rocks.get(key(taskId, item)));
    } catch (RocksDBException failure) {
      throw new DatabaseFailure("task database cannot be read: " + failure.getMessage(), failure);
    }
  }

  private static byte[] key(String taskId, String item) {
    return (PREFIX + taskId + item).getBytes(UTF_8);
  }

  @Override
  public void close() {
    rocks.close();
    writeOptions.close();
    options.close();
  }
}
