package io.swarmd.agent.docker.data;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.api.v1.PackedFile;
import io.swarmd.model.files.PackedFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes one file into a directory that containers can write to. They may put a link anywhere at any time, so it creates only one
 * new entry at the top, and reaches everything else through open directories. Calls block.
 */
record SentFileWriter(Path directory, SecureDirectoryStream<Path> top) {

  /** Within the directory, which may be a mount point. */
  private static final Path STAGED = Path.of(".swarmd-sent");

  /** @param path as {@link PackedFiles#escaped} writes it */
  static void write(Path directory, PackedFile root, String path) throws IOException {
    try (DirectoryStream<Path> opened = Files.newDirectoryStream(directory)) {
      SecureDirectoryStream<Path> top = (SecureDirectoryStream<Path>) opened;
      new SentFileWriter(directory, top).write(root, List.of(path.split("/", -1)), top);
    }
  }

  /** Renames a complete file into place, after each directory on its path that is missing. */
  private void write(PackedFile folder, List<String> names, SecureDirectoryStream<Path> into) throws IOException {
    PackedFile file = folder.getFolder().getFilesList().stream().filter(each -> each.getName().equals(names.getFirst()))
        .findFirst().orElseThrow();
    Path name = PackedFiles.path(file.getName());
    Optional<PosixFileAttributes> old = attributes(into, name);
    if (old.isEmpty() || !file.hasFolder()) {
      stage(file);
      if (!file.hasLink()) {
        setOwnerAndMode(file, old.filter(PosixFileAttributes::isRegularFile));
      }
      top.move(STAGED, into, name);
    }
    if (file.hasFolder()) {
      try (SecureDirectoryStream<Path> inner = into.newDirectoryStream(name, NOFOLLOW_LINKS)) {
        write(file, names.subList(1, names.size()), inner);
      }
    }
  }

  /** None of these calls follows a link that has the name. */
  private void stage(PackedFile file) throws IOException {
    Path staged = directory.resolve(STAGED);
    Files.deleteIfExists(staged);
    if (file.hasLink()) {
      Files.createSymbolicLink(staged, PackedFiles.path(file.getLink()));
    } else if (file.hasFolder()) {
      Files.createDirectory(staged, PosixFilePermissions.asFileAttribute(permissions(0700)));
    } else {
      Files.createFile(staged, PosixFilePermissions.asFileAttribute(permissions(0600)));
      Files.write(staged, file.getContent().toByteArray(), StandardOpenOption.WRITE, StandardOpenOption.DSYNC, NOFOLLOW_LINKS);
    }
  }

  /** A replaced file keeps its owner: the program may run as another user than the one who has the file on their machine. */
  private void setOwnerAndMode(PackedFile file, Optional<PosixFileAttributes> old) throws IOException {
    UserPrincipalLookupService users = FileSystems.getDefault().getUserPrincipalLookupService();
    PosixFileAttributeView staged = top.getFileAttributeView(STAGED, PosixFileAttributeView.class, NOFOLLOW_LINKS);
    staged.setGroup(old.isPresent() ? old.get().group() : users.lookupPrincipalByGroupName(Integer.toString(file.getGid())));
    staged.setOwner(old.isPresent() ? old.get().owner() : users.lookupPrincipalByName(Integer.toString(file.getUid())));
    staged.setPermissions(permissions(file.getMode()));
  }

  private static Set<PosixFilePermission> permissions(int mode) {
    StringBuilder letters = new StringBuilder();
    for (int bit = 8; bit >= 0; bit--) {
      letters.append((mode >> bit & 1) == 0 ? '-' : "xwr".charAt(bit % 3));
    }
    return PosixFilePermissions.fromString(letters.toString());
  }

  private static Optional<PosixFileAttributes> attributes(SecureDirectoryStream<Path> directory, Path name) throws IOException {
    try {
      return Optional.of(directory.getFileAttributeView(name, PosixFileAttributeView.class, NOFOLLOW_LINKS).readAttributes());
    } catch (NoSuchFileException missing) {
      return Optional.empty();
    }
  }
}
