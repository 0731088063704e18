package io.swarmd.takeover;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.swarmd.api.InternalRaftRequest;
import io.swarmd.api.RaftMember;
import io.swarmd.api.Snapshot;
import io.swarmd.api.StoreAction;
import io.swarmd.api.StoreActionKind;
import io.swarmd.api.raftpb.ConfChange;
import io.swarmd.api.raftpb.ConfChangeType;
import io.swarmd.api.raftpb.Entry;
import io.swarmd.api.raftpb.EntryType;
import io.swarmd.api.raftpb.HardState;
import io.swarmd.api.raftpb.LogRecord;
import io.swarmd.api.raftpb.SnapshotFile;
import io.swarmd.api.raftpb.SnapshotMetadata;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.file.KeyFile;
import io.swarmd.identity.lock.KeyLock;
import io.swarmd.identity.lock.LockedRecord;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.ManagerListFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Writes a manager's directory as its Engine does, so that tests can use any log. */
public final class EngineFiles {

  private static final long RAFT_ID = 7;
  private static final int FREE_BYTES = 4096;

  private final Path directory;
  private final KnownManager self;
  private final CertificateAuthority ca = CertificateAuthority.create(Instant.now());
  private final NodeCredentials credentials;
  private final CRC32C sum = new CRC32C();
  private final ByteArrayOutputStream segment = new ByteArrayOutputStream();
  private Path file;
  private UnlockKey dataKey = UnlockKey.generate(new SecureRandom());
  private long segments;
  private long last;

  /** A manager that has just created a swarm, in an empty directory. */
  public EngineFiles(Path directory, String cluster, KnownManager self) {
    this.directory = directory;
    this.self = self;
    credentials = NodeCredentials.issue(ca, new NodeSubject(self.nodeId(), Role.MANAGER, cluster),
        Duration.ofDays(90), Instant.now());
    write("certificates/swarm-root-ca.crt", ca.roots().bundle());
    write("certificates/swarm-node.crt", credentials.chainPem());
    lock(Optional.empty());
    managers(List.of(self));
    rollSegment();
    member(ConfChangeType.ConfChangeAddNode, RAFT_ID, self);
  }

  public Path directory() {
    return directory;
  }

  public CertificateAuthority ca() {
    return ca;
  }

  /** Sets or removes the encryption of the keys. */
  public EngineFiles lock(Optional<UnlockKey> lock) {
    write("certificates/swarm-node.key", KeyFile.clear(credentials.key()).withSecret(KeyFile.DATA_KEY, dataKey.bytes())
        .withLock(new KeyLock(lock, 1)).encode());
    return this;
  }

  /** Encrypts with a new data key from now on; the key file has only the new one. */
  public EngineFiles changeDataKey() {
    dataKey = UnlockKey.generate(new SecureRandom());
    return lock(Optional.empty());
  }

  /** Writes the list of managers that the manager's agent received. */
  public EngineFiles managers(List<KnownManager> known) {
    new ManagerListFile(directory.resolve("state.json")).write(known);
    return this;
  }

  /** Adds or removes a manager. */
  public EngineFiles member(ConfChangeType change, long raftId, KnownManager manager) {
    entry(last + 1, EntryType.EntryConfChange, ConfChange.newBuilder().setType(change).setNodeId(raftId)
        .setContext(RaftMember.newBuilder().setRaftId(raftId).setNodeId(manager.nodeId()).setAddr(manager.address()).build()
            .toByteString()).build());
    return commit(last);
  }

  /** Creates an object, and commits it. */
  public EngineFiles create(Message object) {
    return append(last + 1, StoreActionKind.STORE_ACTION_CREATE, object).commit(last);
  }

  public EngineFiles remove(Message object) {
    return append(last + 1, StoreActionKind.STORE_ACTION_REMOVE, object).commit(last);
  }

  /** Writes an entry, which may overwrite another, without committing it. */
  public EngineFiles append(long index, StoreActionKind kind, Message object) {
    StoreAction.Builder action = StoreAction.newBuilder().setAction(kind);
    String field = object.getDescriptorForType().getName().toLowerCase(Locale.ROOT);
    action.setField(StoreAction.getDescriptor().findFieldByName(field), object);
    return entry(index, EntryType.EntryNormal, InternalRaftRequest.newBuilder().addAction(action).build());
  }

  private EngineFiles entry(long index, EntryType type, Message content) {
    last = index;
    return record(2, Entry.newBuilder().setType(type).setTerm(2).setIndex(index).setData(sealed(content)).build());
  }

  public EngineFiles commit(long index) {
    return record(3, HardState.newBuilder().setTerm(2).setVote(RAFT_ID).setCommit(index).build());
  }

  /** The index of the last entry. */
  public long last() {
    return last;
  }

  private ByteString sealed(Message content) {
    return ByteString.copyFrom(Base64.getDecoder().decode(
        LockedRecord.write(content.toByteArray(), Optional.of(dataKey))));
  }

  /** Stores this state as a snapshot at the last entry. */
  public EngineFiles snapshot(Snapshot state) {
    ByteString data = io.swarmd.api.raftpb.Snapshot.newBuilder().setData(sealed(state))
        .setMetadata(SnapshotMetadata.newBuilder().setIndex(last).setTerm(2)).build().toByteString();
    CRC32C own = new CRC32C();
    own.update(data.asReadOnlyByteBuffer());
    write("raft/snap-v3-encrypted/%016x-%016x.snap".formatted(2, last),
        SnapshotFile.newBuilder().setCrc((int) own.getValue()).setData(data).build().toByteArray());
    return record(5, SnapshotMetadata.getDefaultInstance());
  }

  /** Starts a new file of the log. */
  public EngineFiles rollSegment() {
    if (file != null) {
      write(directory.relativize(file).toString(), segment.toByteArray());
    }
    segment.reset();
    file = directory.resolve("raft/wal-v3-encrypted/%016x-%016x.wal".formatted(segments, segments == 0 ? 0 : last + 1));
    segments++;
    frame(LogRecord.newBuilder().setType(4).setCrc((int) sum.getValue()).build());
    return record(1, RaftMember.newBuilder().setRaftId(RAFT_ID).setNodeId(self.nodeId()).setAddr(self.address()).build());
  }

  private EngineFiles record(int type, Message content) {
    ByteString data = content.toByteString();
    sum.update(data.asReadOnlyByteBuffer());
    frame(LogRecord.newBuilder().setType(type).setCrc((int) sum.getValue()).setData(data).build());
    return this;
  }

  private void frame(LogRecord record) {
    byte[] bytes = record.toByteArray();
    int padding = -bytes.length & Long.BYTES - 1;
    long word = bytes.length | (padding == 0 ? 0 : (0x80L | padding) << 56);
    segment.writeBytes(ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(word).array());
    segment.writeBytes(bytes);
    segment.writeBytes(new byte[padding]);
    write(directory.relativize(file).toString(), Arrays.copyOf(segment.toByteArray(), segment.size() + FREE_BYTES));
  }

  /** The files of the log, in order. */
  public List<Path> log() {
    return files("raft/wal-v3-encrypted");
  }

  public List<Path> snapshots() {
    return files("raft/snap-v3-encrypted");
  }

  private List<Path> files(String name) {
    try (var found = Files.list(directory.resolve(name))) {
      return found.sorted().toList();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** The number of bytes used in the last file. */
  public int used() {
    return segment.size();
  }

  private void write(String name, byte[] content) {
    try {
      Path path = directory.resolve(name);
      Files.createDirectories(path.getParent());
      Files.write(path, content);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
