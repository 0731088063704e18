package io.swarmd.raftstore;

import io.swarmd.raftstore.recovery.TermFile;
import io.swarmd.raftstore.state.WriteFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Writes the term and the vote for Ratis. Its own writer renames the temporary file also after the write has failed, so a full
 * disk would leave an empty file, and it continues in a term that it has not stored. Thread-safe.
 */
final class RatisTermFile implements RaftStorageMetadataFile {
  private final Path current;
  private final Consumer<IOException> onFailure;
  private RaftStorageMetadata stored = RaftStorageMetadata.getDefault();
  private volatile boolean failed;

  /** @param current the group's {@code current} directory */
  RatisTermFile(Path current, Consumer<IOException> onFailure) {
    this.current = current;
    this.onFailure = onFailure;
  }

  /** Replaces Ratis' writer, for which it has no setting. Call it before the server starts. */
  synchronized void installIn(RaftStorage storage) throws IOException {
    stored = storage.getMetadataFile().getMetadata();
    @SuppressWarnings("unchecked")
    AtomicReference<RaftStorageMetadataFile> writer =
        (AtomicReference<RaftStorageMetadataFile>) RatisFields.read(storage, "metaFile", "ref");
    writer.set(this);
  }

  /** Whether Ratis may be in a term that is not on disk. It must then accept no entries. */
  boolean hasFailed() {
    return failed;
  }

  @Override
  public synchronized RaftStorageMetadata getMetadata() {
    return stored;
  }

  @Override
  public synchronized void persist(RaftStorageMetadata metadata) throws IOException {
    if (metadata.equals(stored)) {
      return;
    }
    try {
      new TermFile(current).write(metadata.getTerm(), metadata.getVotedFor().toString());
      stored = metadata;
    } catch (IOException cause) {
      failed = true;
      IOException failure = WriteFailure.of(current, "the Raft term", cause);
      onFailure.accept(failure);
      throw failure;
    }
  }
}
