package io.swarmd.takeover;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.swarmd.api.Cluster;
import io.swarmd.api.InternalRaftRequest;
import io.swarmd.api.RaftMember;
import io.swarmd.api.Snapshot;
import io.swarmd.api.StoreAction;
import io.swarmd.api.StoreActionKind;
import io.swarmd.api.StoreSnapshot;
import io.swarmd.api.raftpb.ConfChange;
import io.swarmd.api.raftpb.ConfChangeType;
import io.swarmd.api.raftpb.EntryType;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.CertificateSubject;
import io.swarmd.identity.file.FileFailure;
import io.swarmd.identity.file.KeyFile;
import io.swarmd.identity.lock.LockedException;
import io.swarmd.identity.lock.UnlockKey;
import io.swarmd.identity.remote.KnownManager;
import io.swarmd.identity.remote.ManagerListFile;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.Table;
import io.swarmd.takeover.log.DamagedFile;
import io.swarmd.takeover.log.LogReader;
import io.swarmd.takeover.log.LogTail;
import io.swarmd.takeover.log.LoggedEntry;
import io.swarmd.takeover.log.SnapshotReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a swarm from a manager's directory (docs/reference/take-over.md, 3). */
public final class EngineSwarmReader {

  private static final String KEY = "swarm-node.key";

  private final EngineDirectory directory;
  private final KeyFile key;
  private final DataKeys dataKeys;

  private EngineSwarmReader(EngineDirectory directory, Optional<UnlockKey> unlock) {
    this.directory = directory;
    this.key = key(directory, unlock);
    try {
      this.dataKeys = DataKeys.of(key);
    } catch (IdentityException damaged) {
      throw damagedKey(directory, damaged);
    }
  }

  /**
   * Reads the committed state.
   *
   * @param unlock needed when the swarm is locked
   * @throws TakeOverException in one line: no manager's directory, locked, damaged
   */
  public static EngineSwarm read(Path path, Optional<UnlockKey> unlock) {
    try {
      return new EngineSwarmReader(EngineDirectory.of(path), unlock).read();
    } catch (DamagedFile damaged) {
      throw new TakeOverException(damaged.getMessage()
          + ": give another copy, or the directory of another manager of the swarm");
    } catch (IOException failure) {
      throw new TakeOverException(path + " cannot be read: " + FileFailure.of(failure));
    }
  }

  private static KeyFile key(EngineDirectory directory, Optional<UnlockKey> unlock) {
    try {
      return KeyFile.parse(directory.read(KEY), unlock);
    } catch (LockedException locked) {
      throw new TakeOverException(unlock.isPresent()
          ? "the swarm is locked with another key than that of --unlock-key: 'docker swarm unlock-key' shows it while a "
              + "manager runs"
          : "the swarm is locked: give its key with --unlock-key; 'docker swarm unlock-key' shows it while a manager runs");
    } catch (IdentityException damaged) {
      throw damagedKey(directory, damaged);
    }
  }

  private static TakeOverException damagedKey(EngineDirectory directory, IdentityException damage) {
    return new TakeOverException(directory.path().resolve("certificates").resolve(KEY) + " is damaged: " + damage.getMessage());
  }

  private EngineSwarm read() throws IOException {
    Optional<RunningEngine> running = EngineLock.holder(directory.log());
    Replay replay = new Replay(dataKeys);
    long snapshot = replaySnapshot(replay);
    LogTail log = LogReader.read(directory.log(), snapshot);
    List<LoggedEntry> settled = log.entries().stream().filter(logged -> logged.entry().getIndex() <= log.committed()).toList();
    settled.forEach(replay::apply);
    List<LoggedEntry> rest = log.entries().subList(settled.size(), log.entries().size());
    // A manager without others would commit its remaining entries itself at its next start.
    boolean alone = replay.managers().size() <= 1;
    if (alone) {
      rest.forEach(replay::apply);
    }
    Cluster cluster = replay.objects().stream().filter(stored -> stored.table() == Table.CLUSTER)
        .map(stored -> (Cluster) stored.object()).findFirst()
        .orElseThrow(() -> new TakeOverException(directory.path() + " holds no swarm yet: its manager never led"));
    // The log has the address from when its last file was started.
    RaftMember self = replay.managers().stream().filter(member -> member.getNodeId().equals(log.self().getNodeId()))
        .findFirst().orElse(log.self());
    return new EngineSwarm(cluster, replay.objects(), snapshot + (alone ? log.entries() : settled).size(),
        known(self), others(self, replay.managers()), directory.read("swarm-node.crt"), key,
        new EngineSwarm.State(running, log.unfinished(), alone ? 0 : rest.size()));
  }

