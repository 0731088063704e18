package io.swarmd.images;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Archives of images that only this swarm has, out of reach of the Engine's pruning. A file's modification time is the image's
 * last use. Any thread may read and remove; one at a time may add.
 */
public final class RetainedImages {

  public static final long MAX_BYTES = 4L << 30;

  /** Below the usage at which managers prune images. */
  private static final double MAX_DISK_USAGE = 0.8;

  private final Path directory;
  private final InstantSource clock;
  private final LongSupplier spareBytes;

  RetainedImages(Path directory, InstantSource clock) throws IOException {
    this(directory, clock, () -> spareBytes(directory.toFile()));
  }

  /** @param spareBytes how much more the disk can take; negative if it needs space back */
  RetainedImages(Path directory, InstantSource clock, LongSupplier spareBytes) throws IOException {
    this.directory = Files.createDirectories(directory);
    this.clock = clock;
    this.spareBytes = spareBytes;
  }

  private static long spareBytes(File disk) {
    long used = disk.getTotalSpace() - disk.getFreeSpace();
    return (long) (MAX_DISK_USAGE * (used + disk.getUsableSpace())) - used;
  }

  /** The most recently used first. */
  public List<String> ids() {
    return files().stream().map(file -> Blob.ofHex(file.getName())).toList();
  }

  public Optional<Path> archive(String id) {
    return Optional.of(id).filter(Blob::isDigest).map(this::file).filter(Files::exists);
  }

  /** The limit for all archives together. */
  public long capacity() {
    return Math.min(MAX_BYTES, spareBytes.getAsLong() + files().stream().mapToLong(File::length).sum());
  }

  /** A hard link takes no space while the cache has the archive too. */
  void add(String id, Path cached) throws IOException {
    RecordFile.sync(cached);
    Files.createLink(file(id), cached);
    RecordFile.sync(directory);
  }

  void markUsed(String id) throws IOException {
    Files.setLastModifiedTime(file(id), FileTime.from(clock.instant()));
  }

  public void remove(String id) {
    archive(id).ifPresent(SavedImages::delete);
  }

  /** Deletes the least recently used archives that exceed the capacity. */
  public void trim() {
    long left = capacity();
    for (File file : files()) {
      if (file.length() > left) {
        SavedImages.delete(file.toPath());
      } else {
        left -= file.length();
      }
    }
  }

  private List<File> files() {
    return Stream.ofNullable(directory.toFile().listFiles()).flatMap(Stream::of)
        .sorted(Comparator.comparingLong(File::lastModified).reversed()).toList();
  }

  private Path file(String id) {
    return directory.resolve(Blob.hex(id));
  }
}
