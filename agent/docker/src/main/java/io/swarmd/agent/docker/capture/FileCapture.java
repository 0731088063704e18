package io.swarmd.agent.docker.capture;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.restic.Cancellation;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One volume's or directory's part of a {@link Round}. It finds in passes how the files differ from their kept copy, and only the
 * last pass needs the writers paused (docs/reference/volume-backups.md, "The kept copy"). A pass writes to numbered files only:
 * writers may put a link where a directory was, and nothing must be written through it. Calls block.
 */
public final class FileCapture {

  private static final int MAX_ONLINE_ATTEMPTS = 20;

  private final KeptCopy copy;
  private final Path source;
  private final Path directory;
  private final ChangeFinder finder;
  private final DiskRoom room;
  private final EntryCopier copier;
  /** The paths that later passes leave as they are. */
  private Predicate<String> frozen = _ -> false;
  private boolean isFrozen;
  private boolean comparesAll;
  private boolean hasPlan;
  /** If a pass throws, the plan no longer describes the staged files. */
  private boolean isInPass;
  private boolean isTouched;
  private long allocatedBytes;

  /**
   * @param source without links
   * @param comparesAll whether the first pass trusts neither the times of files nor the finder
   */
  FileCapture(KeptCopy copy, Path source, Path directory, ChangeFinder finder, DiskRoom room, boolean comparesAll)
      throws IOException {
    this.copy = copy;
    this.source = source;
    this.directory = directory;
    this.finder = finder;
    this.room = room;
    this.comparesAll = comparesAll;
    this.copier = new EntryCopier(source, copy.data(), Files.createDirectories(directory.resolve(CopyUpdate.STAGED)), finder);
  }

  /** Whether the work of the last pass follows from what was written, and not from the size of the files. */
  public boolean isTraced() {
    return finder.isTracing();
  }

  /**
   * Copies what has changed, while the writers run. A file that cannot be read is left to the next pass.
   *
   * @return false if the files were as copied when the pass began, and until it saw each
   */
  public boolean livePass(Cancellation cancellation) throws IOException {
    PassResult result = pass(false, cancellation);
    if (result.hasChanges) {
      // To pause and unpause a container, the Engine syncs files. That must not wait for this copy.
      SystemCalls.syncFileSystem(directory.toString());
    }
    return result.hasChanges || !result.error.isEmpty() || isFrozen;
  }

  /** Reads each file while the writers run. It is repeated only if one was replaced meanwhile. */
  public void onlinePass(Cancellation cancellation) throws IOException {
    String error = "";
    for (int attempt = 0; attempt < MAX_ONLINE_ATTEMPTS; attempt++) {
      error = pass(false, cancellation).error;
      if (error.isEmpty()) {
        return;
      }
    }
    throw new IOException("not all files can be read: " + error);
  }

  /** Makes later passes leave these relative paths as the last one has copied them. */
  public void freeze(Predicate<String> paths) {
    frozen = paths;
    isFrozen = true;
  }

  /** Copies the rest. Nothing may write to the source meanwhile. */
  public void lastPass(Cancellation cancellation) throws IOException {
    String error = pass(true, cancellation).error;
    if (!error.isEmpty()) {
      throw new IOException("not all files can be read: " + error);
    }
  }

  private static final class PassResult {
    private boolean hasChanges;
    /** Why a file that exists may be missing. */
    private String error = "";
  }

  private PassResult pass(boolean isPaused, Cancellation cancellation) throws IOException {
    if (isInPass) {
      throw new IOException("an earlier pass over the files did not finish");
    }
    isInPass = true;
    FileListing listing = FileListing.of(source, directory);
    if (!hasPlan) {
      allocatedBytes = listing.allocatedBytes();
      room.require(Math.max(0, allocatedBytes - copy.facts().allocatedBytes()));
    }
    PassResult result = new PassResult();
    result.error = listing.error();
    Path next = directory.resolve("next");
    try (ListingFile.Reader<CopiedEntry> known = plan(); ListingFile.Reader<FileEntry> found = listing.entries();
        OutputStream plan = ListingFile.create(next); Arena arena = Arena.ofConfined()) {
      StagedFile.Pass pass = StagedFile.Pass.of(arena, isPaused, room::used, cancellation);
      HardLinks links = new HardLinks();
      ListingFile.merge(known, found, (path, before, entry) -> {
        Optional<CopiedEntry> after = frozen.test(path) ? before : update(before, entry, links, pass, result);
        if (after.isPresent()) {
          ListingFile.write(after.get(), plan);
        }
      });
    }
    replacePlan(next);
    isInPass = false;
    isTouched |= result.hasChanges;
    comparesAll = false;
    return result;
  }

