package io.swarmd.agent.logs;

import io.swarmd.agent.exec.LogLine;
import io.swarmd.api.LogMessage;
import io.swarmd.api.Task;
import io.swarmd.model.log.PastTasks;
import io.swarmd.model.time.WireTime;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A directory with a file for each saved log. A file is gzip of length-delimited messages: a {@link Task} with the names and the
 * time of saving, then a {@link LogMessage} for each line. Methods block.
 */
record SavedLogFiles(Path directory) {

  private static final String SUFFIX = ".log.gz";
  private static final Pattern SAFE_ID = Pattern.compile("\\w[\\w.-]*");

  /**
   * One file.
   *
   * @param task only its names
   */
  record Entry(Task task, long bytes) {

    Instant saved() {
      return WireTime.instant(task.getMeta().getUpdatedAt());
    }
  }

  /** Returns all logs, the oldest first. Deletes files that a crash left incomplete. */
  List<Entry> list() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    List<Entry> entries = new ArrayList<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Task task = header(file);
        if (file.getFileName().toString().equals(task.getId() + SUFFIX)) {
          entries.add(new Entry(task, Files.size(file)));
        } else {
          Files.delete(file);
        }
      }
    }
    entries.sort(Comparator.comparing(Entry::saved));
    return entries;
  }

  private static Task header(Path file) {
    try (InputStream packed = Files.newInputStream(file); InputStream input = new GZIPInputStream(packed)) {
      Task task = Task.parseDelimitedFrom(input);
      return task == null ? Task.getDefaultInstance() : task;
    } catch (IOException damaged) {
      return Task.getDefaultInstance();
    }
  }

  Entry write(Task task, Collection<LogLine> lines, Instant now) throws IOException {
    Task.Builder header = PastTasks.names(task).toBuilder();
    header.getMetaBuilder().setUpdatedAt(WireTime.timestamp(now));
    Path file = file(task.getId());
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    try {
      try (OutputStream packed = Files.newOutputStream(draft);
          OutputStream output = new BufferedOutputStream(new GZIPOutputStream(packed))) {
        header.build().writeDelimitedTo(output);
        for (LogLine line : lines) {
          LogMessage.newBuilder().setTimestamp(WireTime.timestamp(line.at())).setStream(line.stream()).setData(line.data())
              .addAllAttrs(line.attributes()).build().writeDelimitedTo(output);
        }
      }
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(draft);
    }
    return new Entry(header.build(), Files.size(file));
  }

  List<LogLine> read(String taskId) throws IOException {
    List<LogLine> lines = new ArrayList<>();
    try (InputStream packed = Files.newInputStream(file(taskId));
        InputStream input = new BufferedInputStream(new GZIPInputStream(packed))) {
      var _ = Task.parseDelimitedFrom(input);
      for (LogMessage line = LogMessage.parseDelimitedFrom(input); line != null; line = LogMessage.parseDelimitedFrom(input)) {
        lines.add(new LogLine(WireTime.instant(line.getTimestamp()), line.getStream(), line.getData(), line.getAttrsList()));
      }
    }
    return lines;
  }

  void delete(String taskId) throws IOException {
    Files.deleteIfExists(file(taskId));
  }

  private Path file(String taskId) throws IOException {
    if (!SAFE_ID.matcher(taskId).matches()) {
      throw new IOException("the id of the task cannot be the name of a file");
    }
    return directory.resolve(taskId + SUFFIX);
  }
}
