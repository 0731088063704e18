package io.swarmd.history.segment;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Files in a directory. They are never synced, which would compete with the Raft log for the disk. */
public record DiskFiles(Path directory) implements SegmentFiles {

  /** The last space on a disk is left to the Raft log. */
  private static final long RESERVED_MIB = 128;

  @Override
  public Map<String, Long> sizes() throws IOException {
    if (!Files.isDirectory(directory)) {
      return Map.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(Path::toFile).filter(File::isFile).collect(Collectors.toMap(File::getName, File::length));
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  @Override
  public byte[] read(String name, long offset, int maxBytes) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(directory.resolve(name).toFile(), "r")) {
      byte[] data = new byte[Math.clamp(file.length() - offset, 0, maxBytes)];
      file.seek(offset);
      file.readFully(data);
      return data;
    }
  }

  @Override
  public void append(String name, long offset, byte[] data) throws IOException {
    if (offset == 0 && !Files.isDirectory(directory)) {
      Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    File file = directory.resolve(name).toFile();
    if (file.length() != offset) {
      throw new IOException(file + " was changed by another program");
    }
    if (directory.toFile().getUsableSpace() < RESERVED_MIB << 20) {
      throw new IOException("less than " + RESERVED_MIB + " MiB are free at " + directory);
    }
    try (OutputStream out = new FileOutputStream(file, true)) {
      out.write(data);
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }
}
