package io.swarmd.agent.docker.data;

import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.HostPath;
import io.swarmd.api.v1.VolumeBegin;
import io.swarmd.api.v1.VolumeListing;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.data.SharedPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Sends and receives the files of a directory, or of a volume that binds one (docs/reference/orchestration/host-directories.md,
 * "Moves"). Owners keep their numbers, as Engines do not remap these files. Calls block.
 */
record HostPathMoves(Engine engine, EngineVolumes volumes, WritablePaths paths, CopiedPaths copies) {

  /** Returns the path without links. */
  Path resolve(DataFiles files) throws IOException {
    new VolumeDirectories(engine, volumes).engineRoot();
    return paths.requireRestorable(files);
  }

  private static HostPath inspect(DataFiles files) throws IOException {
    return HostPathProbe.ofThisMachine().inspect(":" + files.path());
  }

  /** Tells the receiver what follows. */
  void describe(DataFiles files, VolumeBegin.Builder begin) throws IOException {
    Path path = resolve(files);
    files.requireNoWriter(engine);
    HostPath found = inspect(files);
    if (found.getState() == HostPath.State.SPECIAL) {
      throw new IOException(path + " is neither a directory nor a file");
    }
    begin.setAbsent(!Files.exists(path)).setIsFile(Files.isRegularFile(path)).setHostPath(found);
  }

  VolumeListing read(DataFiles files, VolumeStream.Writer stream) throws IOException {
    Path path = resolve(files);
    String before = CopiedPaths.fingerprint(path);
    VolumeListing listing;
    try (VolumeFiles tar = VolumeFiles.ofHostPath(path)) {
      listing = tar.list();
      tar.read(stream);
    }
    files.requireNoWriter(engine);
    if (!CopiedPaths.fingerprint(path).equals(before)) {
      throw new IOException("its files changed during the copy");
    }
    copies.markCopied(files.path(), "", before);
    return listing;
  }

  /** @param sent the sender's listing; read after the archive ends */
  void write(DataFiles files, VolumeBegin begin, EngineVolumes.Chunks archive,
      Supplier<Optional<VolumeListing>> sent) throws IOException {
    Path path = resolve(files);
    if (begin.getAbsent()) {
      if (CopiedPaths.hasFiles(path)) {
        throw new IOException("node " + begin.getNodeName() + " has lost it, and this node has files at " + path);
      }
      return;
    }
    if (SharedPaths.areSame(begin.getHostPath(), inspect(files))) {
      skip(archive);
    } else {
      replace(files, path, begin.getIsFile(), archive, sent);
    }
  }

  /** Until then, the next move replaces what was written, and no task starts on it. */
  void markReceived(DataFiles files, String moveId) throws IOException {
    if (Files.exists(files.path())) {
      copies.markCopied(files.path(), moveId, CopiedPaths.fingerprint(files.path()));
    }
  }

  /** The sender stamps its volume only after the whole archive. */
  private static void skip(EngineVolumes.Chunks archive) throws IOException {
    for (byte[] chunk = archive.next(); chunk.length > 0;) {
      chunk = archive.next();
    }
  }

  private void replace(DataFiles files, Path path, boolean isFile, EngineVolumes.Chunks archive,
      Supplier<Optional<VolumeListing>> sent) throws IOException {
    files.requireUnused(engine);
    if (!copies.isReplaceable(files.path())) {
      throw new IOException("this node has other files at " + path + ": move them away");
    }
    copies.markPartial(files.path());
    boolean wasDirectory = Files.isDirectory(path);
    Path directory = isFile ? path.resolveSibling(".swarmd-incoming-" + path.getFileName()) : path;
    try {
      clear(path, wasDirectory && !isFile);
      Directories.deleteContents(Files.createDirectories(directory));
      unpack(directory, isFile, archive, sent);
      if (isFile) {
        Files.move(Directories.children(directory).getFirst(), path);
        Files.delete(directory);
      }
      SystemCalls.syncFileSystem(path.toString());
    } catch (IOException | RuntimeException failure) {
      // The partial copy is useless and may have filled the disk.
      clear(directory, wasDirectory && !isFile);
      copies.forget(files.path());
      throw failure;
    }
  }

  private static void unpack(Path directory, boolean isFile, EngineVolumes.Chunks archive,
      Supplier<Optional<VolumeListing>> sent) throws IOException {
    try (VolumeFiles tar = VolumeFiles.ofHostPath(directory)) {
      tar.write(archive);
    }
    List<Path> children = Directories.children(directory);
    if (isFile && (children.size() != 1 || !Files.isRegularFile(children.getFirst(), LinkOption.NOFOLLOW_LINKS))) {
      throw new IOException("the copy is not one file");
    }
    try (VolumeFiles arrived = VolumeFiles.ofHostPath(isFile ? children.getFirst() : directory)) {
      EngineVolumes.requireSame(sent.get().orElse(VolumeListing.getDefaultInstance()), arrived.list());
    }
  }

  /** @param keepDirectory true for a directory that may be a mount point */
  private static void clear(Path path, boolean keepDirectory) throws IOException {
    if (keepDirectory) {
      Directories.deleteContents(path);
    } else {
      Directories.deleteTree(path);
    }
  }
}
