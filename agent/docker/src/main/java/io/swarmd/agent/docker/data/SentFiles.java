package io.swarmd.agent.docker.data;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.protobuf.ByteString;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.FileUpdate;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.model.data.FileMerge;
import io.swarmd.model.files.PackedFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the files that a deploy sends into a writable directory up to date, by the rules of {@link FileMerge}. It deletes
 * nothing. Calls block.
 *
 * @param directory may also be a file that is mounted by itself
 * @param record has the digests of what was last sent, and as {@code previous} those of earlier versions, one to a line
 */
public record SentFiles(Path directory, Path record) {

  private static final Logger log = LoggerFactory.getLogger(SentFiles.class);
  /** Of anything that no deploy could have sent. */
  private static final String OTHER = "other";
  private static final int MAX_EARLIER_VERSIONS = 20;
  private static final Set<String> SERVER_FILES = Set.of("PG_VERSION", "ibdata1", "WiredTiger");
  private static final byte[] SQLITE_HEADER = "SQLite format 3".getBytes(StandardCharsets.US_ASCII);

  /** The paths that the update cannot write. The first call records what earlier deploys have sent. */
  List<String> conflicts(FileUpdate update) throws IOException {
    if (Files.notExists(record)) {
      save(update.getPreviousMap());
    }
    Map<String, String> sent = lastSent();
    List<String> conflicts = new ArrayList<>();
    for (Map.Entry<String, String> file : new TreeMap<>(update.getFilesMap()).entrySet()) {
      if (merge(file.getKey(), file.getValue(), sent) == FileMerge.CONFLICT) {
        conflicts.add(file.getKey());
      }
    }
    return conflicts;
  }

  /** Without a record, as after the first copy, it takes the files for what was last sent. */
  public void update(PackedFile packed) throws IOException {
    Map<String, String> wanted = FileMerge.digests(packed);
    if (Files.notExists(record)) {
      save(wanted);
      return;
    }
    resume();
    Map<String, String> before = lastSent();
    Map<String, String> sent = new TreeMap<>(before);
    for (Map.Entry<String, String> file : wanted.entrySet()) {
      FileMerge merge = merge(file.getKey(), file.getValue(), before);
      if (merge == FileMerge.WRITE) {
        write(packed, file.getKey());
      }
      if (merge == FileMerge.CONFLICT) {
        log.warn("{} keeps its own version of {}", directory, file.getKey());
      } else {
        sent.put(file.getKey(), file.getValue());
      }
    }
    if (!sent.equals(before)) {
      SystemCalls.syncFileSystem(directory.toString());
      save(sent);
    }
  }

  /** A restore may have brought back what earlier deploys had sent. That must not pass for a change by a task. */
  void noteRestore() throws IOException {
    FileUpdate stored = read();
    Map<String, String> sent = new TreeMap<>(stored.getFilesMap());
    for (Map.Entry<String, String> earlier : stored.getPreviousMap().entrySet()) {
      String found = digest(relative(earlier.getKey()));
      if (versions(earlier.getValue()).contains(found)) {
        sent.put(earlier.getKey(), found);
      }
    }
    save(sent);
  }

  private static List<String> versions(String lines) {
    return List.of(lines.split("\n", -1));
  }

  private static Path relative(String path) {
    return path.equals(FileMerge.ITSELF) ? Path.of("") : PackedFiles.path(path);
  }

  private void write(PackedFile packed, String path) throws IOException {
    if (path.equals(FileMerge.ITSELF)) {
      overwrite(packed.getContent());
    } else {
      SentFileWriter.write(directory, packed, path);
    }
  }

  /** After a rename, other containers that mount the file would keep the old one. */
  private void overwrite(ByteString content) throws IOException {
    try (FileChannel file = FileChannel.open(directory, StandardOpenOption.WRITE, NOFOLLOW_LINKS)) {
      DurableFile.write(unfinished(), content.toByteArray(), DurableFile.PRIVATE);
      content.writeTo(Channels.newOutputStream(file.truncate(0)));
      file.force(true);
    }
    save(Map.of(FileMerge.ITSELF, FileMerge.ofContent(content.toByteArray())));
    Files.delete(unfinished());
  }

