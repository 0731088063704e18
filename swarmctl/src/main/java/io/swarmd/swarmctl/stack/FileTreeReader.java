package io.swarmd.swarmctl.stack;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.FileBlob;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.api.v1.PackedFolder;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.files.UploadListing;
import io.swarmd.swarmctl.stack.UnsendableException.Cause;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a file or directory with its modes. It stops at its limits, so that a directory of any size is judged quickly. */
final class FileTreeReader {

  private static final int OTHERS_READ = 04;
  private static final int OTHERS_LIST = 05;
  private static final int DIRECTORY_MODE = 0755;

  /** Where the contents of files go, and how many fit. */
  enum Form {
    PACKED(PackedFiles.MAX_FILES, PackedFiles.MAX_FILES, PackedFiles.MAX_BYTES),
    LISTING(UploadListing.MAX_FILES, UploadListing.MAX_ENTRIES, UploadListing.MAX_BYTES);

    private final int maxFiles;
    private final int maxEntries;
    private final long maxBytes;

    Form(int maxFiles, int maxEntries, long maxBytes) {
      this.maxFiles = maxFiles;
      this.maxEntries = maxEntries;
      this.maxBytes = maxBytes;
    }
  }

  /**
   * What was read.
   *
   * @param sources for a listing, a file with each content
   * @param isPrivate whether some part is not world-readable
   * @param linksOut the links that point outside the tree
   */
  record Tree(PackedFile file, Map<FileBlob, Path> sources, boolean isPrivate, List<Path> linksOut) {

    void requireNoLinkOut() throws UnsendableException {
      if (!linksOut.isEmpty()) {
        throw new UnsendableException("has the link " + linksOut.getFirst() + ", which points outside it", Cause.LINK_OUT);
      }
    }
  }

  private final Path root;
  private final Form form;
  private final boolean keepsOwners;
  /** Relative to the root, as are the mount points. */
  private final Set<Path> omitted;
  private final Set<Path> mountPoints;
  private final Map<FileBlob, Path> sources = new HashMap<>();
  private final List<Path> linksOut = new ArrayList<>();
  private boolean isPrivate;
  private int entries;
  private int files;
  private long bytes;

  private FileTreeReader(Path root, Form form, boolean keepsOwners, Set<Path> omitted, Set<Path> mountPoints) {
    this.root = root;
    this.form = form;
    this.keepsOwners = keepsOwners;
    this.omitted = omitted;
    this.mountPoints = mountPoints;
  }

  /**
   * World-readable files belong to root, on whichever machine.
   *
   * @param mountPoints become empty directories, also if they are missing
   */
  static Tree read(Path source, Form form, Set<Path> mountPoints) throws UnsendableException {
    return read(source, root -> new FileTreeReader(root, form, false, Set.of(), relative(source, mountPoints)));
  }

  /**
   * For files that tasks write.
   *
   * @param omitted files that are left out, and directories that count as empty
   */
  static Tree withOwners(Path source, Set<Path> omitted) throws UnsendableException {
    return read(source, root -> new FileTreeReader(root, Form.PACKED, true, relative(source, omitted), Set.of()));
  }

  private static Set<Path> relative(Path source, Set<Path> paths) {
    return paths.stream().map(source::relativize).collect(Collectors.toSet());
  }

  private static Tree read(Path source, Function<Path, FileTreeReader> forRoot) throws UnsendableException {
    try {
      FileTreeReader reader = forRoot.apply(source.toRealPath());
      PackedFile file = reader.read(reader.root, 0).build();
      return new Tree(file, Map.copyOf(reader.sources), reader.isPrivate, List.copyOf(reader.linksOut));
    } catch (IOException unreadable) {
      throw new UnsendableException("cannot be read (" + unreadable.getMessage() + ")", Cause.NOT_PLAIN_FILES);
    }
  }

