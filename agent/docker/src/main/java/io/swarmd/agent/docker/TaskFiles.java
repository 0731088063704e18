package io.swarmd.agent.docker;

import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import com.google.protobuf.ByteString;
import io.swarmd.agent.docker.request.TaskFile;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.model.expansion.PayloadTemplates;
import io.swarmd.model.files.PackedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The secrets and configs of containers as files (dispatch sheet, 5.4). They are kept in memory, on a file system that never uses
 * a disk, in a directory that only the agent can enter. Each file is mounted read-only into its container. Files are created
 * empty together with the container and filled when it starts. The node's directory is deleted with the last task that has files;
 * therefore all methods are synchronized.
 */
final class TaskFiles {

  private static final List<Path> PLACES = List.of(Path.of("/run"), Path.of("/dev/shm"));
  private static final Set<String> IN_MEMORY = Set.of("tmpfs", "ramfs");
  static final FileAttribute<Set<PosixFilePermission>> OURS_ALONE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  static final FileAttribute<Set<PosixFilePermission>> OURS_TO_WRITE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  /** A few bytes of packed data must not fill the node's memory. */
  private static final long MOST_UNPACKED = 64 << 20;
  /** Each file takes whole pages of memory. */
  private static final int PAGE = 4096;

  private final Path directory;

  /** @param directory of the node; contains one directory for each task */
  private TaskFiles(Path directory) {
    this.directory = directory;
  }

  /** Creates the files of a node; empty if this machine has no suitable file system in memory. */
  static Optional<TaskFiles> ofNode(String nodeId) {
    return PLACES.stream().filter(TaskFiles::isInMemory).findFirst()
        .map(place -> new TaskFiles(place.resolve("swarmd-" + nodeId)));
  }

  private static boolean isInMemory(Path place) {
    try {
      return Files.isWritable(place) && IN_MEMORY.contains(Files.getFileStore(place).type());
    } catch (IOException unknown) {
      return false;
    }
  }

  /** Creates the empty files of a task and returns their mounts. */
  synchronized List<Mount> make(String taskId, List<TaskFile> files) {
    if (files.isEmpty()) {
      return List.of();
    }
    List<Mount> mounts = new ArrayList<>();
    try {
      Path own = Files.createDirectories(directory.resolve(taskId), OURS_ALONE);
      for (int number = 0; number < files.size(); number++) {
        Path file = own.resolve(Integer.toString(number));
        if (Files.notExists(file)) {
          Files.createFile(file, OURS_TO_WRITE);
        }
        mounts.add(new Mount().withType(MountType.BIND).withSource(file.toString())
            .withTarget(files.get(number).path()).withReadOnly(true));
      }
    } catch (IOException failure) {
      throw new UncheckedIOException("cannot create secret and config files: " + failure.getMessage(),
          failure);
    }
    return mounts;
  }

  /**
   * Writes the contents, owners and modes of the files. A packed folder takes the place of its empty file; the Engine mounts
   * what is there when the container starts.
   *
   * @param packed the paths of the files whose data is packed
   * @throws IllegalArgumentException if a secret or config is missing, or its template or its packed data is invalid
   */
  synchronized void fill(String taskId, List<TaskFile> files, List<String> packed, PayloadTemplates payloads) {
    long unpacked = 0;
    for (int number = 0; number < files.size(); number++) {
      TaskFile file = files.get(number);
      Path path = directory.resolve(taskId).resolve(Integer.toString(number));
      try {
        if (packed.contains(file.path())) {
          PackedFile content = unpack(file, payloads);
          unpacked += memory(content);
          if (unpacked > MOST_UNPACKED) {
            throw new IllegalArgumentException("the task's directories exceed " + (MOST_UNPACKED >> 20) + " MiB");
          }
          Unpacking.write(content, path);
        } else {
          write(path, file, data(file, payloads).toByteArray());
        }
      } catch (IOException failure) {
        throw new UncheckedIOException("the file " + file.path() + " cannot be given to the task: "
            + failure.getMessage(), failure);
      }
    }
  }

