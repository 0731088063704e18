package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries of a tree, each directory before its contents. GNU find lists them, because it is fast from its first file on.
 *
 * @param error why some may be missing; else empty
 */
record FileListing(List<FileEntry> entries, String error) {

  /** More would need too much memory, and too long a pause. */
  static final int MAX_ENTRIES = 200_000;
  private static final int BUFFER_CHARS = 64 << 10;

  /** Leaves out sockets, which no backup has. */
  static FileListing of(Path root, Path errorFile) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("find", root.toString(), "!", "-type", "s", "-printf", FileEntry.FORMAT + "\\0");
    builder.environment().put("LC_ALL", "C");
    Process find = builder.redirectError(errorFile.toFile()).start();
    try (BufferedReader output = find.inputReader(ISO_8859_1)) {
      List<FileEntry> entries = read(output);
      int exitCode = find.onExit().join().exitValue();
      return new FileListing(entries, exitCode == 0 ? ""
          : new String(Files.readAllBytes(errorFile), UTF_8).lines().findFirst().orElse("find exited with " + exitCode));
    } finally {
      find.destroyForcibly();
    }
  }

  private static List<FileEntry> read(BufferedReader output) throws IOException {
    List<FileEntry> entries = new ArrayList<>();
    StringBuilder rest = new StringBuilder();
    char[] buffer = new char[BUFFER_CHARS];
    for (int length = output.read(buffer); length >= 0; length = output.read(buffer)) {
      rest.append(buffer, 0, length);
      int start = 0;
      for (int end = rest.indexOf("\0"); end >= 0; end = rest.indexOf("\0", start)) {
        entries.add(FileEntry.parse(rest.substring(start, end)));
        start = end + 1;
      }
      rest.delete(0, start);
      if (entries.size() > MAX_ENTRIES) {
        throw new TooLargeException("it has more than " + MAX_ENTRIES + " files");
      }
    }
    return entries;
  }
}
