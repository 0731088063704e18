package io.swarmd.agent.docker.data;

import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.agent.data.VolumeStamps;
import io.swarmd.api.v1.VolumeRecord;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.VolumeChecks;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps each stamp beside the volume's {@code _data}, where containers do not see it and the Engine deletes it with the volume.
 * If this process cannot write there, the stamp is in the state directory, and a recreated volume may pass for the old one.
 * So it is for a directory, which belongs to the owner of the machine.
 */
final class StampFiles implements VolumeStamps {
  private static final String NAME = VolumeChecks.STAMP_FILE;

  private final VolumeMoves moves;

  StampFiles(VolumeMoves moves) {
    this.moves = moves;
  }

  @Override
  public boolean exists(String name) throws IOException {
    // The Engine refuses a missing directory, unless it may create it.
    return VolumeNames.isDirectory(name) || find(name).isPresent();
  }

  private Optional<EngineVolumes.Volume> find(String name) throws IOException {
    Optional<EngineVolumes.Volume> found = moves.volumes().find(name);
    if (found.isEmpty()) {
      Files.deleteIfExists(inStateDirectory(name));
    }
    return found.filter(volume ->
        moves.recordOf(volume).filter(record -> record.getState() == VolumeRecord.State.PARTIAL).isEmpty());
  }

  @Override
  public Optional<VolumeStamp> read(String name) throws IOException {
    if (!moves.isOpen()) {
      return Optional.empty();
    }
    Stream<Path> places = VolumeNames.isDirectory(name) ? Stream.of(inStateDirectory(name))
        : find(name).stream().flatMap(volume -> Stream.concat(beside(volume).stream(), Stream.of(inStateDirectory(name))));
    Optional<Path> file = places.filter(Files::exists).findFirst();
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(VolumeStamp.parseFrom(Files.readAllBytes(file.get()))).filter(stamp -> !stamp.getIdentity().isEmpty());
    } catch (InvalidProtocolBufferException | NoSuchFileException unusable) {
      // The volume then counts as another one, which the operator can accept.
      return Optional.empty();
    }
  }

  @Override
  public void write(String name, VolumeStamp stamp) throws IOException {
    Optional<Path> beside = VolumeNames.isDirectory(name) ? Optional.empty()
        : beside(moves.volumes().find(name).orElseThrow(() -> new IOException("volume " + name + " was removed")));
    Path file = beside.orElseGet(() -> inStateDirectory(name));
    try {
      Files.createDirectories(file.getParent());
      DurableFile.write(file, stamp.toByteArray(), DurableFile.PRIVATE);
    } catch (IOException failure) {
      throw new IOException("cannot write " + file + ": " + failure.getMessage(), failure);
    }
    if (beside.isPresent()) {
      Files.deleteIfExists(inStateDirectory(name));
    }
  }

  private static Optional<Path> beside(EngineVolumes.Volume volume) {
    return Optional.of(Path.of(volume.directory()))
        .filter(data -> data.endsWith(EngineVolumes.DATA) && Files.isWritable(data.getParent()))
        .map(data -> data.resolveSibling(NAME));
  }

  private Path inStateDirectory(String name) {
    return moves.records().directory().resolve(NAME + "-" + Sha256.hex(name));
  }
}