  private static ByteString data(TaskFile file, PayloadTemplates payloads) {
    return switch (file.kind()) {
      case SECRET -> payloads.secret(file.id()).data();
      case CONFIG -> payloads.config(file.id()).data();
    };
  }

  static PackedFile unpack(TaskFile file, PayloadTemplates payloads) {
    ByteString data = data(file, payloads);
    try {
      return PackedFiles.unpack(data);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(
          "label " + PackedFiles.LABEL + " names " + file.path() + ", but " + wrong.getMessage(), wrong);
    }
  }

  private static long memory(PackedFile file) {
    return PAGE + file.getContent().size() + file.getFolder().getFilesList().stream().mapToLong(TaskFiles::memory).sum();
  }

  /** Writes a file that everybody in the task's container may read, and returns its path. */
  synchronized Path write(String taskId, String name, List<String> lines) {
    try {
      Path file = Files.createDirectories(directory.resolve(taskId), OURS_ALONE).resolve(name);
      Files.write(file, lines);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
      return file;
    } catch (IOException failure) {
      throw new UncheckedIOException("the file " + name + " cannot be given to the task: " + failure.getMessage(), failure);
    }
  }

  /** Makes a link among the files of a task. */
  synchronized void link(String taskId, String name, Path target) {
    Path link = directory.resolve(taskId).resolve(name);
    try {
      Files.deleteIfExists(link);
      Files.createSymbolicLink(link, target);
    } catch (IOException failure) {
      throw new UncheckedIOException("the link " + link + " cannot be created: " + failure.getMessage(), failure);
    }
  }

  /** Where a link that {@link #link} made leads; empty if there is none. */
  synchronized Optional<Path> target(String taskId, String name) {
    try {
      return Optional.of(Files.readSymbolicLink(directory.resolve(taskId).resolve(name)));
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  Path path(String taskId, String name) {
    return directory.resolve(taskId).resolve(name);
  }

  private static void write(Path path, TaskFile file, byte[] content) throws IOException {
    Files.setAttribute(path, "unix:mode", 0600);
    Files.write(path, content);
    setIfOther(path, "unix:gid", file.gid());
    setIfOther(path, "unix:uid", file.uid());
    Files.setAttribute(path, "unix:mode", file.mode());
  }

  /**
   * Sets an attribute only if it differs: without root, an agent cannot change owners, but its own files already have the right
   * one.
   */
  static void setIfOther(Path path, String attribute, int value) throws IOException {
    if (!Integer.valueOf(value).equals(Files.getAttribute(path, attribute, LinkOption.NOFOLLOW_LINKS))) {
      Files.setAttribute(path, attribute, value);
    }
  }

  /** Deletes the files of a task, if it has any. */
  synchronized void delete(String taskId) {
    Path own = directory.resolve(taskId);
    if (Files.notExists(own)) {
      return;
    }
    try {
      Unpacking.deleteTree(own);
      deleteIfEmpty();
    } catch (IOException failure) {
      throw new UncheckedIOException("the files of task " + taskId + " cannot be deleted: " + failure.getMessage(),
          failure);
    }
  }

  private void deleteIfEmpty() throws IOException {
    try {
      Files.deleteIfExists(directory);
    } catch (DirectoryNotEmptyException others) {
      // Other tasks still have files there.
    }
  }

  /** Deletes the files of all unknown tasks. */
  synchronized void sweep(Predicate<String> isKnown) {
    tasks().stream().filter(isKnown.negate()).forEach(this::delete);
  }

  /** The ids of the tasks that have files. */
  synchronized List<String> tasks() {
    if (Files.notExists(directory)) {
      return List.of();
    }
    try (Stream<Path> tasks = Files.list(directory)) {
      return tasks.map(task -> task.getFileName().toString()).toList();
    } catch (IOException failure) {
      throw new UncheckedIOException("the files of tasks cannot be listed: " + failure.getMessage(), failure);
    }
  }
}
