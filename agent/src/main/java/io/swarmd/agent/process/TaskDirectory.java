package io.swarmd.agent.process;

import io.swarmd.agent.output.OutputCapture;
import io.swarmd.agent.output.OutputLimits;
import io.swarmd.identity.file.Directories;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The files that record the state of one task. Every file is created atomically, so that the record is readable after a crash at
 * any moment:
 *
 * <ul>
 * <li>{@code started}: the boot id; written before anything starts, so that a repeated start does not run the task twice;
 * <li>{@code claim}: a directory created by the process when it starts, or by the agent to prevent the start;
 * <li>{@code pid}: pid and start time, written by the process before it becomes the command;
 * <li>{@code exit}: the exit code, written by the shell that waits for the process;
 * <li>{@code stdout.log}, {@code stderr.log}: the latest output;
 * <li>{@code output}: a directory with the journal of the output, with timestamps and limited in size.
 * </ul>
 */
record TaskDirectory(Path path) {

  Path started() {
    return path.resolve("started");
  }

  Path claim() {
    return path.resolve("claim");
  }

  Path pid() {
    return path.resolve("pid");
  }

  /** Exists once the first process of the task's namespaces has seen the command end. */
  Path commandEnded() {
    return path.resolve("outlived");
  }

  /** Exists from just before the stop signal. */
  Path stopping() {
    return path.resolve("stopping");
  }

  /** Exists once a one-off task has its mounts. */
  Path settled() {
    return path.resolve("settled");
  }

  Path newPid() {
    return path.resolve("pid.new");
  }

  Path script() {
    return path.resolve("run");
  }

  OutputCapture output() {
    return new OutputCapture(path.resolve("stdout.log"), path.resolve("stderr.log"), path.resolve("output"),
        OutputLimits.standard());
  }

  /** The script that runs in the task's namespaces. */
  Path innerScript() {
    return path.resolve("inside");
  }

  /** The task's mounts, in the format of fstab(5). */
  Path mounts() {
    return path.resolve("mounts");
  }

  /** The script of the health check and its latest output. */
  ProcessProbe probe() {
    return new ProcessProbe(path.resolve("probe"), path.resolve("probe.log"));
  }

  boolean hasNamespaces() {
    return Files.exists(innerScript());
  }

  /**
   * Creates the directory and its scripts, readable only by the owner.
   *
   * @param inner the script that runs in the namespaces, if there are any
   */
  void write(String outer, Optional<String> inner) throws IOException {
    Files.createDirectories(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    if (inner.isPresent()) {
      writeScript(innerScript(), inner.get());
    }
    writeScript(script(), outer);
  }

  void writeProbe(String script) throws IOException {
    writeScript(probe().script(), script);
  }

  private static void writeScript(Path file, String script) throws IOException {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(draft, script);
    Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-------"));
    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Records that the task is about to start. Returns false if that was recorded before. Only one agent may use a directory. */
  boolean markStarted(String bootId) throws IOException {
    if (isStarted()) {
      return false;
    }
    Path draft = path.resolve("started.new");
    try (FileChannel file = FileChannel.open(
        draft, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
      file.write(ByteBuffer.wrap(bootId.getBytes(StandardCharsets.US_ASCII)));
      file.force(true);
    }
    Files.move(draft, started(), StandardCopyOption.ATOMIC_MOVE);
    return true;
  }

  /** Lets a task that has exited start again. Until the last two files are deleted, it still counts as exited. */
  void forgetRun() throws IOException {
    for (Path file : List.of(stopping(), commandEnded(), claim(), path.resolve("exit"), pid(), started())) {
      Files.deleteIfExists(file);
    }
  }

  boolean isStarted() {
    return Files.exists(started());
  }

  /** Whether the machine has restarted since the task was started. */
  boolean isOfEarlierBoot(String bootId) {
    return read(started()).filter(recorded -> recorded.equals(bootId)).isEmpty();
  }

  /** Prevents a process that has not started yet from ever starting. Returns false if it has started. */
  boolean preventStart() throws IOException {
    try {
      Files.createDirectory(claim());
      return true;
    } catch (FileAlreadyExistsException begun) {
      return false;
    }
  }

  /** Whether the process has recorded its pid. */
  boolean hasPid() {
    return Files.exists(pid());
  }

  Optional<ProcessTable.Identity> process() {
    return read(pid()).map(line -> line.split(" "))
        .filter(words -> words.length == 2)
        .map(words -> new ProcessTable.Identity(Long.parseLong(words[0]), Long.parseLong(words[1])));
  }

  OptionalInt exitCode() {
    return read(path.resolve("exit")).map(code -> OptionalInt.of(Integer.parseInt(code))).orElse(OptionalInt.empty());
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(Files.readString(file).strip()).filter(text -> !text.isEmpty());
    } catch (IOException absent) {
      return Optional.empty();
    }
  }

  void delete() throws IOException {
    Directories.deleteTree(path);
  }
}
