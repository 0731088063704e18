package io.swarmd.swarmd.swarmmode;

import io.swarmd.identity.file.DirectoryState;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.file.UsedFlags;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets {@code --force-new-cluster}, {@code --restore} and {@code --take-over} act once, until a start has omitted them. A flag
 * that was left in the configuration is ignored and not refused: after an unattended reboot, the quorum needs this manager.
 *
 * @param given the flags with their values, as they are recorded
 */
public record OneTimeFlags(UsedFlags record, List<String> given) {

  private static final Logger log = LoggerFactory.getLogger(OneTimeFlags.class);

  public static OneTimeFlags of(Options options) {
    List<String> given = new ArrayList<>();
    if (options.recovery.forceNewCluster) {
      given.add(DaemonArguments.FORCED);
    }
    options.recovery.backupFile().ifPresent(file -> given.add("--restore " + absolute(file)));
    if (options.takeOver.isRequested()) {
      given.add("--take-over " + absolute(options.takeOver.directory));
    }
    return new OneTimeFlags(new UsedFlags(options.stateDirectory), List.copyOf(given));
  }

  private static Path absolute(Path path) {
    return path.toAbsolutePath().normalize();
  }

  /**
   * Returns the daemon's arguments without these flags if all of them have acted before.
   *
   * @throws InvalidOption if the node has left its swarm since. Acting would bring back an old swarm, and ignoring the flags
   *     would create an empty one
   */
  public List<String> withoutUsed(List<String> arguments) {
    if (given.isEmpty() || !record.read().containsAll(given)) {
      return arguments;
    }
    String flags = String.join(" ", given);
    if (DirectoryState.of(record.directory()) instanceof DirectoryState.Empty) {
      throw new InvalidOption(flags + " was used before, and that node no longer exists: remove the flag, or delete "
          + record.file() + " to use it again");
    }
    log.warn("ignoring {}, which an earlier start has used: remove it. To use it again, first start once without it", flags);
    return DaemonArguments.forRestart(arguments);
  }

  /** To be called once, before the node starts. */
  public void begin() {
    if (!given.isEmpty() || record.exists()) {
      // The lock keeps a second daemon from changing the record of one that runs.
      try (StateDirectory _ = StateDirectory.open(record.directory())) {
        record.begin(given);
      }
    }
  }
}
