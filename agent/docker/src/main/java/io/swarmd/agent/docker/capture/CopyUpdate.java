package io.swarmd.agent.docker.capture;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.agent.system.SystemCalls;
import io.swarmd.identity.file.Directories;
import io.swarmd.identity.file.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Applies a committed round to one kept copy. It touches only what has changed, so that restic reads only that again, and can be
 * repeated from its start after a crash. Blocks.
 */
final class CopyUpdate {

  /** The entries that the copy is to have. It becomes the copy's listing last. */
  static final String PLAN = "plan";
  static final String STAGED = "staged";

  private static final int CHUNK_BLOCKS = 1024;

  private final KeptCopy copy;
  private final Path round;
  private final RawPath root;
  private boolean hasChanged;
  private long size;
  /** The last directory that was found to be reached without a link. */
  private Optional<Path> plainDirectory = Optional.empty();

  /** @param round the copy's directory in it */
  CopyUpdate(KeptCopy copy, Path round) {
    this.copy = copy;
    this.round = round;
    this.root = RawPath.of(copy.data());
  }

  /** @param allocatedBytes of the original; empty to keep what is known */
  void apply(OptionalLong allocatedBytes) throws IOException {
    Path plan = round.resolve(PLAN);
    if (!Files.exists(plan)) {
      return;
    }
    Files.createDirectories(copy.data().getParent());
    forEachEntry(this::update);
    // Their contents have changed their times.
    forEachEntry(this::finishDirectory);
    SystemCalls.syncFileSystem(round.toString());
    KeptCopy.Facts before = copy.facts();
    String version = hasChanged || before.version().isEmpty() ? UUID.randomUUID().toString() : before.version();
    copy.write(new KeptCopy.Facts(version, size, allocatedBytes.orElse(before.allocatedBytes())));
    DurableFile.rename(plan, copy.listing());
  }

  private void forEachEntry(ListingFile.Pair<CopiedEntry, CopiedEntry> visitor) throws IOException {
    try (ListingFile.Reader<CopiedEntry> before = ListingFile.read(copy.listing(), UnaryOperator.identity());
        ListingFile.Reader<CopiedEntry> after = ListingFile.read(round.resolve(PLAN), UnaryOperator.identity())) {
      ListingFile.merge(before, after, visitor);
    }
  }

  private static boolean looksSame(Optional<CopiedEntry> before, CopiedEntry after) {
    return before.filter(old -> old.entry().looksLike(after.entry()) && old.attributes().equals(after.attributes())
        && old.linkTo().equals(after.linkTo())).isPresent();
  }

  private void update(String relative, Optional<CopiedEntry> before, Optional<CopiedEntry> planned) throws IOException {
    if (planned.isEmpty()) {
      hasChanged = true;
      Path path = root.resolve(relative).toPath();
      if (hasPlainParent(path)) {
        delete(path);
      }
      return;
    }
    CopiedEntry wanted = planned.get();
    size += wanted.entry().isRegularFile() ? wanted.entry().size() : 0;
    boolean isSame = wanted.staged() == 0 && looksSame(before, wanted);
    if (isSame && wanted.linkTo().isEmpty()) {
      return;
    }
    hasChanged |= !isSame;
    Path path = requirePlainParent(relative);
    if (wanted.entry().isDirectory()) {
      if (!Files.isDirectory(path, NOFOLLOW_LINKS)) {
        delete(path);
        Files.createDirectory(path);
      }
    } else if (!wanted.linkTo().isEmpty()) {
      link(path, requirePlainParent(wanted.linkTo()));
    } else {
      install(wanted, path);
      FileMetadata.apply(root.resolve(relative), wanted.entry(), wanted.attributesByName());
    }
  }

  private void install(CopiedEntry wanted, Path path) throws IOException {
    Path staged = round.resolve(STAGED).resolve(Long.toString(wanted.staged()));
    if (!wanted.hasBase() && Files.exists(staged, NOFOLLOW_LINKS)) {
      delete(path);
      Files.move(staged, path, StandardCopyOption.ATOMIC_MOVE);
    }
    if (!wanted.entry().isRegularFile()) {
      return;
    }
    try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE, NOFOLLOW_LINKS)) {
      long length = wanted.entry().size();
      if (file.size() < length) {
        file.write(ByteBuffer.allocate(1), length - 1);
      }
      if (wanted.hasBase() && wanted.staged() != 0) {
        copyBlocks(staged, wanted.stagedBlocks(), file);
      }
      file.truncate(length);
    }
  }

  private static void copyBlocks(Path staged, RoaringBitmap blocks, FileChannel target) throws IOException {
    try (FileChannel source = FileChannel.open(staged)) {
      Blocks.forEachRun(blocks, CHUNK_BLOCKS, (first, count) -> {
        long end = (first + count) * Blocks.BYTES;
        for (long at = first * Blocks.BYTES; at < end; at = target.position()) {
          if (source.transferTo(at, end - at, target.position(at)) <= 0) {
            throw new IOException("a file of the round is too short");
          }
        }
      });
    }
  }

  private void link(Path path, Path first) throws IOException {
    if (!Files.exists(path, NOFOLLOW_LINKS) || !inode(path).equals(inode(first))) {
      delete(path);
      Files.createLink(path, first);
    }
  }

  private static Object inode(Path path) throws IOException {
    return Files.getAttribute(path, "unix:ino", NOFOLLOW_LINKS);
  }

  private void delete(Path path) throws IOException {
    if (Files.exists(path, NOFOLLOW_LINKS)) {
      Directories.deleteTree(path);
      plainDirectory = Optional.empty();
    }
  }

  private void finishDirectory(String relative, Optional<CopiedEntry> before, Optional<CopiedEntry> planned) throws IOException {
    if (planned.isEmpty() || !planned.get().entry().isDirectory()) {
      return;
    }
    RawPath path = root.resolve(relative);
    FileEntry entry = planned.get().entry();
    if (!looksSame(before, planned.get())
        || !Files.getLastModifiedTime(path.toPath(), NOFOLLOW_LINKS).toInstant().equals(entry.modified())) {
      requirePlainParent(relative);
      FileMetadata.apply(path, entry, planned.get().attributesByName());
    }
  }

  private Path requirePlainParent(String relative) throws IOException {
    Path path = root.resolve(relative).toPath();
    if (!hasPlainParent(path)) {
      throw new IOException("the directory of " + relative + " was replaced during the copy");
    }
    return path;
  }

  /** The copy has the links of the original, which may lead anywhere. */
  private boolean hasPlainParent(Path path) throws IOException {
    Path parent = path.getParent();
    if (plainDirectory.filter(parent::equals).isEmpty()) {
      boolean isPlain = Files.isDirectory(parent, NOFOLLOW_LINKS) && parent.toRealPath().equals(parent);
      plainDirectory = isPlain ? Optional.of(parent) : Optional.empty();
    }
    return plainDirectory.isPresent();
  }
}
