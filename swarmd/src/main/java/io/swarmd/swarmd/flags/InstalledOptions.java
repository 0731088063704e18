package io.swarmd.swarmd.flags;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** Finds the flags of this machine's daemon, for other commands. */
public final class InstalledOptions {

  private static final Path INSTALLED = Path.of("/etc/swarmd/swarmd.conf");

  @Option(names = "--config-file", paramLabel = "FILE",
      description = "Configuration file of swarmd (default /etc/swarmd/swarmd.conf, if it exists)")
  Path configurationFile;

  @Option(names = {"-d", "--state-dir"}, paramLabel = "DIR", description = "State directory; overrides the configuration file")
  Path stateDirectory;

  /** The daemon's flags. */
  public Options read() {
    Path file = configurationFile != null ? configurationFile : Files.exists(INSTALLED) ? INSTALLED : null;
    List<String> own = stateDirectory == null ? List.of() : List.of("--state-dir", stateDirectory.toString());
    return Options.read(file == null ? own : ConfigurationFile.prependTo(file, own));
  }

  /** The daemon's state directory. If it was given explicitly, no file is read, so a broken one does no harm. */
  public Path stateDirectory() {
    return stateDirectory != null ? stateDirectory : read().stateDirectory;
  }
}
