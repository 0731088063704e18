package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.EngineVolumes.Volume;
import io.swarmd.agent.docker.data.SwapJournal.Phase;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.restic.Cancellation;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the files of a home: FETCH stages the new ones in a spare volume, and SWAP exchanges the two. Both are safe to repeat
 * at any time. Calls block and are thread-safe.
 */
final class VolumeRestores {

  static final String NOT_STAGED = "the fetched files are gone";

  private static final Logger log = LoggerFactory.getLogger(VolumeRestores.class);

  private final VolumeMoves moves;
  private final VolumeDirectories directories;
  private final WritablePaths paths;

  VolumeRestores(Engine engine, VolumeMoves moves, Optional<MountedDisks> disks) {
    this.moves = moves;
    this.paths = new WritablePaths(engine, disks);
    this.directories = new VolumeDirectories(engine, moves.volumes());
  }

  void fetch(VolumeStepCall call, Restic restic) throws IOException {
    VolumeRun run = call.getRun();
    restic.cancellation().check();
    Optional<DataFiles> hostPath = directories.hostPath(call);
    if (hostPath.isPresent()) {
      paths.requireRestorable(hostPath.get());
    }
    moves.exclusively(run.getSpare(), () -> {
      Path spare = directories.of(moves.volumes().create(run.getSpare(), Map.of()));
      if (hasBegun(run, spare) || (hostPath.isEmpty() && hasBegun(run, spare.resolveSibling(DataFiles.nameIn(call))))) {
        return;
      }
      Optional<Volume> present = hostPath.isEmpty() ? moves.volumes().find(DataFiles.nameIn(call)) : Optional.empty();
      if (present.isPresent()) {
        VolumeSwap.requireExchangeable(directories.of(present.get()), spare);
      }
      stage(run, spare, restic);
    });
  }

  private static boolean hasBegun(VolumeRun run, Path volume) throws IOException {
    return new SwapJournal(volume).of(run.getId()).phase() != Phase.NEW;
  }

  private static void stage(VolumeRun run, Path spare, Restic restic) throws IOException {
    Path download = VolumeExchange.download(spare);
    // An earlier process may have fetched a part.
    Path partial = spare.resolve("fetching");
    Directories.deleteTree(partial);
    if (Files.exists(download)) {
      DurableFile.rename(download, partial);
      Directories.deleteTree(partial);
    }
    restic.restore(run.getSnapshot(), partial);
    if (!Files.isDirectory(partial.resolve(EngineVolumes.DATA), LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException("the backup does not hold the files of a volume");
    }
    SystemCalls.syncFileSystem(partial.toString());
    DurableFile.rename(partial, download);
  }

  /**
   * Returns an error only if the files are unchanged and will stay so.
   *
   * @throws IOException if the outcome cannot be determined now
   */
  VolumeStepAnswer swap(VolumeStepCall call, Cancellation cancellation) throws IOException {
    VolumeRun run = call.getRun();
    Optional<Swap> found = swapOf(call);
    if (found.isEmpty()) {
      return VolumeStepAnswer.newBuilder().setError("its node has no volume " + run.getSpare()).build();
    }
    Swap swap = found.get();
    Optional<VolumeStepAnswer> refusal = swap.state().phase() == Phase.NEW ? begin(swap, run, cancellation) : Optional.empty();
    if (refusal.isPresent()) {
      return refusal.get();
    }
    swap.complete();
    SwapJournal.Entry end = swap.state();
    if (end.phase() == Phase.ABORTED) {
      return VolumeStepAnswer.newBuilder()
          .setError(end.error().isEmpty() ? "its node gave up before it replaced the files" : end.error()).build();
    }
    String name = DataFiles.nameIn(call);
    if (Files.exists(moves.sentRecord(name))) {
      moves.sentFiles(name).noteRestore();
    }
    log.info("{} is restored from volume {}", VolumeNames.describe(name), run.getSpare());
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder().setReplacedNothing(swap.replacedNothing());
    moves.stamps().read(name).ifPresent(answer::setStamp);
    return answer.build();
  }

  private Optional<Swap> swapOf(VolumeStepCall call) throws IOException {
    Optional<DataFiles> hostPath = directories.hostPath(call);
    if (hostPath.isEmpty()) {
      return VolumeSwap.of(moves, directories, DataFiles.nameIn(call), call.getRun());
    }
    Optional<Volume> spare = moves.volumes().find(call.getRun().getSpare()).filter(Volume::isLocal);
    return spare.isEmpty() ? Optional.empty()
        : Optional.of(HostPathSwap.of(moves, paths, call, hostPath.get(), directories.of(spare.get())));
  }

  /** Returns the failure, if it came before any change. */
  private Optional<VolumeStepAnswer> begin(Swap swap, VolumeRun run, Cancellation cancellation) throws IOException {
    try {
      cancellation.check();
      if (run.hasUndo()) {
        moves.guard().require(run.getUndo());
      }
      swap.begin();
    } catch (IOException | RuntimeException failure) {
      if (swap.state().phase() == Phase.NEW) {
        VolumeStepAnswer refusal = VolumeSteps.failed(failure);
        abort(swap, refusal.getError());
        return Optional.of(refusal);
      }
    }
    return Optional.empty();
  }

  private static void abort(Swap swap, String error) {
    try {
      swap.abort(error);
    } catch (IOException goneOrFull) {
      // The tasks must not wait for disk space. This process remembers the result, and no call outlives it.
      log.debug("the end of a restore was not recorded", goneOrFull);
    }
  }
}
