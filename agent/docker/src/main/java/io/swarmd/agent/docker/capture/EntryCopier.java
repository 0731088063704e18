package io.swarmd.agent.docker.capture;

import io.swarmd.agent.system.ExtendedAttributes;
import io.swarmd.agent.system.SystemCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.roaringbitmap.RoaringBitmap;

/** Stages single entries for a {@link FileCapture}, and decides whether their times will show the next write. Calls block. */
final class EntryCopier {

  /** Writes within one tick of a file system's clock get the same time. */
  private static final Duration CLOCK_TICK = Duration.ofSeconds(1);

  private final Path source;
  private final RawPath sourceRoot;
  private final RawPath keptRoot;
  private final Path staged;
  private final ChangeFinder finder;
  /** A write to a mapped page sets the file's times only if the page was clean. On a tmpfs none ever is. */
  private final boolean hasReliableTimes;
  /** When all pages were clean. */
  private Optional<Instant> cleanAt = Optional.empty();
  private long lastNumber;

  EntryCopier(Path source, Path kept, Path staged, ChangeFinder finder) throws IOException {
    this.source = source;
    this.sourceRoot = RawPath.of(source);
    this.keptRoot = RawPath.of(kept);
    this.staged = staged;
    this.finder = finder;
    this.hasReliableTimes = !Files.getFileStore(source).type().equals("tmpfs");
  }

  private Path stagedFile(long number) {
    return staged.resolve(Long.toString(number));
  }

  /** The round no longer has this entry. */
  void discard(CopiedEntry copied) throws IOException {
    finder.forget(copied.entry().path());
    if (copied.staged() != 0) {
      Files.deleteIfExists(stagedFile(copied.staged()));
    }
  }

  /**
   * If it throws, the round has nothing at this path.
   *
   * @param linkTo as in {@link CopiedEntry}
   * @param comparesAll whether all blocks are compared, whatever the finder says
   */
  CopiedEntry copy(Optional<CopiedEntry> before, FileEntry entry, String linkTo, StagedFile.Pass pass, boolean comparesAll)
      throws IOException {
    boolean hasContents = entry.isRegularFile() && linkTo.isEmpty();
    Optional<CopiedEntry> continued = hasContents ? before.filter(CopiedEntry::hasOwnContents) : Optional.empty();
    if (before.isPresent() && continued.isEmpty()) {
      discard(before.get());
    }
    if (!linkTo.isEmpty()) {
      return new CopiedEntry(true, false, 0, "", linkTo, "", entry);
    }
    long number = continued.map(CopiedEntry::staged).filter(known -> known != 0).orElseGet(() -> ++lastNumber);
    try {
      return hasContents ? copyFile(continued, entry, number, pass, comparesAll) : copyOther(entry, number);
    } catch (IOException failure) {
      discard(new CopiedEntry(false, false, number, "", "", "", entry));
      throw failure;
    }
  }

  private CopiedEntry copyOther(FileEntry entry, long number) throws IOException {
    boolean settled = hasRested(entry) && hasReliableTimes;
    if (!entry.isDirectory()) {
      try (PinnedEntry pinned = new PinnedEntry(sourceRoot.resolve(entry.path()), entry)) {
        SpecialFiles.copy(pinned.path(), entry, stagedFile(number));
      }
    }
    return new CopiedEntry(settled, false, entry.isDirectory() ? 0 : number, "", "", attributes(entry), entry);
  }

  private CopiedEntry copyFile(Optional<CopiedEntry> before, FileEntry entry, long number, StagedFile.Pass pass,
      boolean comparesAll) throws IOException {
    String relative = entry.path();
    RawPath path = sourceRoot.resolve(relative);
    boolean hasBase = before.filter(CopiedEntry::hasBase).isPresent();
    RoaringBitmap blocks = before.isPresent() ? before.get().stagedBlocks() : new RoaringBitmap();
    Optional<RawPath> base = hasBase ? Optional.of(keptRoot.resolve(relative)) : Optional.empty();
    boolean settled;
    try (SourceFile file = new SourceFile(path, entry);
        StagedFile copy = new StagedFile(base, stagedFile(number), blocks, pass)) {
      settled = hasReliableTimes && settle(file, entry, pass.isPaused());
      boolean isBusy = !pass.isPaused() && before.filter(old -> !old.entry().equals(entry)).isPresent();
      ChangeFinder.Changes changes = finder.find(relative, file, isBusy);
      RoaringBitmap differing = copy.update(file, changes, comparesAll ? Blocks.all(changes.size()) : changes.candidates());
      differing.andNot(changes.candidates());
      if (!differing.isEmpty()) {
        // They may have been written since.
        ChangeFinder.Changes later = finder.find(relative, file, isBusy);
        copy.update(file, later, later.candidates());
        differing.andNot(later.candidates());
        if (RoaringBitmap.intersects(differing, Blocks.all(later.size()))) {
          finder.distrust(path.toPath().toString());
        }
      }
      if (!hasBase) {
        copy.staged();
      }
    }
    return new CopiedEntry(settled, hasBase, hasBase && blocks.isEmpty() ? 0 : number, CopiedEntry.serialized(blocks), "",
        attributes(entry), entry);
  }

  /** Returns whether the file has no dirty page, and its next write gets a later time. */
  private boolean settle(SourceFile file, FileEntry entry, boolean isPaused) throws IOException {
    if (cleanAt.isEmpty() && !isPaused) {
      cleanAt = Optional.of(Instant.now());
      SystemCalls.syncFileSystem(source.toString());
    }
    if (cleanAt.filter(time -> entry.changed().isBefore(time.minus(CLOCK_TICK))).isPresent()) {
      return true;
    }
    if (isPaused || !hasRested(entry)) {
      return false;
    }
    file.channel().force(false);
    return true;
  }

  private static boolean hasRested(FileEntry entry) {
    return entry.changed().isBefore(Instant.now().minus(CLOCK_TICK));
  }

  private String attributes(FileEntry entry) throws IOException {
    try (PinnedEntry pinned = new PinnedEntry(sourceRoot.resolve(entry.path()), entry)) {
      return CopiedEntry.serialized(ExtendedAttributes.read(pinned.path().bytes()));
    }
  }

  CopiedEntry add(FileEntry entry, byte[] content) throws IOException {
    Files.write(stagedFile(++lastNumber), content);
    return new CopiedEntry(false, false, lastNumber, "", "", "", entry);
  }
}
