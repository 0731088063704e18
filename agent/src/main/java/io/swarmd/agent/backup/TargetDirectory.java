package io.swarmd.agent.backup;

import com.google.protobuf.ByteString;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.FolderCall;
import io.swarmd.identity.file.DurableFile;
import io.swarmd.identity.file.FileFailure;
import io.swarmd.model.digest.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A restic repository in a directory of this node, laid out so that restic can also open it directly. A file appears whole and
 * synced, or not at all. Calls block, and may run at the same time.
 */
public final class TargetDirectory {

  private static final String CONFIG = "config";
  private static final String DATA = "data";
  /** Holds incomplete files. restic ignores it. */
  private static final String UPLOADS = "uploads";
  private static final List<String> KINDS = List.of(DATA, "index", "keys", "locks", "snapshots");
  private static final Pattern ID = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern FILE = Pattern.compile("(" + String.join("|", KINDS) + ")/(" + ID + ")");
  private static final Pattern UPLOAD = Pattern.compile("[0-9a-f-]{36}");
  /** Both keep a response within one gRPC message. */
  private static final int MAX_BYTES = 3 << 20;
  private static final int MAX_FILES = 30_000;
  private static final Duration UPLOAD_EXPIRY = Duration.ofHours(1);
  private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_DIRECTORY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  private static final FileAttribute<Set<PosixFilePermission>> PRIVATE_FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(DurableFile.PRIVATE));

  private final Path directory;

  private TargetDirectory(Path directory) {
    this.directory = directory;
  }

  public static FolderAnswer handle(FolderCall call, Instant now) {
    TargetDirectory target = new TargetDirectory(Path.of(call.getFolder()));
    try {
      return switch (call.getAction()) {
        case READ -> target.read(call);
        case WRITE -> target.write(call, now);
        case DELETE -> target.delete(call.getPath());
        case LIST -> target.list(call);
        case CREATE -> target.create();
        case UNRECOGNIZED -> throw new IOException("this node does not support the call: upgrade its swarmd");
      };
    } catch (UncheckedIOException failure) {
      return target.error(failure.getCause());
    } catch (IOException failure) {
      return target.error(failure);
    }
  }

  private FolderAnswer error(IOException failure) {
    return FolderAnswer.newBuilder().setError(directory + ": " + FileFailure.of(failure)).build();
  }

  private Path file(String path) throws IOException {
    Matcher file = FILE.matcher(path);
    if (file.matches()) {
      Path kind = directory.resolve(file.group(1));
      return (file.group(1).equals(DATA) ? kind.resolve(file.group(2).substring(0, 2)) : kind).resolve(file.group(2));
    }
    if (!path.equals(CONFIG)) {
      throw new IOException("a repository has no such file");
    }
    return directory.resolve(CONFIG);
  }

  private FolderAnswer delete(String path) throws IOException {
    if (path.equals(CONFIG)) {
      throw new IOException("the file config is never deleted");
    }
    Files.deleteIfExists(file(path));
    return FolderAnswer.getDefaultInstance();
  }

  private FolderAnswer create() throws IOException {
    for (Path ancestor = directory.getParent(); ancestor != null; ancestor = ancestor.getParent()) {
      // Moving or deleting that repository would also move or delete this one.
      if (Files.isRegularFile(ancestor.resolve(CONFIG)) && Files.isDirectory(ancestor.resolve("keys"))) {
        throw new IOException("it is inside the repository " + ancestor + ": choose a directory outside it");
      }
    }
    Files.createDirectories(directory, PRIVATE_DIRECTORY);
    try (Stream<Path> entries = Files.list(directory)) {
      // An earlier try may have left the directories, and a new disk has lost+found.
      if (entries.map(entry -> entry.getFileName().toString())
          .anyMatch(name -> !KINDS.contains(name) && !name.equals(UPLOADS) && !name.equals("lost+found"))) {
        throw new IOException("it has other files, and no repository: choose an empty or a new directory");
      }
    }
    for (String kind : KINDS) {
      Files.createDirectories(directory.resolve(kind), PRIVATE_DIRECTORY);
    }
    return FolderAnswer.getDefaultInstance();
  }

  private FolderAnswer read(FolderCall call) throws IOException {
    try (FileChannel file = FileChannel.open(file(call.getPath()))) {
      byte[] part = Channels.newInputStream(file.position(call.getOffset()))
          .readNBytes(Math.clamp(call.getLength(), 0, MAX_BYTES));
      return FolderAnswer.newBuilder().setSize(file.size()).setData(ByteString.copyFrom(part)).build();
    } catch (NoSuchFileException absent) {
      return FolderAnswer.newBuilder().setAbsent(true).build();
    }
  }

  private FolderAnswer write(FolderCall call, Instant now) throws IOException {
    Path file = file(call.getPath());
    if (!UPLOAD.matcher(call.getUploadId()).matches()) {
      throw new IOException("the upload has no id");
    }
    // Otherwise a backup would fill the underlying disk when the target is not mounted.
    if (!Files.isDirectory(directory.resolve("keys"))) {
      throw new IOException("the repository is gone");
    }
    Path upload = Files.createDirectories(directory.resolve(UPLOADS), PRIVATE_DIRECTORY).resolve(call.getUploadId());
    if (call.getOffset() == 0) {
      deleteAbandoned(now);
    } else if (Files.notExists(upload) && Files.exists(file)) {
      // The response to the last part was lost.
      return FolderAnswer.getDefaultInstance();
    }
    try {
      if (writePart(call, upload)) {
        finish(upload, file);
      }
    } catch (IOException failure) {
      Files.deleteIfExists(upload);
      throw failure;
    }
    return FolderAnswer.getDefaultInstance();
  }

  /** Returns whether the upload is complete. */
  private static boolean writePart(FolderCall call, Path upload) throws IOException {
    try (FileChannel into = FileChannel.open(upload, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), PRIVATE_FILE)) {
      if (into.size() < call.getOffset()) {
        throw new IOException("a part of the upload is missing");
      }
      into.position(call.getOffset());
      for (ByteBuffer rest = call.getData().asReadOnlyByteBuffer(); rest.hasRemaining(); ) {
        into.write(rest);
      }
      boolean whole = into.size() >= call.getLength();
      if (whole) {
        into.force(true);
      }
      return whole;
    }
  }

  /** All files but config are named by their checksum, so none is ever replaced by other content. */
  private void finish(Path upload, Path file) throws IOException {
    String name = file.getFileName().toString();
    if (name.equals(CONFIG) ? Files.exists(file) : !name.equals(checksum(upload))) {
      throw new IOException(name.equals(CONFIG) ? "there is a repository already" : "a file arrived damaged");
    }
    Path parent = Files.createDirectories(file.getParent(), PRIVATE_DIRECTORY);
    DurableFile.rename(upload, file);
    // The directory of the file may be new, too.
    try (FileChannel ancestor = FileChannel.open(parent.equals(directory) ? directory : parent.getParent())) {
      ancestor.force(true);
    }
  }

  private static String checksum(Path file) throws IOException {
    try (InputStream content = Files.newInputStream(file)) {
      MessageDigest digest = Sha256.newDigest();
      new DigestInputStream(content, digest).transferTo(OutputStream.nullOutputStream());
      return HexFormat.of().formatHex(digest.digest());
    }
  }

  private void deleteAbandoned(Instant now) throws IOException {
    try (Stream<Path> uploads = Files.list(directory.resolve(UPLOADS))) {
      for (Path upload : uploads.filter(each -> UPLOAD.matcher(each.getFileName().toString()).matches()).toList()) {
        // Zero for one that has just been finished.
        if (Instant.ofEpochMilli(upload.toFile().lastModified()).plus(UPLOAD_EXPIRY).isBefore(now)) {
          Files.deleteIfExists(upload);
        }
      }
    }
  }

  private FolderAnswer list(FolderCall call) throws IOException {
    if (!KINDS.contains(call.getPath())) {
      throw new IOException("a repository has no such directory");
    }
    FolderAnswer.Builder answer = FolderAnswer.newBuilder();
    Path kind = directory.resolve(call.getPath());
    // A copy of a repository may lack its empty directories.
    if (Files.notExists(kind) && Files.exists(directory.resolve(CONFIG))) {
      return answer.build();
    }
    for (Path each : call.getPath().equals(DATA) ? entries(kind).stream().filter(Files::isDirectory).toList() : List.of(kind)) {
      for (Path file : entries(each)) {
        String name = file.getFileName().toString();
        if (answer.getFilesCount() < MAX_FILES && name.compareTo(call.getAfter()) > 0 && ID.matcher(name).matches()) {
          try {
            long size = Files.size(file);
            answer.addFilesBuilder().setName(name).setSize(size);
          } catch (NoSuchFileException deleted) {
            // Locks come and go.
          }
        }
      }
    }
    return answer.build();
  }

  private static List<Path> entries(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    }
  }
}
