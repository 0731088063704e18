package io.swarmd.agent.docker.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.VolumeNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Where this node has the files of a volume or a directory.
 *
 * @param name that of its home
 * @param path a directory, or a single file that is mounted
 * @param isHostPath false for the Engine's own directory of a volume
 */
record DataFiles(String name, Path path, boolean isHostPath) {

  /** A backup holds a directory, so a single file gets this name in one. */
  static final String SINGLE_FILE = ".swarmd-single-file";

  /** A container with one of its mounts. */
  record Use(JsonNode container, JsonNode mount) {

    String containerId() {
      return container.path("Id").asText();
    }

    String containerName() {
      return container.path("Names").path(0).asText().replaceFirst("^/", "");
    }

    boolean writes() {
      return mount.path("RW").asBoolean(true);
    }

    boolean isPaused() {
      return container.path("State").asText().equals("paused");
    }

    boolean awaitsFirstHealthCheck() {
      return container.path("Status").asText().contains("health: starting");
    }

    /** Monitoring agents mount / and similar paths, but write no application's data. */
    boolean isOfApplicationPath() {
      return mount.path("Type").asText().equals("bind") && !HostPaths.isSystem(source());
    }

    String source() {
      return mount.path("Source").asText();
    }
  }

  /** A step names the home, under which the repository has its backups. */
  static String nameIn(VolumeStepCall call) {
    return VolumeNames.local(call.getVolume());
  }

  /** Empty for a volume that binds no directory by these options. */
  static Optional<DataFiles> ofHostPath(String name, Map<String, String> options) {
    return VolumeNames.hostPath(name, options).map(path -> new DataFiles(name, Path.of(path), true));
  }

  /** The mounts of all running containers. */
  static List<Use> allUses(Engine engine) {
    return uses(engine, "/containers/json");
  }

  static List<Use> uses(Engine engine, String query) {
    return engine.json(query).valueStream()
        .flatMap(container -> container.path("Mounts").valueStream().map(mount -> new Use(container, mount))).toList();
  }

  boolean isWrittenBy(Use use) {
    return use.writes() && (isVolumeOf(use) || (use.isOfApplicationPath() && HostPaths.overlap(use.source(), path.toString())));
  }

  /** A reader of a directory above it sees the new files, as it would after any other change. */
  private boolean isHeldBy(Use use) {
    return isWrittenBy(use) || isVolumeOf(use) || (use.isOfApplicationPath() && Path.of(use.source()).startsWith(path));
  }

  private boolean isVolumeOf(Use use) {
    return use.mount().path("Name").asText().equals(name);
  }

  void requireNoWriter(Engine engine) throws IOException {
    requireNone(allUses(engine).stream().filter(this::isWrittenBy).toList());
  }

  void requireUnused(Engine engine) throws IOException {
    requireNone(allUses(engine).stream().filter(this::isHeldBy).toList());
  }

  private void requireNone(List<Use> uses) throws IOException {
    if (!uses.isEmpty()) {
      throw new IOException("container " + uses.getFirst().containerName() + " runs with the "
          + (VolumeNames.isDirectory(name) ? "directory" : "volume") + ": stop it");
    }
  }
}