  /** Starts with the newest snapshot and returns its last entry; 0 without one. */
  private long replaySnapshot(Replay replay) throws IOException {
    Optional<SnapshotReader.Found> found = SnapshotReader.newest(directory.snapshots());
    if (found.isEmpty()) {
      return 0;
    }
    Path file = found.get().file();
    ByteString open = dataKeys.open(found.get().snapshot().getData())
        .orElseThrow(() -> new DamagedFile(file, "it does not open with the keys in " + KEY));
    try {
      replay.begin(Snapshot.parseFrom(open));
    } catch (InvalidProtocolBufferException unreadable) {
      throw new DamagedFile(file, "it cannot be read");
    }
    return found.get().snapshot().getMetadata().getIndex();
  }

  private static KnownManager known(RaftMember member) {
    return new KnownManager(member.getNodeId(), member.getAddr());
  }

  /** A manager that is behind may know some managers only from its agent, and others only from its log. */
  private List<KnownManager> others(RaftMember self, List<RaftMember> members) {
    List<KnownManager> heard;
    try {
      heard = new ManagerListFile(directory.managers()).read();
    } catch (IdentityException unreadable) {
      throw new TakeOverException(unreadable.getMessage());
    }
    List<String> known = members.stream().map(RaftMember::getNodeId).toList();
    return Stream.concat(members.stream().map(EngineSwarmReader::known),
            heard.stream().filter(manager -> !known.contains(manager.nodeId())))
        .filter(manager -> !manager.nodeId().equals(self.getNodeId())).toList();
  }

  /** The directory in which an Engine stores its part of the swarm, {@code /var/lib/docker/swarm}. Only read. */
  private record EngineDirectory(Path path) {

    private static final String CERTIFICATES = "certificates";
    private static final String RAFT = "raft";
    /** Where the directory may be, below one that an administrator gave. */
    private static final List<String> SUBDIRECTORIES = List.of("swarm", "docker/swarm", "_data/swarm", "_data");
    private static final List<String> PARTS = List.of(CERTIFICATES, RAFT, "worker");
    private static final List<String> UNENCRYPTED = List.of("wal-v3", "snap-v3", "wal", "snap");

    /**
     * Checks that it is a manager's.
     *
     * @throws TakeOverException with what it is instead, and which directory to give
     */
    static EngineDirectory of(Path path) {
      Set<String> names = names(path);
      if (names.contains("swarmd.lock")) {
        throw new TakeOverException(path + " is a state directory of swarmd itself: give it with --state-dir");
      }
      if (!names.contains(CERTIFICATES)) {
        throw new TakeOverException(findNearby(path).map(right -> path + " is not the directory itself: give " + right)
            .orElse(path + " holds no swarm: give the directory of an Engine that manages one, usually "
                + "/var/lib/docker/swarm"));
      }
      EngineDirectory directory = new EngineDirectory(path);
      directory.requireManager(names);
      return directory;
    }

    private static Set<String> names(Path path) {
      try (Stream<Path> files = Files.list(path)) {
        return files.map(file -> file.getFileName().toString()).collect(Collectors.toSet());
      } catch (NotDirectoryException file) {
        throw new TakeOverException(path + " is a file: give the directory, usually /var/lib/docker/swarm");
      } catch (NoSuchFileException missing) {
        throw new TakeOverException("there is no directory " + path + ": an Engine keeps it, usually as "
            + "/var/lib/docker/swarm, while it is in a swarm");
      } catch (IOException unreadable) {
        throw unreadable(path, unreadable);
      }
    }

    private static TakeOverException unreadable(Path path, IOException failure) {
      return new TakeOverException(path + " cannot be read: " + FileFailure.of(failure)
          + (failure instanceof java.nio.file.AccessDeniedException ? ": run swarmd as root" : ""));
    }

    private static Optional<Path> findNearby(Path path) {
      Path whole = path.toAbsolutePath().normalize();
      return Stream.concat(SUBDIRECTORIES.stream().map(whole::resolve),
              PARTS.stream().anyMatch(whole::endsWith) ? Stream.ofNullable(whole.getParent()) : Stream.empty())
          .filter(other -> Files.isDirectory(other.resolve(CERTIFICATES))).findFirst();
    }

    private void requireManager(Set<String> names) {
      if (role() != Role.MANAGER || !names.contains(RAFT)) {
        throw new TakeOverException(path + " belongs to a worker: specify the directory of the swarm's last manager");
      }
      if (!Files.isDirectory(log())) {
        throw new TakeOverException(UNENCRYPTED.stream().anyMatch(old -> Files.exists(path.resolve(RAFT).resolve(old)))
            ? path + " was written by a very old Engine, without encryption: start Docker Engine 17.06 or newer with it once"
            : path + " lacks the manager's log, " + log());
      }
    }

