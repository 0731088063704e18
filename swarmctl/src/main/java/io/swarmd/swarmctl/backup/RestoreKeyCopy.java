package io.swarmd.swarmctl.backup;

import io.swarmd.swarmctl.cluster.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** The client's copy of the key that decrypts a swarm's automatic backups. */
public final class RestoreKeyCopy {

  private RestoreKeyCopy() {}

  /**
   * Saves it as {@code cluster backup-keys} prints it, and returns the file. That is named after the swarm and is outside its
   * context, which a later swarm may take over. The key never changes, so an existing file is kept.
   */
  public static Path save(Path dockerHome, String swarmId, Supplier<String> restoreKey) throws IOException {
    Path file = Files.createDirectories(dockerHome.resolve("swarmd")).resolve(checked(swarmId, "\\w+") + ".keys");
    if (!Files.exists(file)) {
      String line = "export RESTORE_KEY='" + checked(restoreKey.get(), "[\\w+/=-]+") + "'\n";
      try (AtomicFile copy = AtomicFile.create(file)) {
        copy.write(line.getBytes(StandardCharsets.US_ASCII));
        copy.keep();
      }
    }
    return file;
  }

  /** One becomes a path, and a shell reads the other. */
  private static String checked(String received, String pattern) throws IOException {
    if (!received.matches(pattern)) {
      throw new IOException("the manager has sent an invalid id or key");
    }
    return received;
  }
}
