package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.DataFiles.Use;
import io.swarmd.agent.docker.engine.Engine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds the real path of a directory that this node may write to for a move, a restore or a deploy. Calls block. */
record WritablePaths(Engine engine, Optional<MountedDisks> disks) {

  /** Returns the path without links, or throws why no restore may replace it. */
  Path requireRestorable(DataFiles files) throws IOException {
    requireMounted(files);
    return RestorablePath.resolve(files.path(), ofContainers(), HostPathProbe.ofThisMachine());
  }

  /** Returns the path without links, for writing single files. */
  Path followLinks(DataFiles files) throws IOException {
    requireMounted(files);
    return RestorablePath.followLinks(files.path(), ofContainers());
  }

  private void requireMounted(DataFiles files) throws IOException {
    if (disks.isPresent()) {
      disks.get().requireMounted(files.path());
    }
  }

  /** Also of the containers that have stopped, as the tasks have for a restore. */
  private List<Path> ofContainers() throws IOException {
    return DataFiles.uses(engine, "/containers/json?all=1").stream()
        .filter(use -> use.writes() && use.isOfApplicationPath()).map(Use::source).map(Path::of).toList();
  }
}
