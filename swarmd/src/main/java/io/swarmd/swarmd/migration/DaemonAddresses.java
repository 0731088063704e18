package io.swarmd.swarmd.migration;

import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.swarmd.flags.KnownAddress;
import io.swarmd.swarmd.flags.Options;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Saves the addresses on the daemon's command line with those of {@code docker swarm init} or {@code join}, which 0.1 did not.
 * They were most likely the same as now, unless the machine has moved.
 */
final class DaemonAddresses implements FileMigration {

  private static final String LISTEN = "--listen-remote-api";
  private static final String ADVERTISE = "--advertise-remote-api";

  @Override
  public String name() {
    return "daemon-addresses";
  }

  @Override
  public void migrate(StateDirectory directory, Options options) throws IOException {
    Path chosen = directory.path().resolve("engine-api.flags");
    Path saved = directory.path().resolve("engine-api.daemon-flags");
    if (Files.exists(chosen) && !Files.exists(saved) && KnownAddress.isLocal(ownHost(chosen))) {
      String text = options.given(List.of(LISTEN, ADVERTISE, "--data-path-addr")).entrySet().stream()
          .map(flag -> flag.getKey() + "\n" + flag.getValue() + "\n").collect(Collectors.joining());
      DurableFile.write(saved, text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
    }
  }

  /** The file has a flag and its value on alternate lines. Its reader handles damage, so this accepts any bytes. */
  private static String ownHost(Path chosen) throws IOException {
    List<String> words = Files.readAllLines(chosen, StandardCharsets.ISO_8859_1);
    int flag = words.indexOf(words.contains(ADVERTISE) ? ADVERTISE : LISTEN);
    return flag < 0 || flag + 1 == words.size() ? "" : words.get(flag + 1).replaceAll(":\\d+$|[\\[\\]]", "");
  }
}
