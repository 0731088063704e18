package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.SwapJournal.Phase;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.resource.Amounts;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Swaps the files of a directory, or of a volume that binds one, by copying them. */
record HostPathSwap(VolumeMoves moves, WritablePaths paths, VolumeStepCall call, DataFiles files, HostPathExchange exchange)
    implements Swap {

  static Swap of(VolumeMoves moves, WritablePaths paths, VolumeStepCall call, DataFiles files, Path spare) {
    VolumeRun run = call.getRun();
    Path incoming = (run.hasUndo() ? spare : VolumeExchange.download(spare)).resolve(EngineVolumes.DATA);
    return new HostPathSwap(moves, paths, call, files, new HostPathExchange(spare, incoming, run.getId()));
  }

  @Override
  public SwapJournal.Entry state() throws IOException {
    return exchange.state();
  }

  @Override
  public void begin() throws IOException {
    if (!Files.isDirectory(exchange.incoming())) {
      throw new IOException(VolumeRestores.NOT_STAGED);
    }
    Path path = paths.requireRestorable(files);
    files.requireUnused(paths.engine());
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

  @Override
  public void complete() throws IOException {
    if (state().phase() == Phase.REPLACING) {
      exchange.replace(paths.requireRestorable(files));
    }
    if (state().phase() == Phase.REPLACED) {
      stamp();
      exchange.finish();
    }
  }

  /** The stamp is not among the files, so the exchange has not replaced it. */
  private void stamp() throws IOException {
    String name = VolumeNames.local(call.getVolume());
    if (!moves.stamps().exists(name)) {
      moves.volumes().create(name, Map.of(), call.getVolumeOptionsMap());
    }
    Optional<VolumeStamp> restored = VolumeBackup.restoredStamp(call.getRun(), moves.stamps().read(name));
    if (restored.isPresent()) {
      moves.stamps().write(name, restored.get());
    }
  }

  @Override
  public void abort(String error) throws IOException {
    exchange.giveUp(error);
  }

  @Override
  public boolean replacedNothing() throws IOException {
    return !HostPathProbe.hasFiles(exchange.data());
  }
}
