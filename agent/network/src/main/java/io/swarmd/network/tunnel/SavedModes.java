package io.swarmd.network.tunnel;

import io.swarmd.identity.file.DurableFile;
import io.swarmd.network.tunnel.PublicPeers.Mode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the modes of peers on disk, so that neither a restart nor a reboot returns encrypted traffic to clear text. Each line has
 * a node id and a mode. Methods block. Not thread-safe.
 */
final class SavedModes {

  private static final Logger log = LoggerFactory.getLogger(SavedModes.class);

  private final Path file;
  private Optional<Map<String, Mode>> stored;
  private boolean failing;

  SavedModes(Path file) {
    this.file = file;
    this.stored = read(file);
  }

  /** Returns empty if no daemon has written the file. */
  Optional<Map<String, Mode>> stored() {
    return stored;
  }

  /** Peers that a damaged file lacks count as new, so their traffic goes through the tunnel. */
  private static Optional<Map<String, Mode>> read(Path file) {
    Map<String, Mode> modes = new HashMap<>();
    try {
      for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
        Stream.of(Mode.values()).filter(mode -> line.endsWith(" " + mode))
            .forEach(mode -> modes.put(line.substring(0, line.indexOf(' ')), mode));
      }
    } catch (NoSuchFileException neverWritten) {
      return Optional.empty();
    } catch (IOException unreadable) {
      log.warn("cannot use the list of encrypted peers in {}: {}", file, unreadable.toString());
    }
    return Optional.of(modes);
  }

  /** Writes only changes. After a failure, the next call tries again. */
  void save(Map<String, Mode> modes) {
    if (stored.equals(Optional.of(modes))) {
      return;
    }
    String text = modes.keySet().stream().sorted().map(id -> id + " " + modes.get(id) + "\n").collect(Collectors.joining());
    try {
      DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
      stored = Optional.of(modes);
      failing = false;
    } catch (IOException failure) {
      if (!failing) {
        log.warn("cannot use the list of encrypted peers in {}: {}", file, failure.toString());
      }
      failing = true;
    }
  }
}
