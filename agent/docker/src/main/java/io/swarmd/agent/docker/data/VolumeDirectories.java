package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.data.EngineVolumes.Volume;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.VolumeStepCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the files of volumes and directories. The Engine's directory of a volume holds {@code _data} and the stamp. */
record VolumeDirectories(Engine engine, EngineVolumes volumes) {

  private static final String UNREACHABLE =
      "swarmd cannot reach the files of the volume: it must run as root on the machine of its Engine";

  Volume existing(String name) throws IOException {
    return volumes.find(name).orElseThrow(() -> new IOException("its node has no volume " + name));
  }

  /** Empty for a volume whose files are in the Engine's directory. */
  Optional<DataFiles> hostPath(VolumeStepCall call) {
    String name = DataFiles.nameIn(call);
    return DataFiles.ofHostPath(name, volumes.find(name).map(Volume::options).orElse(call.getVolumeOptionsMap()));
  }

  /** The files to back up. */
  DataFiles files(VolumeStepCall call) throws IOException {
    Optional<DataFiles> hostPath = hostPath(call);
    if (hostPath.isEmpty()) {
      return new DataFiles(DataFiles.nameIn(call), of(existing(DataFiles.nameIn(call))).resolve(EngineVolumes.DATA), false);
    }
    engineRoot();
    if (!Files.exists(hostPath.get().path())) {
      throw new IOException("its node has no directory " + hostPath.get().path());
    }
    return hostPath.get();
  }

  Path engineRoot() throws IOException {
    Path root = Path.of(engine.json("/info").path("DockerRootDir").asText());
    requireReachable(root);
    return root;
  }

  private void requireReachable(Path directory) throws IOException {
    if (!engine.isOnThisMachine() || !VolumeFiles.canUse(directory)) {
      throw new IOException(UNREACHABLE);
    }
  }

  /** @throws IOException if restic cannot work on the volume's files */
  Path of(Volume volume) throws IOException {
    Path data = Path.of(volume.directory());
    if (!volume.isLocal()) {
      throw new IOException("the volume has another driver or the option device, so only a dump command can save it");
    }
    if (!data.endsWith(EngineVolumes.DATA)) {
      throw new IOException(UNREACHABLE);
    }
    requireReachable(data.getParent());
    return data.getParent();
  }
}
