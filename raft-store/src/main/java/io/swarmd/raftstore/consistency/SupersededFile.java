package io.swarmd.raftstore.consistency;

import io.swarmd.identity.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps a superseded manager from resuming after a restart, when it may not reach the new group.
 *
 * @param directory the manager's Raft directory
 */
public record SupersededFile(Path directory) {
  private static final Pattern CONTENT = Pattern.compile("(\\d{1,18}) (.+)");

  private Path file() {
    return directory.resolve("superseded");
  }

  public void write(SupersededException cause) throws IOException {
    String text = cause.term() + " " + cause.getMessage();
    DurableFile.write(file(), text.getBytes(StandardCharsets.ISO_8859_1), DurableFile.PRIVATE);
  }

  public void throwIfPresent() throws IOException {
    if (!Files.exists(file())) {
      return;
    }
    Matcher content = CONTENT.matcher(Files.readString(file(), StandardCharsets.ISO_8859_1));
    if (!content.matches()) {
      throw SupersededException.forced(0, "an unknown address");
    }
    throw new SupersededException(Long.parseLong(content.group(1)), content.group(2));
  }

  /** The term of the other group, or 0. */
  public long term() throws IOException {
    try {
      throwIfPresent();
      return 0;
    } catch (SupersededException superseded) {
      return superseded.term();
    }
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file());
  }
}
