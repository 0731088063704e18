package io.swarmd.agent.docker.capture;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The entries of a tree, in a file. GNU find lists them, because it is fast from its first file on, and sort needs little memory
 * for any number.
 *
 * @param error why some may be missing; else empty
 */
record FileListing(Path file, String error) {

  static final String NAME = "found";

  /** The unit of {@code %b}. */
  private static final int SECTOR_BYTES = 512;

  /** Leaves out sockets, which no backup has. */
  static FileListing of(Path root, Path workDirectory) throws IOException {
    Path file = workDirectory.resolve(NAME);
    Path errors = workDirectory.resolve("errors");
    Files.deleteIfExists(errors);
    List<ProcessBuilder> programs = List.of(
        new ProcessBuilder("find", root.toString(), "!", "-type", "s", "-printf", "%b " + FileEntry.FORMAT + "\\0"),
        new ProcessBuilder("sort", "--zero-terminated", "--field-separator= ", "--key=" + (FileEntry.PATH_FIELD + 1),
            "--buffer-size=16M", "--temporary-directory=" + workDirectory).redirectOutput(file.toFile()));
    programs.forEach(program ->
        program.redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile())).environment().put("LC_ALL", "C"));
    List<Process> running = ProcessBuilder.startPipeline(programs);
    try {
      running.getFirst().getOutputStream().close();
      if (running.getLast().waitFor() != 0) {
        throw new IOException("the files cannot be listed: " + firstLine(errors));
      }
      return new FileListing(file, running.getFirst().waitFor() == 0 ? "" : firstLine(errors));
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("swarmd is stopping");
    } finally {
      running.forEach(Process::destroyForcibly);
    }
  }

  private static String firstLine(Path errors) throws IOException {
    try (InputStream text = Files.newInputStream(errors)) {
      return new String(text.readNBytes(1 << 10), UTF_8).lines().findFirst().orElse("find or sort has failed");
    }
  }

  ListingFile.Reader<FileEntry> entries() throws IOException {
    return new ListingFile.Reader<>(file, line -> new FileEntry(line.substring(line.indexOf(' ') + 1)), FileEntry::path);
  }

  /** The disk space that the files take, without their holes. */
  long allocatedBytes() throws IOException {
    long sectors = 0;
    try (ListingFile.Reader<String> lines = new ListingFile.Reader<>(file, line -> line, line -> line)) {
      for (Optional<String> line = lines.take(); line.isPresent(); line = lines.take()) {
        int space = line.get().indexOf(' ');
        FileEntry entry = new FileEntry(line.get().substring(space + 1));
        sectors += Math.ceilDiv(Long.parseLong(line.get(), 0, space, 10), entry.isDirectory() ? 1 : Math.max(1, entry.links()));
      }
    }
    return sectors * SECTOR_BYTES;
  }
}
