package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.EngineVolumes.Volume;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.model.backup.VolumeBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Swaps the files of a volume in the Engine's directory, in one step. */
record VolumeSwap(VolumeMoves moves, VolumeDirectories directories, String name, VolumeRun run, VolumeExchange exchange)
    implements Swap {

  /** Empty if the spare is gone. Between the renames of an exchange, the Engine may know only one of three names. */
  static Optional<Swap> of(VolumeMoves moves, VolumeDirectories directories, String name, VolumeRun run) throws IOException {
    Optional<Volume> either = moves.volumes().find(run.getSpare()).or(() -> moves.volumes().find(name))
        .or(() -> moves.volumes().find("." + run.getSpare())).filter(Volume::isLocal);
    if (either.isEmpty()) {
      return Optional.empty();
    }
    Path sibling = directories.of(either.get());
    VolumeExchange exchange = new VolumeExchange(sibling.resolveSibling(name), sibling.resolveSibling(run.getSpare()));
    return Optional.of(new VolumeSwap(moves, directories, name, run, exchange));
  }

  /** A disk that is mounted or linked there would leave with the old files. */
  static void requireExchangeable(Path volume, Path spare) throws IOException {
    Path data = volume.resolve(EngineVolumes.DATA);
    if (Files.exists(data) && !Files.getAttribute(data, "unix:dev").equals(Files.getAttribute(spare, "unix:dev"))) {
      throw new IOException(data + " is on another file system than the Engine's other volumes");
    }
  }

  @Override
  public SwapJournal.Entry state() throws IOException {
    if (exchange.finishRenames()) {
      // An Engine that started between the renames has missed one of them.
      moves.volumes().create(name, Map.of());
      moves.volumes().create(run.getSpare(), Map.of());
    }
    return exchange.state(run.getId());
  }

  @Override
  public void begin() throws IOException {
    moves.discardPartial(name);
    moves.exclusively(name, this::swap);
  }

  private void swap() throws IOException {
    moves.requireUnused(directories.existing(run.getSpare()));
    if (!run.hasUndo() && !exchange.hasDownload() && !exchange.isPrepared(run.getId())) {
      throw new IOException(VolumeRestores.NOT_STAGED);
    }
    Volume volume = moves.volumes().create(name, Map.of());
    requireExchangeable(directories.of(volume), exchange.spare());
    moves.requireUnused(volume);
    moves.forget(name);
    Optional<VolumeStamp> stamp = VolumeBackup.restoredStamp(run, moves.stamps().read(name));
    if (stamp.isPresent()) {
      moves.stamps().write(run.getSpare(), stamp.get());
    }
    exchange.prepare(run.getId());
    if (!run.hasUndo()) {
      exchange.installDownload();
    }
    exchange.exchange();
  }

  @Override
  public void complete() {
    // The exchange has changed the files and the journal at once.
  }

  @Override
  public void abort(String error) throws IOException {
    exchange.abort(run.getId(), error);
  }

  @Override
  public boolean replacedNothing() throws IOException {
    if (moves.stamps().read(run.getSpare()).isPresent()) {
      return false;
    }
    try (Stream<Path> files = Files.list(exchange.spare().resolve(EngineVolumes.DATA))) {
      return files.findAny().isEmpty();
    } catch (NoSuchFileException gone) {
      return true;
    }
  }
}