  private PackedFile.Builder read(Path path, int depth) throws IOException, UnsendableException {
    if (++entries > form.maxEntries || depth > PackedFiles.MAX_DEPTH) {
      throw tooMany();
    }
    PackedFile.Builder file = PackedFile.newBuilder();
    if (!mountPoints.isEmpty() && mountPoints.contains(root.relativize(path))) {
      return file.setFolder(PackedFolder.getDefaultInstance()).setMode(DIRECTORY_MODE);
    }
    if (!towardsMountPoints(path).isEmpty() && Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
      return file.setFolder(directory(path, depth)).setMode(DIRECTORY_MODE);
    }
    BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (found.isSymbolicLink()) {
      Path link = Files.readSymbolicLink(path);
      if (link.isAbsolute() || root.relativize(path).resolveSibling(link).normalize().startsWith("..")) {
        linksOut.add(root.relativize(path));
      }
      return file.setLink(PackedFiles.escaped(link));
    }
    if (found.isDirectory()) {
      file.setFolder(isOmitted(path) ? PackedFolder.getDefaultInstance() : directory(path, depth));
    } else if (!found.isRegularFile()) {
      throw new UnsendableException((depth == 0 ? "is" : "has " + root.relativize(path) + ", which is")
          + " a socket, pipe or device", Cause.NOT_PLAIN_FILES);
    } else {
      readContent(path, found.size(), file);
    }
    return withOwner(file, path);
  }

  private boolean isOmitted(Path path) {
    return !omitted.isEmpty() && omitted.contains(root.relativize(path));
  }

  private UnsendableException tooMany() {
    return new UnsendableException(
        "has more than " + form.maxFiles + " files, or " + PackedFiles.MAX_DEPTH + " levels of directories", Cause.TOO_LARGE);
  }

  private void readContent(Path path, long size, PackedFile.Builder file) throws IOException, UnsendableException {
    bytes += size;
    if (bytes > form.maxBytes) {
      throw new UnsendableException("has more than " + (form.maxBytes >> 20) + " MiB", Cause.TOO_LARGE);
    }
    if (++files > form.maxFiles) {
      throw tooMany();
    }
    if (form == Form.PACKED) {
      file.setContent(ByteString.copyFrom(Files.readAllBytes(path)));
      return;
    }
    try (InputStream content = Files.newInputStream(path)) {
      file.setBlob(UploadListing.copy(content, size, OutputStream.nullOutputStream()));
    }
    sources.put(file.getBlob(), path);
  }

  private PackedFolder directory(Path path, int depth) throws IOException, UnsendableException {
    NavigableSet<Path> children = new TreeSet<>(towardsMountPoints(path));
    if (children.isEmpty() || Files.exists(path)) {
      try (Stream<Path> listed = Files.list(path)) {
        listed.limit(form.maxEntries).forEach(children::add);
      }
    }
    PackedFolder.Builder directory = PackedFolder.newBuilder();
    for (Path inner : children) {
      if (!isOmitted(inner) || Files.isDirectory(inner, LinkOption.NOFOLLOW_LINKS)) {
        directory.addFiles(read(inner, depth + 1).setName(PackedFiles.escaped(inner.getFileName())));
      }
    }
    return directory.build();
  }

  /** The entries of a directory that are mount points, or contain one. */
  private List<Path> towardsMountPoints(Path directory) {
    return mountPoints.stream().map(root::resolve).filter(point -> point.startsWith(directory) && !point.equals(directory))
        .map(point -> directory.resolve(directory.relativize(point).getName(0))).toList();
  }

  private PackedFile.Builder withOwner(PackedFile.Builder file, Path path) throws IOException {
    if (!path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      // Windows does not tell scripts from other files, nor who in a container may write, nor what is confidential.
      isPrivate = true;
      return file.setMode(keepsOwners ? 0777 : 0755);
    }
    Map<String, Object> unix = Files.readAttributes(path, "unix:mode,uid,gid", LinkOption.NOFOLLOW_LINKS);
    int mode = (Integer) unix.get("mode") & PackedFiles.MODE_BITS;
    int forAll = file.hasFolder() ? OTHERS_LIST : OTHERS_READ;
    boolean isWorldReadable = (mode & forAll) == forAll;
    isPrivate |= !isWorldReadable;
    // Only its owner or group may run a script of mode 744 or 754.
    boolean needsOwner = keepsOwners || !isWorldReadable || (mode & 0110) != 0 && (mode & 01) == 0;
    return needsOwner ? file.setMode(mode).setUid((Integer) unix.get("uid")).setGid((Integer) unix.get("gid"))
        : file.setMode(mode);
  }
}
