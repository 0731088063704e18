package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarmd.identity.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The copy of one volume or directory, as its last round has left it.
 *
 * @param directory without links
 */
public record KeptCopy(Path directory) {

  /**
   * @param version changes whenever the files do; empty if there is no copy
   * @param size of its regular files
   * @param allocatedBytes the disk space of the original
   */
  public record Facts(String version, long size, long allocatedBytes) {}

  /** A directory or a single file, as the original is. */
  public Path data() {
    return directory.resolve("data");
  }

  Path listing() {
    return directory.resolve("listing");
  }

  public Facts facts() throws IOException {
    try {
      String[] fields = Files.readString(directory.resolve("facts")).split(" ", -1);
      return new Facts(fields[0], Long.parseLong(fields[1]), Long.parseLong(fields[2]));
    } catch (NoSuchFileException none) {
      return new Facts("", 0, 0);
    }
  }

  void write(Facts facts) throws IOException {
    String text = facts.version() + " " + facts.size() + " " + facts.allocatedBytes();
    DurableFile.write(directory.resolve("facts"), text.getBytes(UTF_8), DurableFile.PRIVATE);
  }
}
