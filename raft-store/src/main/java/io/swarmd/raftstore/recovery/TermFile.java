package io.swarmd.raftstore.recovery;

import io.swarmd.identity.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Ratis' file with the term and the vote.
 *
 * @param current the group's {@code current} directory
 */
public record TermFile(Path current) {
  private static final Pattern TERM = Pattern.compile("^term=(\\d{1,18})$", Pattern.MULTILINE);

  /** Returns 0 if the file is missing or damaged. */
  public long read() throws IOException {
    Matcher term = TERM.matcher(Files.exists(file()) ? Files.readString(file(), StandardCharsets.ISO_8859_1) : "");
    return term.find() ? Long.parseLong(term.group(1)) : 0;
  }

  /** Starts a term in which this manager has not voted. */
  public void write(long term) throws IOException {
    write(term, "");
  }

  /** A failure leaves the file as it was. */
  public void write(long term, String votedFor) throws IOException {
    String text = "term=" + term + "\nvotedFor=" + votedFor + "\n";
    DurableFile.write(file(), text.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
  }

  private Path file() {
    return current.resolve("raft-meta");
  }
}