  private ListingFile.Reader<CopiedEntry> plan() throws IOException {
    return hasPlan ? ListingFile.read(directory.resolve(CopyUpdate.PLAN), UnaryOperator.identity())
        : ListingFile.read(copy.listing(), CopiedEntry::applied);
  }

  /** Renaming over a file would make ext4 write the new one to the disk first. */
  private void replacePlan(Path next) throws IOException {
    Files.deleteIfExists(directory.resolve(CopyUpdate.PLAN));
    Files.move(next, directory.resolve(CopyUpdate.PLAN));
    Files.deleteIfExists(directory.resolve(FileListing.NAME));
    hasPlan = true;
  }

  private Optional<CopiedEntry> update(Optional<CopiedEntry> before, Optional<FileEntry> found, HardLinks links,
      StagedFile.Pass pass, PassResult result) throws IOException {
    if (found.isEmpty()) {
      result.hasChanges = true;
      copier.discard(before.orElseThrow());
      return Optional.empty();
    }
    FileEntry entry = found.get();
    String linkTo = links.earlierPathOf(entry);
    boolean isCurrent =
        before.filter(old -> old.settled() && old.entry().equals(entry) && old.linkTo().equals(linkTo)).isPresent();
    if (isCurrent && !(comparesAll && before.get().hasOwnContents())) {
      return before;
    }
    result.hasChanges = true;
    pass.cancellation().check();
    try {
      return Optional.of(copier.copy(before, entry, linkTo, pass, comparesAll));
    } catch (TooLargeException full) {
      throw full;
    } catch (IOException changedMeanwhile) {
      pass.cancellation().check();
      room.require(0);
      if (pass.isPaused() || Files.exists(RawPath.of(source).resolve(entry.path()).toPath(), NOFOLLOW_LINKS)) {
        result.error = String.valueOf(changedMeanwhile.getMessage());
      }
      return Optional.empty();
    }
  }

  /** Gives the copy a file that the original lacks. Call this after the last pass. */
  public void addFile(String relativeDirectory, String name, byte[] content) throws IOException {
    String path = relativeDirectory.isEmpty() ? name : relativeDirectory + "/" + name;
    Optional<FileEntry> parent = Optional.empty();
    boolean isAdded = false;
    Path next = directory.resolve("next");
    try (ListingFile.Reader<CopiedEntry> known = plan(); OutputStream plan = ListingFile.create(next)) {
      Optional<CopiedEntry> copied;
      do {
        copied = known.take();
        if (!isAdded && copied.filter(each -> each.entry().path().compareTo(path) < 0).isEmpty()) {
          FileEntry owner =
              parent.orElseThrow(() -> new IOException("the directory of " + path + " was replaced during the copy"));
          ListingFile.write(copier.add(FileEntry.ofAddedFile(path, content.length, owner), content), plan);
          isAdded = true;
        }
        if (copied.isPresent()) {
          ListingFile.write(copied.get(), plan);
          if (copied.get().entry().isDirectory() && copied.get().entry().path().equals(relativeDirectory)) {
            parent = Optional.of(copied.get().entry());
          }
        }
      } while (copied.isPresent());
    }
    replacePlan(next);
    isTouched = true;
  }

  KeptCopy copy() {
    return copy;
  }

  Path directory() {
    return directory;
  }

  /** Whether any pass has found something to look at. */
  boolean isTouched() {
    return isTouched;
  }

  long allocatedBytes() {
    return allocatedBytes;
  }
}