  /** Has the new content while the file may be incomplete. */
  private Path unfinished() {
    return record.resolveSibling(record.getFileName() + ".unfinished");
  }

  /** Completes an interrupted write, unless somebody has changed the file since. */
  private void resume() throws IOException {
    if (Files.notExists(unfinished())) {
      return;
    }
    ByteString content = ByteString.copyFrom(Files.readAllBytes(unfinished()));
    if (Files.isRegularFile(directory) && content.startsWith(ByteString.copyFrom(start(directory, content.size() + 1)))) {
      overwrite(content);
    } else {
      Files.delete(unfinished());
    }
  }

  private FileMerge merge(String path, String wanted, Map<String, String> sent) throws IOException {
    String lastSent = sent.getOrDefault(path, "");
    if (wanted.equals(lastSent)) {
      return FileMerge.KEEP;
    }
    if (path.equals(FileMerge.ITSELF) && !Files.isRegularFile(directory, NOFOLLOW_LINKS)) {
      return FileMerge.CONFLICT;
    }
    Path file = relative(path);
    FileMerge merge = FileMerge.of(wanted, lastSent, digest(file));
    return merge == FileMerge.WRITE && isInDatabase(file) ? FileMerge.CONFLICT : merge;
  }

  private String digest(Path relative) throws IOException {
    Path file = directory;
    for (Path name : relative) {
      if (!file.equals(directory) && !Files.isDirectory(file, NOFOLLOW_LINKS)) {
        return OTHER;
      }
      file = file.resolve(name);
      if (Files.notExists(file, NOFOLLOW_LINKS)) {
        return "";
      }
    }
    if (Files.isSymbolicLink(file)) {
      return FileMerge.ofLink(PackedFiles.escaped(Files.readSymbolicLink(file)));
    }
    return Files.isRegularFile(file, NOFOLLOW_LINKS) ? FileMerge.ofContent(start(file, PackedFiles.MAX_BYTES + 1)) : OTHER;
  }

  private static byte[] start(Path file, int length) throws IOException {
    try (InputStream content = Files.newInputStream(file, NOFOLLOW_LINKS)) {
      return content.readNBytes(length);
    }
  }

  /** Whether it is among a server's files, or belongs to a SQLite database, as its journal does. */
  private boolean isInDatabase(Path relative) throws IOException {
    Path file = directory.resolve(relative);
    for (Path above = file.getParent(); above != null && above.startsWith(directory); above = above.getParent()) {
      if (SERVER_FILES.stream().map(above::resolve).anyMatch(Files::exists)) {
        return true;
      }
    }
    Path database = file.resolveSibling(file.getFileName().toString().replaceFirst("-(wal|shm|journal)$", ""));
    return Files.isRegularFile(database, NOFOLLOW_LINKS) && Arrays.equals(start(database, SQLITE_HEADER.length), SQLITE_HEADER);
  }

  private FileUpdate read() throws IOException {
    return FileUpdate.parseFrom(Files.readAllBytes(record));
  }

  private Map<String, String> lastSent() throws IOException {
    return read().getFilesMap();
  }

  private void save(Map<String, String> sent) throws IOException {
    FileUpdate.Builder next = FileUpdate.newBuilder().putAllFiles(sent);
    if (Files.exists(record)) {
      next.putAllPrevious(earlierVersions(read(), sent));
    }
    Files.createDirectories(record.getParent());
    DurableFile.write(record, next.build().toByteArray(), DurableFile.PRIVATE);
  }

  private static Map<String, String> earlierVersions(FileUpdate stored, Map<String, String> sent) {
    Map<String, String> earlier = new TreeMap<>(stored.getPreviousMap());
    sent.forEach((path, digest) -> {
      String replaced = stored.getFilesOrDefault(path, "");
      if (!replaced.equals(digest)) {
        earlier.merge(path, replaced, (lines, _) -> Stream.concat(Stream.of(replaced), versions(lines).stream()).distinct()
            .limit(MAX_EARLIER_VERSIONS).collect(Collectors.joining("\n")));
      }
    });
    return earlier;
  }
}
