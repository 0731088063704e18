package io.swarmd.agent.docker.data;

import io.swarmd.api.v1.VolumeRecord;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.digest.Sha256;
import io.swarmd.model.label.KnownLabels;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the records of volume copies, one file per volume. A change is on disk when its call returns. */
final class VolumeRecords {

  /** Labels a received volume with the task it was copied for. */
  static final String LABEL = KnownLabels.COPIED_FOR;

  private static final Logger log = LoggerFactory.getLogger(VolumeRecords.class);

  private final Path directory;
  private final Map<String, VolumeRecord> records = new ConcurrentHashMap<>();

  VolumeRecords(Path directory) {
    this.directory = directory;
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[0-9a-f]*")) {
        files.forEach(this::load);
      } catch (IOException failure) {
        throw new UncheckedIOException("cannot read " + directory, failure);
      }
    }
  }

  private void load(Path file) {
    try {
      VolumeRecord record = VolumeRecord.parseFrom(Files.readAllBytes(file));
      records.put(record.getVolume().getName(), record);
    } catch (IOException unreadable) {
      log.warn("{} is not readable, so its volume is neither replaced nor deleted: {}", file, unreadable.getMessage());
    }
  }

  /** Whether the record is about this volume, and not about an earlier one of its name. */
  static boolean describes(VolumeRecord record, EngineVolumes.Volume volume) {
    return record.getState() == VolumeRecord.State.GIVEN ? record.getCreatedAt().equals(volume.createdAt())
        : record.getTaskId().equals(volume.labels().get(LABEL));
  }

  Path directory() {
    return directory;
  }

  List<VolumeRecord> all() {
    return List.copyOf(records.values());
  }

  Optional<VolumeRecord> find(String volume) {
    return Optional.ofNullable(records.get(volume));
  }

  void put(VolumeRecord record) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      Directories.sync(directory.toAbsolutePath().getParent());
    }
    try {
      DurableFile.write(file(record.getVolume().getName()), record.toByteArray(), DurableFile.PRIVATE);
    } catch (IOException failure) {
      // The file may still exist. This record matches no volume, but ensures the file is removed before a task starts.
      records.putIfAbsent(record.getVolume().getName(), record.toBuilder().clearTaskId().clearCreatedAt()
          .setState(VolumeRecord.State.GIVEN).build());
      throw failure;
    }
    records.put(record.getVolume().getName(), record);
  }

  void remove(String volume) throws IOException {
    if (records.containsKey(volume)) {
      Files.deleteIfExists(file(volume));
      Directories.sync(directory);
      records.remove(volume);
    }
  }

  /** Names of volumes come from users, and may be too long for a file or lead out of the directory. */
  private Path file(String volume) {
    return directory.resolve(Sha256.hex(volume));
  }
}
