package io.swarmd.raftstore.state;

import com.google.protobuf.Message;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.raftstore.sealing.SealException;
import io.swarmd.raftstore.sealing.Sealer;
import io.swarmd.store.Change;
import io.swarmd.store.ReplicatedLog.Stored;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.rocksdb.Checkpoint;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state in RocksDB, in one column family and without RocksDB's own log. A flush writes complete batches only, so objects and
 * position on disk always match; what was not flushed is replayed from Raft's log (design notes, E1). One thread writes; the
 * thread that opened it closes it.
 */
final class StateDatabase implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(StateDatabase.class);

  private static final long WRITE_BUFFER_BYTES = 32L << 20;
  private static final int MAX_OPEN_FILES = 256;

  private final Path directory;
  private final Sealer sealer;
  private final StorageFormat form;
  private final Options options;
  private final WriteOptions writeOptions;
  private final RocksDB db;

  private StateDatabase(Path directory, Sealer sealer, Options options, RocksDB db) {
    this.directory = directory;
    this.sealer = sealer;
    this.form = new StorageFormat(sealer);
    this.options = options;
    this.db = db;
    this.writeOptions = new WriteOptions().setDisableWAL(true);
  }

  /**
   * Opens the database, or creates it.
   *
   * @throws IOException with one clear line; a {@link DamagedState} when its content is damaged
   */
  static StateDatabase open(Path directory, Sealer sealer) throws IOException {
    Options options = options();
    RocksDB opened = null;
    try {
      Files.createDirectories(directory);
      boolean made = isEmpty(directory);
      opened = RocksDB.open(options.setCreateIfMissing(made), directory.toString());
      opened.verifyChecksum();
      return new StateDatabase(directory, sealer, options, opened);
    } catch (RocksDBException refused) {
      if (opened != null) {
        opened.close();
      }
      options.close();
      throw unreadable(directory, refused);
    }
  }

  private static Options options() {
    return new Options()
        .setWriteBufferSize(WRITE_BUFFER_BYTES)
        .setMaxOpenFiles(MAX_OPEN_FILES)
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
        .setKeepLogFileNum(1);
  }

  /** Opens a database for reading only. */
  static StateDatabase openToRead(Path directory, Sealer sealer) throws IOException {
    Options options = options();
    try {
      return new StateDatabase(directory, sealer, options,
          RocksDB.openReadOnly(options, directory.toString()));
    } catch (RocksDBException refused) {
      options.close();
      throw unreadable(directory, refused);
    }
  }

  /**
   * Opens the database. A damaged one is set aside and a new one created, as the state can be restored from snapshot and log.
   * Before the log is used, a later check verifies that these reach back far enough, so nothing is lost.
   */
  static StateDatabase openOrSetAside(Path directory, Sealer sealer, Consumer<String> onRepair) throws IOException {
    try {
      return open(directory, sealer);
    } catch (DamagedState damaged) {
      Path aside = directory.resolveSibling(directory.getFileName() + "-damaged");
      FileTrees.delete(aside);
      Files.move(directory, aside);
      log.warn("{} is damaged, and restored from snapshot and log: {}; it was moved to {}", directory,
          WriteFailure.rootText(damaged), aside);
      onRepair.accept(directory + " was damaged, and restored from snapshot and log");
      return open(directory, sealer);
    }
  }

  /** When the list of tables is lost, RocksDB would create a new database beside the existing tables. */
  private static boolean isEmpty(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.noneMatch(file -> file.toString().endsWith(".sst")
          || file.getFileName().toString().startsWith("MANIFEST"));
    }
  }

  private static IOException unreadable(Path directory, RocksDBException cause) {
    return WriteFailure.isRefusedByDisk(cause) ? WriteFailure.of(directory, "the state", cause)
        : new DamagedState(directory, "the state cannot be read: " + oneLine(cause), cause);
  }

  /** Replaces the database in a directory by a copy of a snapshot. */
  static void restore(Path snapshot, Path directory) throws IOException {
    FileTrees.sync(snapshot);
    // A part of a database would look like damage at the next start, whereas a missing one is just restored again.
    Path unfinished = directory.resolveSibling(directory.getFileName() + "-unfinished");
    FileTrees.delete(unfinished);
    if (Files.exists(directory)) {
      Files.move(directory, unfinished);
      FileTrees.delete(unfinished);
    }
    Files.createDirectories(unfinished);
    try (Stream<Path> files = Files.list(snapshot)) {
      for (Path file : files.filter(path -> !path.toString().endsWith(".md5")).toList()) {
        SnapshotFiles.copy(file, unfinished.resolve(file.getFileName()));
      }
    }
    FileTrees.sync(unfinished);
    DurableFile.rename(unfinished, directory);
  }

  /**
   * The position of the stored state.
   *
   * @throws IOException with one clear line when it was written by another version or with a key of another cluster
   */
  Position position() throws IOException {
    try {
      byte[] value = db.get(StorageFormat.positionKey());
      return value == null ? Position.START : form.position(value);
    } catch (RocksDBException damaged) {
      throw failed("read", damaged);
    } catch (SealException foreign) {
      throw new IOException("the state in " + directory + " cannot be read: " + foreign.getMessage(), foreign);
    }
  }

  /** The bytes in its files. */
  long size() {
    return db.getColumnFamilyMetaData().size();
  }

  /** Writes the last change of each object and the new position, atomically. */
  void write(Collection<Change<?>> changes, Position position) throws IOException {
    try (WriteBatch batch = new WriteBatch()) {
      for (Change<?> change : changes) {
        put(batch, change);
      }
      batch.put(StorageFormat.positionKey(), form.value(position));
      db.write(writeOptions, batch);
    } catch (RocksDBException refused) {
      throw failed("written", refused);
    }
  }

  /**
   * Encrypts objects again whose key is no longer current.
   *
   * @param from the key to continue from; empty at the beginning
   * @param most how many objects to check
   * @return where to continue; empty at the end
   */
  Optional<byte[]> reencrypt(byte[] from, int most) throws IOException {
    try (RocksIterator objects = db.newIterator(); WriteBatch batch = new WriteBatch()) {
      objects.seek(from.length == 0 ? new byte[] {StorageFormat.OBJECT} : from);
      int looked = 0;
      for (; looked < most && objects.isValid() && objects.key()[0] == StorageFormat.OBJECT; looked++, objects.next()) {
        if (form.hasOldKey(objects.value())) {
          batch.put(objects.key(), form.reencrypted(objects.key(), objects.value()));
        }
      }
      objects.status();
      db.write(writeOptions, batch);
      return looked == most && objects.isValid() ? Optional.of(objects.key()) : Optional.empty();
    } catch (RocksDBException refused) {
      throw failed("sealed again", refused);
    } catch (SealException damaged) {
      throw new DamagedState(directory, damaged.getMessage(), damaged);
    }
  }

  /** Removes overwritten data from the disk as well. */
  void compact() throws IOException {
    try {
      db.compactRange();
    } catch (RocksDBException refused) {
      throw failed("compacted", refused);
    }
  }

  /** Whether any object read so far was encrypted with a key other than the current one. */
  boolean hasOldKeys() {
    return form.sawOldKey();
  }

  private <T extends Message> void put(WriteBatch batch, Change<T> change)
      throws RocksDBException {
    byte[] key = StorageFormat.key(change.table(), change.id());
    if (change instanceof Change.Deleted<T>) {
      batch.delete(key);
    } else {
      batch.put(key, form.value(change.table(), key, change.object()));
    }
  }

  /**
   * Passes all objects to the reader, ordered by table and id; several threads decode them.
   *
   * @throws IOException when some objects cannot be read
   */
  void read(Consumer<Iterable<Stored>> reader) throws IOException {
    try (ObjectReader objects = new ObjectReader(db.newIterator(), form)) {
      reader.accept(objects);
    } catch (UncheckedIOException damaged) {
      throw new DamagedState(directory, "the state cannot be read: " + damaged.getCause().getMessage(), damaged);
    } catch (SealException damaged) {
      throw new DamagedState(directory, damaged.getMessage(), damaged);
    }
  }

  /** Checks the tables on disk against their checksums. */
  void verify() throws IOException {
    try {
      db.verifyChecksum();
    } catch (RocksDBException damaged) {
      throw unreadable(directory, damaged);
    }
  }

  /** Creates a verified copy of the current database that shares no file with it. The target must not exist. */
  void checkpoint(Path target) throws IOException {
    try (Checkpoint checkpoint = Checkpoint.create(db)) {
      checkpoint.createCheckpoint(target.toString());
    } catch (RocksDBException refused) {
      throw failed("copied", refused);
    }
    SnapshotFiles.unlink(target);
    try {
      SnapshotFiles.verify(target, position().index(), sealer);
    } catch (DamagedState damaged) {
      throw new DamagedState(directory, "its copy cannot be read: " + WriteFailure.rootText(damaged), damaged);
    }
  }

  /** Writes everything to disk, so that it survives the end of the process. */
  void flush() throws IOException {
    try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
      db.flush(wait);
    } catch (RocksDBException refused) {
      throw failed("written", refused);
    }
  }

  private IOException failed(String what, RocksDBException cause) {
    if (cause.getStatus() != null && cause.getStatus().getCode() == Status.Code.Corruption) {
      return unreadable(directory, cause);
    }
    return WriteFailure.isNoSpace(cause) ? WriteFailure.of(directory, "the state", cause)
        : new IOException("the state in " + directory + " cannot be " + what + ": " + oneLine(cause), cause);
  }

  private static String oneLine(RocksDBException failure) {
    return String.join(" ", List.of(String.valueOf(failure.getMessage()).split("\\s+")));
  }

  @Override
  public void close() {
    db.close();
    writeOptions.close();
    options.close();
  }

  /**
   * Reads the stored objects with one thread and decrypts and decodes them with several: parsing takes most of the start-up time
   * (design notes, D3). Iterated once.
   */
  private static final class ObjectReader implements Iterable<Stored>, AutoCloseable {

    private static final int CHUNK_OBJECTS = 512;
    /** The most chunks decoded ahead of the reader; reading pauses until one is taken. */
    private static final int MAX_CHUNKS_AHEAD = 4 * Runtime.getRuntime().availableProcessors();

    private record Raw(byte[] key, byte[] value) {}

    private final RocksIterator raw;
    private final StorageFormat form;
    private final Queue<CompletableFuture<List<Stored>>> ahead = new ArrayDeque<>();

    ObjectReader(RocksIterator raw, StorageFormat form) {
      this.raw = raw;
      this.form = form;
      raw.seek(new byte[] {StorageFormat.OBJECT});
    }

    @Override
    public Iterator<Stored> iterator() {
      return new Iterator<>() {
        private Iterator<Stored> chunk = List.<Stored>of().iterator();

        @Override
        public boolean hasNext() {
          while (!chunk.hasNext()) {
            readAhead();
            if (ahead.isEmpty()) {
              return false;
            }
            chunk = taken(ahead.remove()).iterator();
          }
          return true;
        }

        @Override
        public Stored next() {
          if (!hasNext()) {
            throw new NoSuchElementException();
          }
          return chunk.next();
        }
      };
    }

    private static List<Stored> taken(CompletableFuture<List<Stored>> chunk) {
      try {
        return chunk.join();
      } catch (CompletionException failed) {
        throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
      }
    }

    private void readAhead() {
      while (ahead.size() < MAX_CHUNKS_AHEAD && atObject()) {
        List<Raw> chunk = new ArrayList<>(CHUNK_OBJECTS);
        while (chunk.size() < CHUNK_OBJECTS && atObject()) {
          chunk.add(new Raw(raw.key(), raw.value()));
          raw.next();
        }
        ahead.add(CompletableFuture.supplyAsync(() ->
            chunk.stream().map(object -> form.read(object.key(), object.value())).toList()));
      }
    }

    private boolean atObject() {
      if (raw.isValid()) {
        return raw.key()[0] == StorageFormat.OBJECT;
      }
      checkEnd();
      return false;
    }

    /** An iterator is equally invalid at the end and after an error: only its status distinguishes the two. */
    private void checkEnd() {
      try {
        raw.status();
      } catch (RocksDBException damaged) {
        throw new UncheckedIOException(new IOException(damaged));
      }
    }

    @Override
    public void close() {
      ahead.forEach(chunk -> chunk.handle((done, failure) -> null).join());
      raw.close();
    }
  }
}
