package io.swarmd.agent.docker.capture;

import io.swarmd.agent.system.ExtendedAttributes;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.resource.Amounts;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies a directory or a file in passes, of which only the last needs the writers paused (docs/reference/volume-backups.md,
 * "Pause mode"). Contents are stored by inode, and become a tree only afterwards: writers may put a link where a directory was,
 * and no pass must write through it. Calls block.
 */
public final class FileCapture {

  /** Writes within one tick of a file system's clock get the same time. */
  private static final Duration CLOCK_TICK = Duration.ofSeconds(1);
  private static final long MAX_RESERVED_BYTES = 1L << 30;
  private static final int MAX_ONLINE_ATTEMPTS = 20;

  private enum Pass { LIVE, ONLINE, PAUSED }

  /** @param settled whether any later write changes the entry */
  private record Copy(FileEntry entry, boolean settled, Map<String, String> attributes) {}

  /** The result of an {@link #onlinePass}. */
  public static final class OnlineCopy {
    private final Predicate<String> paths;
    private final List<FileEntry> entries;

    private OnlineCopy(Predicate<String> paths, List<FileEntry> entries) {
      this.paths = paths;
      this.entries = entries;
    }
  }

  private final Path source;
  private final Path contents;
  private final Path errorFile;
  private final Map<String, Copy> copies = new ConcurrentHashMap<>();
  /**
   * A write to a mapped page sets the file's times only if the page was clean. At this time, all were. On a tmpfs they never are.
   */
  private final Instant cleanAt;
  private final boolean hasReliableTimes;
  private List<FileEntry> entries = List.of();
  private OnlineCopy kept = new OnlineCopy(_ -> false, List.of());

  /** @param workDirectory is created; the caller deletes it */
  public FileCapture(Path source, Path workDirectory) throws IOException {
    this.source = source.toRealPath();
    this.contents = Files.createDirectories(workDirectory.resolve("contents"));
    this.errorFile = workDirectory.resolve("errors");
    this.hasReliableTimes = !Files.getFileStore(this.source).type().equals("tmpfs");
    this.cleanAt = Instant.now();
    SystemCalls.syncFileSystem(this.source.toString());
  }

  /** Copies what has changed, while the writers run. A file that cannot be read is left to the next pass. */
  public void livePass(Cancellation cancellation) throws IOException {
    for (FileEntry entry : outdated(FileListing.of(source, errorFile))) {
      cancellation.check();
      try {
        copy(entry, Pass.LIVE, cancellation);
      } catch (IOException changedMeanwhile) {
        copies.put(entry.key(), new Copy(entry, false, Map.of()));
        requireRoom(0);
      }
    }
    // To pause and unpause a container, the Engine syncs files. That must not wait for this copy.
    SystemCalls.syncFileSystem(contents.toString());
  }

  /** Reads each file at these relative paths once, while the writers run. It repeats only what has vanished or was replaced. */
  public OnlineCopy onlinePass(Predicate<String> paths, Cancellation cancellation) throws IOException {
    Set<String> read = new HashSet<>();
    String error = "";
    for (int attempt = 0; attempt < MAX_ONLINE_ATTEMPTS; attempt++) {
      FileListing listing = FileListing.of(source, errorFile);
      error = listing.error();
      for (FileEntry entry : outdated(listing)) {
        cancellation.check();
        try {
          if (paths.test(entry.path()) && !(copies.containsKey(entry.key()) && read.contains(entry.key() + entry.path()))) {
            copy(entry, Pass.ONLINE, cancellation);
            read.add(entry.key() + entry.path());
          }
        } catch (IOException changedMeanwhile) {
          error = String.valueOf(changedMeanwhile.getMessage());
          copies.put(entry.key(), new Copy(entry, false, Map.of()));
        }
      }
      if (error.isEmpty()) {
        return new OnlineCopy(paths, listing.entries().stream().filter(entry -> paths.test(entry.path())).toList());
      }
    }
    throw new IOException("not all files can be read: " + error);
  }

  /** Makes later passes leave those paths as they were copied. Call this at most once, directly after that pass. */
  public void keep(OnlineCopy copied) throws IOException {
    // Their inodes may be reused for files that later passes copy.
    for (FileEntry entry : copied.entries) {
      Copy copy = copies.remove(entry.key());
      if (copy != null) {
        copies.put(entry.kept().key(), copy);
        if (!entry.isDirectory()) {
          Files.move(contents.resolve(entry.key()), contents.resolve(entry.kept().key()));
        }
      } else if (!copies.containsKey(entry.kept().key())) {
        throw new IOException(entry.path() + " has a hard link outside of the database");
      }
    }
    kept = new OnlineCopy(copied.paths, copied.entries.stream().map(FileEntry::kept).toList());
  }

