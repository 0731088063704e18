package io.swarmd.simulation.storage;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.model.backup.DataSnapshots;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A restic repository in memory. The files of a volume are one number. */
final class SimulatedRepository {

  private record Files(String snapshot, String path) {}

  private final List<BackupSnapshot> snapshots = new ArrayList<>();
  private final Map<Files, Long> contents = new HashMap<>();
  private final Map<String, ByteString> manifests = new HashMap<>();

  List<BackupSnapshot> backups() {
    return DataSnapshots.expand(snapshots);
  }

  /** @param files by their paths in the snapshot */
  void add(BackupSnapshot snapshot, Map<String, Long> files, ByteString manifest) {
    snapshots.add(snapshot);
    files.forEach((path, content) -> contents.put(new Files(snapshot.getId(), path), content));
    manifests.put(snapshot.getId(), manifest);
  }

  boolean has(String snapshot) {
    return snapshots.stream().anyMatch(known -> known.getId().equals(snapshot));
  }

  /** Also of a snapshot that was removed. */
  Optional<Long> content(String snapshot, String path) {
    return Optional.ofNullable(contents.get(new Files(snapshot, path)));
  }

  ByteString manifest(String snapshot) {
    return manifests.get(snapshot);
  }

  void remove(Collection<String> ids) {
    snapshots.removeIf(snapshot -> ids.contains(snapshot.getId()));
  }
}