    private Role role() {
      try {
        X509Certificate own = CertificateChain.parse(read("swarm-node.crt")).stream().findFirst()
            .orElseThrow(() -> new IdentityException("it holds no certificate"));
        return Role.among(CertificateSubject.of(own).units()).orElse(Role.WORKER);
      } catch (IdentityException damaged) {
        throw new TakeOverException(certificates().resolve("swarm-node.crt") + " is damaged: " + damaged.getMessage());
      }
    }

    private Path certificates() {
      return path.resolve(CERTIFICATES);
    }

    /** Reads a file beside the node's key. */
    byte[] read(String name) {
      Path file = certificates().resolve(name);
      try {
        return Files.readAllBytes(file);
      } catch (IOException failure) {
        throw unreadable(file, failure);
      }
    }

    Path log() {
      return path.resolve(RAFT).resolve("wal-v3-encrypted");
    }

    Path snapshots() {
      return path.resolve(RAFT).resolve("snap-v3-encrypted");
    }

    /** The file with the managers that this one knew. */
    Path managers() {
      return path.resolve("state.json");
    }
  }

  /** Finds the Engine that uses a directory: it holds locks on the files of its log. */
  private static final class EngineLock {

    private EngineLock() {}

    /** Requests a read lock, which changes nothing and is released at once. */
    static Optional<RunningEngine> holder(Path log) throws IOException {
      List<Path> segments;
      try (Stream<Path> files = Files.list(log)) {
        segments = files.filter(file -> file.toString().endsWith(".wal")).toList();
      }
      for (Path segment : segments) {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ);
            FileLock lock = file.tryLock(0, Long.MAX_VALUE, true)) {
          if (lock == null) {
            return Optional.of(RunningEngine.using(segment));
          }
        }
      }
      return Optional.empty();
    }
  }

  /** The objects and managers of a swarm, from a snapshot and the entries after it. */
  private static final class Replay {

    private final DataKeys keys;
    private final Map<Table<?>, Map<String, Message>> objects = new HashMap<>();
    private final Map<Long, RaftMember> managers = new TreeMap<>();

    Replay(DataKeys keys) {
      this.keys = keys;
    }

    void begin(Snapshot snapshot) {
      snapshot.getMembership().getMembersList().forEach(member -> managers.put(member.getRaftId(), member));
      StoreSnapshot store = snapshot.getStore();
      store.getAllFields().values().forEach(kind -> ((List<?>) kind).forEach(object -> put((Message) object)));
    }

    /** Applies a committed entry. Fields that it does not contain stay unchanged. */
    void apply(LoggedEntry logged) {
      ByteString open = keys.open(logged.entry().getData())
          .orElseThrow(() -> logged.damaged("does not open with the keys in swarm-node.key"));
      try {
        if (logged.entry().getType() == EntryType.EntryNormal) {
          InternalRaftRequest.parseFrom(open).getActionList().forEach(this::apply);
        } else {
          apply(ConfChange.parseFrom(open));
        }
      } catch (InvalidProtocolBufferException unreadable) {
        throw logged.damaged("cannot be read");
      }
    }

    private void apply(StoreAction action) {
      action.getAllFields().forEach((field, target) -> {
        if (target instanceof Message object) {
          if (action.getAction() == StoreActionKind.STORE_ACTION_REMOVE) {
            remove(object);
          } else {
            put(object);
          }
        }
      });
    }

    private void apply(ConfChange change) throws InvalidProtocolBufferException {
      if (change.getType() == ConfChangeType.ConfChangeRemoveNode) {
        managers.remove(change.getNodeId());
      } else {
        managers.put(change.getNodeId(), RaftMember.parseFrom(change.getContext()));
      }
    }

    private void put(Message object) {
      Table<?> table = Table.of(object);
      objects.computeIfAbsent(table, kind -> new TreeMap<>()).put(id(table, object), object);
    }

    private void remove(Message object) {
      Table<?> table = Table.of(object);
      objects.getOrDefault(table, Map.of()).remove(id(table, object));
    }

    @SuppressWarnings("unchecked")
    private static <T extends Message> String id(Table<T> table, Message object) {
      return table.id((T) object);
    }

    /** All objects, ordered by table and id. */
    List<Stored> objects() {
      List<Stored> all = new ArrayList<>();
      Table.ALL.forEach(table -> objects.getOrDefault(table, Map.of()).values()
          .forEach(object -> all.add(new Stored(table, object))));
      return all;
    }

    List<RaftMember> managers() {
      return List.copyOf(managers.values());
    }
  }
}