  /** Copies the rest. Nothing may write to the source meanwhile. */
  public void lastPass(Cancellation cancellation) throws IOException {
    FileListing listing = FileListing.of(source, errorFile);
    if (!listing.error().isEmpty()) {
      throw new IOException("not all files can be read: " + listing.error());
    }
    try {
      outdated(listing).parallelStream().forEach(entry -> copyPaused(entry, cancellation));
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
    entries = Stream.concat(notKept(listing), kept.entries.stream()).toList();
  }

  private Stream<FileEntry> notKept(FileListing listing) {
    return listing.entries().stream().filter(entry -> !kept.paths.test(entry.path()));
  }

  private void copyPaused(FileEntry entry, Cancellation cancellation) {
    try {
      copy(entry, Pass.PAUSED, cancellation);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns one entry for each inode whose copy may differ from it. */
  private List<FileEntry> outdated(FileListing listing) throws IOException {
    Map<String, FileEntry> byKey = new LinkedHashMap<>();
    notKept(listing).forEach(entry -> byKey.putIfAbsent(entry.key(), entry));
    Set<String> keptKeys = kept.entries.stream().map(FileEntry::key).collect(Collectors.toSet());
    for (String key : List.copyOf(copies.keySet())) {
      if (!byKey.containsKey(key) && !keptKeys.contains(key)) {
        copies.remove(key);
        Files.deleteIfExists(contents.resolve(key));
      }
    }
    List<FileEntry> outdated = byKey.values().stream().filter(entry -> !isCurrent(entry)).toList();
    requireRoom(outdated.stream().mapToLong(this::growth).sum());
    return outdated;
  }

  private boolean isCurrent(FileEntry entry) {
    Copy copy = copies.get(entry.key());
    return copy != null && copy.settled() && copy.entry().equals(entry);
  }

  private long growth(FileEntry entry) {
    Copy copy = copies.get(entry.key());
    return Math.max(0, entry.size() - (copy == null ? 0 : copy.entry().size()));
  }

  /** The copy usually shares its disk with the applications, which must not find it full. */
  private void requireRoom(long bytes) throws IOException {
    FileStore disk = Files.getFileStore(contents);
    long needed = bytes + Math.min(MAX_RESERVED_BYTES, disk.getTotalSpace() / 20);
    long free = disk.getUsableSpace();
    if (free < needed) {
      throw new TooLargeException("its local copy needs " + Amounts.bytes(needed) + " of disk space, and "
          + Amounts.bytes(free) + " is free");
    }
  }

  private void copy(FileEntry entry, Pass pass, Cancellation cancellation) throws IOException {
    RawPath path = RawPath.of(source).resolve(entry.path());
    boolean settled = entry.changed().isBefore(cleanAt.minus(CLOCK_TICK));
    if (entry.isRegularFile()) {
      try (FileChannel file = SourceFiles.open(path, entry)) {
        if (pass == Pass.LIVE && !settled && hasRested(entry)) {
          file.force(false);
          settled = true;
        }
        FileContents.update(file, contents.resolve(entry.key()), pass == Pass.PAUSED, cancellation);
      }
    } else {
      settled = hasRested(entry);
      if (!entry.isDirectory()) {
        SourceFiles.copySpecial(path, entry, contents.resolve(entry.key()));
      }
    }
    copies.put(entry.key(), new Copy(entry, settled && hasReliableTimes, ExtendedAttributes.read(path.bytes())));
  }

  private static boolean hasRested(FileEntry entry) {
    return entry.changed().isBefore(Instant.now().minus(CLOCK_TICK));
  }

  /** Whether the source was a file, and not a directory. Call this after the last pass. */
  public boolean isFile() {
    return !entries.getFirst().isDirectory();
  }

  /** Creates the copy at a path that does not exist. Call this once, after the last pass. */
  public void build(Path target) throws IOException {
    RawPath root = RawPath.of(target);
    List<FileEntry> parentsFirst = entries.stream().sorted(Comparator.comparing(FileEntry::path)).toList();
    Set<String> directories = new HashSet<>();
    for (FileEntry entry : parentsFirst) {
      // Kept entries are of an earlier listing, so a parent could be a link.
      if (!entry.path().isEmpty() && !directories.contains(entry.parent())) {
        throw new IOException("the directory of " + entry.path() + " was replaced during the copy");
      }
      Path path = root.resolve(entry.path()).toPath();
      if (entry.isDirectory()) {
        directories.add(entry.path());
        Files.createDirectory(path);
      } else {
        Files.createLink(path, contents.resolve(entry.key()));
      }
    }
    Directories.deleteTree(contents);
    for (FileEntry entry : parentsFirst.reversed()) {
      FileMetadata.apply(root.resolve(entry.path()), entry, copies.get(entry.key()).attributes());
    }
  }
}
