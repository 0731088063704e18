package io.swarmd.agent.docker.engine;

import io.swarmd.agent.exec.TemporaryFailure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Since 27.4, an Engine opens all rotated files of a log for each read, and leaves it to its garbage collector to close them.
 * That may take two minutes, in which deleted files keep their space: polling a log that rotates quickly would fill the disk.
 */
public final class LeakedLogFiles {

  private static final Logger log = LoggerFactory.getLogger(LeakedLogFiles.class);
  private static final int FIRST_AFFECTED_API = 47;
  /** Go collects garbage before it writes this profile. Engines serve it also without their debug mode. */
  private static final String COLLECT_GARBAGE = "/debug/pprof/heap?gc=1";

  private LeakedLogFiles() {}

  /** Makes the Engine close the files of finished reads; blocks. A failure only leaves them open for longer. */
  public static void close(Engine engine) {
    try {
      if (engine.api().filter(api -> api.minor() >= FIRST_AFFECTED_API).isPresent()) {
        engine.open(COLLECT_GARBAGE).close();
      }
    } catch (EngineRefusal | TemporaryFailure failure) {
      log.debug("the Engine may keep rotated log files open", failure);
    }
  }
}
