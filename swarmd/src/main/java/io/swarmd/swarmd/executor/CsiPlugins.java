package io.swarmd.swarmd.executor;

import com.sun.security.auth.module.UnixSystem;
import io.swarmd.agent.docker.EnginePlugins;
import io.swarmd.csi.DriverDirectory;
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
  private static final Path DEFAULT_DIRECTORY = Path.of("/run/swarmd-csi");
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
    Optional.ofNullable(options.csiDirectory).or(() -> Optional.of(DEFAULT_DIRECTORY).filter(usual -> isRoot))
        .ifPresent(directory -> sources.add(open(directory)));
    return sources.isEmpty() ? NodeStorage.NONE : NodeDrivers.find(environment, sources);
  }

  private static DriverSource open(Path directory) {
    try {
      return DriverDirectory.open(directory);
    } catch (IOException unusable) {
      throw new InvalidOption("--csi-dir: the directory " + directory + " cannot be used: " + unusable.getMessage());
    }
  }
}
