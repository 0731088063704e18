package io.swarmd.images;

import io.swarmd.http.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * A tar archive on disk whose entries are read in place.
 *
 * @param entries where each file is, by its name
 */
record TarFile(Path path, Map<String, Entry> entries) {

  private static final int BUFFER = 1 << 18;
  private static final int MAX_LINKS = 10;
  private static final int MAX_FILES = 100_000;

  /** The position of a file in the archive. */
  record Entry(long offset, long size) {}

  /** Writes an archive to disk and indexes its files. */
  static TarFile write(InputStream tar, Path path) throws IOException {
    try (OutputStream file = Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.WRITE)) {
      Copying copy = new Copying(tar, file);
      try {
        Map<String, Entry> entries = read(copy);
        // The Engine closes the connection cleanly only if it is drained.
        tar.transferTo(OutputStream.nullOutputStream());
        return new TarFile(path, entries);
      } catch (IOException | IllegalArgumentException failure) {
        throw copy.ended ? new IOException("the Engine stopped while it saved the image", failure)
            : failure instanceof IOException unread ? unread : new IOException("a saved image is malformed", failure);
      }
    }
  }

  Optional<Entry> entry(String name) {
    return Optional.ofNullable(entries.get(name));
  }

  /** Opens a file of the archive at an offset. The caller closes it. */
  InputStream open(Entry entry, long offset) throws IOException {
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    channel.position(entry.offset() + offset);
    return BoundedInputStream.builder().setInputStream(Channels.newInputStream(channel))
        .setMaxCount(Math.max(0, entry.size() - offset)).get();
  }

  boolean beginsWith(Entry entry, byte[] bytes) throws IOException {
    try (InputStream file = open(entry, 0)) {
      return Arrays.equals(file.readNBytes(bytes.length), bytes);
    }
  }

  String text(Entry entry) throws IOException {
    try (InputStream file = open(entry, 0)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Copies what is read to the file, so that offsets in the file match those that the reader counts. */
  private static final class Copying extends BulkInputStream {

    private final InputStream input;
    private final OutputStream output;
    private long position;
    private boolean ended;

    Copying(InputStream input, OutputStream output) {
      this.input = input;
      this.output = output;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int taken = input.read(target, offset, length);
      ended |= taken < 0;
      if (taken > 0) {
        output.write(target, offset, taken);
        position += taken;
      }
      return taken;
    }
  }

  private static Map<String, Entry> read(Copying copy) throws IOException {
    Map<String, Entry> files = new HashMap<>();
    Map<String, String> links = new HashMap<>();
    TarArchiveInputStream tar = new TarArchiveInputStream(copy, StandardCharsets.UTF_8.name());
    byte[] buffer = new byte[BUFFER];
    for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
      if (entry.isSparse() || files.size() + links.size() >= MAX_FILES) {
        throw new IOException("a saved image has a sparse file, or more than " + MAX_FILES + " files");
      }
      if (entry.isSymbolicLink()) {
        links.put(entry.getName(), Path.of(entry.getName()).resolveSibling(entry.getLinkName()).normalize().toString());
      } else if (entry.isLink()) {
        links.put(entry.getName(), entry.getLinkName());
      } else if (!entry.isDirectory()) {
        files.put(entry.getName(), new Entry(copy.position, entry.getSize()));
      }
      // Skips in larger chunks than the library does.
      int taken;
      do {
        taken = tar.read(buffer);
      } while (taken > 0);
    }
    links.forEach((name, target) -> {
      String end = target;
      for (int i = 0; i < MAX_LINKS && links.containsKey(end); i++) {
        end = links.get(end);
      }
      Optional.ofNullable(files.get(end)).ifPresent(entry -> files.put(name, entry));
    });
    return Map.copyOf(files);
  }
}
