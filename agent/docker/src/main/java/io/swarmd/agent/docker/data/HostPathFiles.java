package io.swarmd.agent.docker.data;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.swarmd.identity.file.Directories;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies between a host path and a directory in the layout of a backup. The path itself stays, as it may be a mount point. Calls
 * block, and can be repeated.
 *
 * @param path without links
 * @param lock an existing directory; it makes a copy wait for one that a killed daemon has left running
 */
record HostPathFiles(Path path, Path lock) {

  static boolean isSingleFile(Path data) {
    return Files.isRegularFile(data.resolve(DataFiles.SINGLE_FILE), NOFOLLOW_LINKS);
  }

  /** Fills a directory, which is empty if the path is missing. */
  void copyTo(Path data) throws IOException {
    Files.createDirectories(data);
    clear(data);
    if (Files.isDirectory(path)) {
      copyContents(path, data);
    } else if (Files.exists(path)) {
      copy(path.toString(), data.resolve(DataFiles.SINGLE_FILE).toString());
    }
  }

  /** Deletes what the path has. No link is left then that the copy could follow. */
  void replaceWith(Path data) throws IOException {
    Files.createDirectories(path.getParent());
    if (isSingleFile(data)) {
      if (Files.isDirectory(path)) {
        // An Engine creates an empty directory for a missing file.
        Files.delete(path);
      }
      copy(data.resolve(DataFiles.SINGLE_FILE).toString(), path.toString());
    } else {
      if (Files.isRegularFile(path)) {
        Files.delete(path);
      }
      clear(Files.createDirectories(path));
      copyContents(data, path);
    }
  }

  /** Hard links need no time or space, and the source is deleted before a task starts. */
  private void copyContents(Path from, Path to) throws IOException {
    try {
      copy("--link", from + "/.", to.toString());
    } catch (IOException otherFileSystem) {
      clear(to);
      copy(from + "/.", to.toString());
    }
  }

  private void clear(Path directory) throws IOException {
    awaitEarlierCopy();
    Directories.deleteContents(directory);
  }

  private void awaitEarlierCopy() throws IOException {
    run(List.of("true"));
  }

  private void copy(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("cp", "--archive", "--no-target-directory"));
    command.addAll(List.of(arguments));
    run(command);
  }

  private void run(List<String> command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("flock", lock.toString()).redirectErrorStream(true);
    builder.command().addAll(command);
    builder.environment().put("LC_ALL", "C");
    Process process = builder.start();
    String firstLine;
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      firstLine = output.readLine();
      output.transferTo(Writer.nullWriter());
    }
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException("not all files can be copied: " + firstLine);
    }
  }
}
