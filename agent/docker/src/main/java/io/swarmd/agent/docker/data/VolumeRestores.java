package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.EngineVolumes.Volume;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.restic.Cancellation;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps FETCH and SWAP of a restore or its undo. Both are safe to repeat at any time. Calls block and are thread-safe. */
final class VolumeRestores {

  private static final Logger log = LoggerFactory.getLogger(VolumeRestores.class);

  private final VolumeMoves moves;
  private final VolumeDirectories directories;
  private final HostPathRestores hostPaths;

  VolumeRestores(Engine engine, VolumeMoves moves, Optional<MountedDisks> disks) {
    this.moves = moves;
    this.hostPaths = new HostPathRestores(engine, moves, disks);
    this.directories = new VolumeDirectories(engine, moves.volumes());
  }

  void fetch(VolumeStepCall call, Restic restic) throws IOException {
    VolumeRun run = call.getRun();
    restic.cancellation().check();
    Optional<DataFiles> hostPath = directories.hostPath(call);
    if (hostPath.isPresent()) {
      hostPaths.requireRestorable(hostPath.get());
    }
    moves.exclusively(run.getSpare(), () -> {
      Path spare = directories.of(moves.volumes().create(run.getSpare(), Map.of()));
      VolumeExchange exchange =
          new VolumeExchange(hostPath.isPresent() ? spare : spare.resolveSibling(DataFiles.nameIn(call)), spare);
      if (exchange.hasSwapped(run.getId()) || exchange.isPrepared(run.getId()) || exchange.isAborted(run.getId())
          || new HostPathExchange(spare, exchange.download(), run.getId()).phase() != HostPathExchange.Phase.NEW) {
        return;
      }
      Optional<Volume> present = hostPath.isEmpty() ? moves.volumes().find(DataFiles.nameIn(call)) : Optional.empty();
      if (present.isPresent()) {
        requireExchangeable(present.get(), spare);
      }
      // An earlier process may have fetched a part.
      Path partial = spare.resolve("fetching");
      Directories.deleteTree(partial);
      if (Files.exists(exchange.download())) {
        DurableFile.rename(exchange.download(), partial);
        Directories.deleteTree(partial);
      }
      restic.restore(run.getSnapshot(), partial);
      if (!Files.isDirectory(partial.resolve(EngineVolumes.DATA), LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException("the backup does not hold the files of a volume");
      }
      SystemCalls.syncFileSystem(partial.toString());
      DurableFile.rename(partial, exchange.download());
    });
  }

  /** A disk that is mounted or linked there would leave with the old files. */
  private void requireExchangeable(Volume volume, Path spare) throws IOException {
    Path data = directories.of(volume).resolve(EngineVolumes.DATA);
    if (Files.exists(data) && !Files.getAttribute(data, "unix:dev").equals(Files.getAttribute(spare, "unix:dev"))) {
      throw new IOException(data + " is on another file system than the Engine's other volumes");
    }
  }

  /**
   * Returns an error only if the volume is unchanged and will stay so.
   *
   * @throws IOException if the outcome cannot be determined now
   */
  VolumeStepAnswer swap(VolumeStepCall call, Cancellation cancellation) throws IOException {
    Optional<DataFiles> hostPath = directories.hostPath(call);
    if (hostPath.isEmpty()) {
      return swapVolume(DataFiles.nameIn(call), call.getRun(), cancellation);
    }
    Optional<Volume> spare = moves.volumes().find(call.getRun().getSpare()).filter(Volume::isLocal);
    return spare.isEmpty() ? spareMissing(call.getRun())
        : hostPaths.swap(call, hostPath.get(), directories.of(spare.get()), cancellation);
  }

  private static VolumeStepAnswer spareMissing(VolumeRun run) {
    return VolumeStepAnswer.newBuilder().setError("its node has no volume " + run.getSpare()).build();
  }

  private VolumeStepAnswer swapVolume(String name, VolumeRun run, Cancellation cancellation) throws IOException {
    Optional<Volume> either = moves.volumes().find(run.getSpare()).or(() -> moves.volumes().find(name))
        .or(() -> moves.volumes().find("." + run.getSpare())).filter(Volume::isLocal);
    if (either.isEmpty()) {
      return spareMissing(run);
    }
    Path sibling = directories.of(either.get());
    VolumeExchange exchange = new VolumeExchange(sibling.resolveSibling(name), sibling.resolveSibling(run.getSpare()));
    if (!isDone(name, run, exchange)) {
      try {
        cancellation.check();
        moves.discardPartial(name);
        moves.exclusively(name, () -> exchange(name, run, exchange));
      } catch (IOException | RuntimeException failure) {
        if (!isDone(name, run, exchange)) {
          abort(run, exchange);
          return VolumeSteps.failed(failure);
        }
      }
    }
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder()
        .setReplacedNothing(moves.stamps().read(run.getSpare()).isEmpty() && isEmpty(exchange.spare()));
    moves.stamps().read(name).ifPresent(answer::setStamp);
    return answer.build();
  }

  private boolean isDone(String name, VolumeRun run, VolumeExchange exchange) throws IOException {
    if (exchange.finishRenames()) {
      // An Engine that started between the renames has missed one of them.
      moves.volumes().create(name, Map.of());
      moves.volumes().create(run.getSpare(), Map.of());
    }
    // Release 0.4 kept no journal, and left the emptied directory of the download.
    boolean swappedBeforeUpgrade = !run.hasUndo() && Files.exists(exchange.download()) && !exchange.hasDownload()
        && !exchange.isPrepared(run.getId()) && !exchange.isAborted(run.getId());
    return swappedBeforeUpgrade || exchange.hasSwapped(run.getId());
  }

  private void exchange(String name, VolumeRun run, VolumeExchange exchange) throws IOException {
    if (exchange.isAborted(run.getId())) {
      throw new IOException("its node gave up before it replaced the files");
    }
    moves.requireUnused(directories.existing(run.getSpare()));
    if (run.hasUndo()) {
      moves.guard().require(run.getUndo());
    } else if (!exchange.hasDownload() && !exchange.isPrepared(run.getId())) {
      throw new IOException("the fetched files are gone");
    }
    Volume volume = moves.volumes().create(name, Map.of());
    requireExchangeable(volume, exchange.spare());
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
    log.info("volume {} is restored from volume {}", name, run.getSpare());
  }

  private static void abort(VolumeRun run, VolumeExchange exchange) {
    try {
      exchange.abort(run.getId());
    } catch (IOException goneOrFull) {
      // The tasks must not wait for disk space. This process remembers the result, and no call outlives it.
      log.debug("the end of a restore was not recorded", goneOrFull);
    }
  }

  private static boolean isEmpty(Path volume) throws IOException {
    try (Stream<Path> files = Files.list(volume.resolve(EngineVolumes.DATA))) {
      return files.findAny().isEmpty();
    } catch (NoSuchFileException gone) {
      return true;
    }
  }
}
