package io.swarmd.agent.docker.data;

import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * Remembers the host paths that this node has sent or received. They belong to the machine's owner, so a move replaces only a
 * copy that nobody has changed since. Calls block.
 */
record CopiedPaths(Path records) {

  private static final String PARTIAL = "partial";

  /** Changes with any file, as nobody can set a change time. */
  static String fingerprint(Path path) throws IOException {
    Path real = path.toRealPath();
    BigInteger sum = BigInteger.ZERO;
    try (Stream<Path> tree = Files.walk(real)) {
      for (Path entry : (Iterable<Path>) tree::iterator) {
        String status = entry + " " + Files.getAttribute(entry, "unix:ctime", LinkOption.NOFOLLOW_LINKS);
        sum = sum.xor(new BigInteger(Sha256.hex(status), 16));
      }
    } catch (UncheckedIOException unreadable) {
      throw unreadable.getCause();
    }
    return sum.toString(16);
  }

  static boolean hasFiles(Path path) throws IOException {
    return Files.exists(path) && HostPathProbe.hasFiles(path.toRealPath());
  }

  private Path file(Path path) {
    return records.resolve("path-" + Sha256.hex(path.toString()));
  }

  private String read(Path path) throws IOException {
    return Files.exists(file(path)) ? Files.readString(file(path)) : "";
  }

  private void write(Path path, String state) throws IOException {
    Files.createDirectories(records);
    DurableFile.write(file(path), state.getBytes(StandardCharsets.UTF_8), DurableFile.PRIVATE);
  }

  void markPartial(Path path) throws IOException {
    write(path, PARTIAL);
  }

  /** @param moveId the move that has brought the copy; empty if it was sent */
  void markCopied(Path path, String moveId, String fingerprint) throws IOException {
    write(path, moveId + " " + fingerprint);
  }

  void forget(Path path) throws IOException {
    Files.deleteIfExists(file(path));
  }

  boolean isReceivedBy(Path path, String moveId) throws IOException {
    return read(path).startsWith(moveId + " ") && Files.exists(path) && isReplaceable(path);
  }

  boolean isReplaceable(Path path) throws IOException {
    String state = read(path);
    return state.equals(PARTIAL) || !hasFiles(path) || (!state.isEmpty() && state.endsWith(" " + fingerprint(path)));
  }

  /** The owner may have completed the copy by hand, so nothing is deleted. */
  void requireNotPartial(Path path) throws IOException {
    if (!read(path).equals(PARTIAL)) {
      return;
    }
    if (hasFiles(path)) {
      throw new IOException("a copy to " + path + " was interrupted: delete " + file(path) + " to use the files as they are");
    }
    forget(path);
  }
}
