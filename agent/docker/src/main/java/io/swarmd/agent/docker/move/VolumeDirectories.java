package io.swarmd.agent.docker.move;

import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.move.EngineVolumes.Volume;
import java.io.IOException;
import java.nio.file.Path;

/** Finds the Engine's directory of a volume, which holds {@code _data} and the stamp. */
record VolumeDirectories(Engine engine, EngineVolumes volumes) {

  Volume existing(String name) throws IOException {
    return volumes.find(name).orElseThrow(() -> new IOException("its node has no volume " + name));
  }

  /** @throws IOException if restic cannot work on the volume's files */
  Path of(Volume volume) throws IOException {
    Path data = Path.of(volume.directory());
    if (!volume.isLocal()) {
      throw new IOException("the volume has another driver or the option device, so only a dump command can save it");
    }
    if (!engine.isOnThisMachine() || !data.endsWith(EngineVolumes.DATA) || !VolumeFiles.canUse(data.getParent())) {
      throw new IOException("swarmd cannot reach the files of the volume: it must run as root on the machine of its Engine");
    }
    return data.getParent();
  }
}
