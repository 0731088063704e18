package io.swarmd.swarmd.executor;

import com.sun.security.auth.module.UnixSystem;
import io.swarmd.agent.docker.EnginePlugins;
import io.swarmd.csi.DriverFolder;
import io.swarmd.csi.DriverSource;
import io.swarmd.csi.NodeDrivers;
import io.swarmd.csi.NodeStorage;
import io.swarmd.loop.Environment;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the CSI plugins of this machine. */
public final class CsiPlugins {

  /** Not in the state directory: deleting that would delete the contents of volumes mounted there. */
  private static final Path USUAL_FOLDER = Path.of("/run/swarmd-csi");
  private static final long ROOT = 0;

  private CsiPlugins() {}

  /**
   * Only root can mount volumes. Other users get drivers only from an explicit directory.
   *
   * @throws InvalidOption if the given directory cannot be used
   */
  public static NodeStorage find(Environment environment, Options options, ExecutorChoice choice) {
    if (choice == ExecutorChoice.HOLLOW || options.ownExecutor.isPresent()) {
      return NodeStorage.NONE;
    }
    boolean isRoot = new UnixSystem().getUid() == ROOT;
    List<DriverSource> sources = new ArrayList<>();
    if (isRoot && options.engineAddress().startsWith("unix:")) {
      sources.add(new EnginePlugins(options.engineAddress()));
    }
    Optional.ofNullable(options.csiDirectory).or(() -> Optional.of(USUAL_FOLDER).filter(usual -> isRoot))
        .ifPresent(folder -> sources.add(open(folder)));
    return sources.isEmpty() ? NodeStorage.NONE : NodeDrivers.find(environment, sources);
  }

  private static DriverSource open(Path folder) {
    try {
      return DriverFolder.open(folder);
    } catch (IOException unusable) {
      throw new InvalidOption("--csi-dir: the directory " + folder + " cannot be used: " + unusable.getMessage());
    }
  }
}
