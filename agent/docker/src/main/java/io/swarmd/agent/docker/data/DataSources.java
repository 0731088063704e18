package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.VolumeStamp;
import io.swarmd.api.v1.VolumeStepCall;
import java.io.IOException;
import java.util.Optional;

/** Finds the files that a backup reads, and checks that they are those of the home. Calls block. */
record DataSources(Engine engine, VolumeMoves moves, Optional<MountedDisks> disks) {

  void requireClaimed(VolumeStepCall part) throws IOException {
    if (part.hasClaim() && moves.isOpen()) {
      moves.guard().require(part.getClaim());
    }
  }

  DataFiles files(VolumeStepCall part) throws IOException {
    requireClaimed(part);
    DataFiles files = new VolumeDirectories(engine, moves.volumes()).files(part);
    if (files.isHostPath() && disks.isPresent()) {
      disks.get().requireMounted(files.path());
    }
    return files;
  }

  Optional<VolumeStamp> stamp(VolumeStepCall part) throws IOException {
    return moves.stamps().read(DataFiles.nameIn(part));
  }
}
