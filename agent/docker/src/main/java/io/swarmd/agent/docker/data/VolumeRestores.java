package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.capture.TooLargeException;
import io.swarmd.agent.docker.data.EngineVolumes.Volume;
import io.swarmd.agent.docker.data.SwapJournal.Phase;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.Download;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.resource.Amounts;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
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

  /** Stages all parts, or throws. */
  void fetch(VolumeStepCall call, StepContext step) throws IOException {
    step.cancellation().check();
    Map<Path, List<Download>> spares = new LinkedHashMap<>();
    for (VolumeStepCall part : call.getPartsList()) {
      prepareSpare(part).ifPresent(spare -> spares.put(spare, part.getDownloadsList()));
    }
    if (spares.isEmpty()) {
      return;
    }
    // The spare volumes are all on one disk, so their files can be moved there.
    Path first = spares.keySet().iterator().next();
    moves.exclusively(first.getFileName().toString(), () -> {
      try (NodeBudget.Admission _ = step.admit(NodeBudget.Lane.URGENT)) {
        stage(call, spares, first.resolve("fetching"), step);
      }
    });
  }

  /** Empty if the part's swap has begun. */
  private Optional<Path> prepareSpare(VolumeStepCall part) throws IOException {
    VolumeRun run = part.getRun();
    Optional<DataFiles> hostPath = directories.hostPath(part);
    if (hostPath.isPresent()) {
      paths.requireRestorable(hostPath.get());
    }
    Path spare = directories.of(moves.volumes().create(run.getSpare(), Map.of()));
    if (hasBegun(run, spare) || (hostPath.isEmpty() && hasBegun(run, spare.resolveSibling(DataFiles.nameIn(part))))) {
      return Optional.empty();
    }
    Optional<Volume> present = hostPath.isEmpty() ? moves.volumes().find(DataFiles.nameIn(part)) : Optional.empty();
    if (present.isPresent()) {
      VolumeSwap.requireExchangeable(directories.of(present.get()), spare);
    }
    return Optional.of(spare);
  }

  private static boolean hasBegun(VolumeRun run, Path volume) throws IOException {
    return new SwapJournal(volume).of(run.getId()).phase() != Phase.NEW;
  }

  private void stage(VolumeStepCall call, Map<Path, List<Download>> spares, Path partial, StepContext step) throws IOException {
    // An earlier process may have fetched a part.
    Directories.deleteTree(partial);
    for (Path spare : spares.keySet()) {
      if (Files.exists(VolumeExchange.download(spare))) {
        DurableFile.rename(VolumeExchange.download(spare), partial);
        Directories.deleteTree(partial);
      }
    }
    Downloads downloads = Downloads.of(spares.values(), step);
    long bytes = downloads.bytes();
    try (NodeBudget.Admission _ = step.budget().reserve(bytes, partial.getParent(), moves.backups().copies())) {
      step.report(Amounts.bytes(bytes));
      for (String snapshot : downloads.snapshots()) {
        downloads.fetch(snapshot, partial);
      }
      Path assembled = partial.resolve("assembled");
      for (Path spare : spares.keySet()) {
        Path own = Files.createDirectories(assembled.resolve(spare.getFileName()));
        Downloads.assemble(spares.get(spare), partial, own.resolve(EngineVolumes.DATA));
      }
      SystemCalls.syncFileSystem(partial.toString());
      for (Path spare : spares.keySet()) {
        DurableFile.rename(assembled.resolve(spare.getFileName()), VolumeExchange.download(spare));
      }
    } catch (TooLargeException full) {
      throw new IOException("node " + call.getNodeName() + " " + full.getMessage() + " for the download", full);
    } finally {
      Directories.deleteTree(partial);
    }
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
