package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.DataFiles.Use;
import io.swarmd.agent.docker.data.HostPathExchange.Phase;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.resource.Amounts;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The step SWAP for a directory, or for a volume that binds one. It is safe to repeat at any time. Calls block. */
record HostPathRestores(Engine engine, VolumeMoves moves, Optional<MountedDisks> disks) {

  private static final Logger log = LoggerFactory.getLogger(HostPathRestores.class);

  /** Returns the path without links, or throws why no restore may replace it. */
  Path requireRestorable(DataFiles files) throws IOException {
    requireMounted(files);
    return RestorablePath.resolve(files.path(), writablePaths(), HostPathProbe.ofThisMachine());
  }

  /** Returns the path without links, for writing single files. */
  Path followLinks(DataFiles files) throws IOException {
    requireMounted(files);
    return RestorablePath.followLinks(files.path(), writablePaths());
  }

  private void requireMounted(DataFiles files) throws IOException {
    if (disks.isPresent()) {
      disks.get().requireMounted(files.path());
    }
  }

  /** Also of the containers that have stopped, as the tasks have for a restore. */
  private List<Path> writablePaths() throws IOException {
    return DataFiles.uses(engine, "/containers/json?all=1").stream()
        .filter(use -> use.writes() && use.isOfApplicationPath()).map(Use::source).map(Path::of).toList();
  }

  /**
   * Returns an error only if the path is unchanged and will stay so.
   *
   * @throws IOException if the outcome cannot be determined now
   */
  VolumeStepAnswer swap(VolumeStepCall call, DataFiles files, Path spare, Cancellation cancellation) throws IOException {
    VolumeRun run = call.getRun();
    Path incoming = (run.hasUndo() ? spare : new VolumeExchange(spare, spare).download()).resolve(EngineVolumes.DATA);
    HostPathExchange exchange = new HostPathExchange(spare, incoming, run.getId());
    if (exchange.phase() == Phase.NEW) {
      try {
        cancellation.check();
        begin(call, files, exchange);
      } catch (IOException | RuntimeException failure) {
        if (exchange.phase() == Phase.NEW) {
          giveUp(exchange, failure);
          return VolumeSteps.failed(failure);
        }
      }
    }
    if (exchange.phase() == Phase.REPLACING) {
      exchange.replace(requireRestorable(files));
    }
    if (exchange.phase() == Phase.ABORTED) {
      return VolumeStepAnswer.newBuilder().setError(exchange.error()).build();
    }
    if (exchange.phase() == Phase.REPLACED) {
      stamp(call);
      exchange.finish();
      log.info("{} is restored from volume {}", VolumeNames.describe(files.name()), run.getSpare());
    }
    VolumeStepAnswer.Builder answer = VolumeStepAnswer.newBuilder().setReplacedNothing(!HostPathProbe.hasFiles(exchange.data()));
    moves.stamps().read(files.name()).ifPresent(answer::setStamp);
    return answer.build();
  }

  private static void giveUp(HostPathExchange exchange, Exception cause) {
    try {
      exchange.giveUp(String.valueOf(cause.getMessage()));
    } catch (IOException full) {
      // The tasks must not wait for disk space. This process remembers the result, and no call outlives it.
      log.debug("the end of a restore was not recorded", full);
    }
  }

  private void begin(VolumeStepCall call, DataFiles files, HostPathExchange exchange) throws IOException {
    if (call.getRun().hasUndo()) {
      moves.guard().require(call.getRun().getUndo());
    }
    if (!Files.isDirectory(exchange.incoming())) {
      throw new IOException("the fetched files are gone");
    }
    Path path = requireRestorable(files);
    files.requireUnused(engine);
    if (Files.exists(path) && Files.isDirectory(path) == HostPathFiles.isSingleFile(exchange.incoming())
        && HostPathProbe.hasFiles(path)) {
      throw new IOException(path + (Files.isDirectory(path) ? " is a directory, and the backup is of a file"
          : " is a file, and the backup is of a directory"));
    }
    requireRoom(path, exchange.incoming());
    exchange.saveOldFiles(path, moves.stamps().read(files.name()).map(VolumeStamp::toByteArray));
  }

  private static void requireRoom(Path path, Path incoming) throws IOException {
    Path existing = path;
    while (!Files.exists(existing)) {
      existing = existing.getParent();
    }
    if (Files.getAttribute(existing, "unix:dev").equals(Files.getAttribute(incoming, "unix:dev"))) {
      return;
    }
    long missing = size(incoming) - size(path) - Files.getFileStore(existing).getUsableSpace();
    if (missing > 0) {
      throw new IOException("the disk of " + path + " lacks " + Amounts.bytes(missing) + " for the restored files");
    }
  }

  private static long size(Path files) throws IOException {
    return BackupScan.run(files, Optional.empty(), new Cancellation());
  }

  /** The stamp is not among the files, so the exchange has not replaced it. */
  private void stamp(VolumeStepCall call) throws IOException {
    String name = VolumeNames.local(call.getVolume());
    if (!moves.stamps().exists(name)) {
      moves.volumes().create(name, Map.of(), call.getVolumeOptionsMap());
    }
    Optional<VolumeStamp> restored = VolumeBackup.restoredStamp(call.getRun(), moves.stamps().read(name));
    if (restored.isPresent()) {
      moves.stamps().write(name, restored.get());
    }
  }
}
