package io.swarmd.restic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.BackupTarget;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.FolderCall;
import io.swarmd.model.backup.DataSnapshots;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.time.WireTime;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs restic for one target. Calls block and are thread-safe. Their exceptions have messages for users, without keys.
 *
 * @param idleTimeout how long restic may transfer no data, or find the repository locked, before it is aborted
 * @param directories reaches the target if it is a directory on a node
 * @param cache a directory for the repository's metadata; without it, a backup sends a request for each directory
 * @param owner marks the locks of these runs
 */
public record Restic(BackupTarget target, Duration idleTimeout, Directories directories, Optional<Path> cache,
    Cancellation cancellation, LockOwner owner) {

  public static final String MISSING = "restic is not installed";
  /** Configurable so that tests are fast. */
  public static final Duration DEFAULT_IDLE_TIMEOUT = Duration.parse(System.getProperty("swarmd.backup.patience", "PT2M"));

  private static final int MAX_FILE_BYTES = 128 << 20;
  private static final DateTimeFormatter TIME_FORMAT =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSSSSS").withZone(ZoneOffset.UTC);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
  /** The daemon's other variables are excluded, as they may hold keys that are not the target's. */
  private static final Pattern INHERITED = Pattern.compile("(?i)PATH|TMPDIR|SSL_CERT_(FILE|DIR)|(HTTPS?|NO)_PROXY");

  /** Calls the node that has a target's directory. Blocks. Throws a user-facing error if there is no response. */
  @FunctionalInterface
  public interface Directories {

    Directories NONE = (_, _) -> FolderAnswer.newBuilder().setError("this manager cannot call nodes").build();

    FolderAnswer call(BackupTarget target, FolderCall call) throws IOException;
  }

  /** Writes the data to back up. If it throws, no snapshot is created. */
  @FunctionalInterface
  public interface Input {

    void writeTo(OutputStream restic) throws IOException;
  }

  /** The kind of a failure. It is detected before keys are masked, as a password may be a word of restic's message. */
  public enum Reason {
    NO_REPOSITORY, WRONG_PASSWORD, LOCKED, OTHER;

    /** @param line of restic's standard error */
    static Reason of(String line) {
      // S3 also says of an access key that it "does not exist in our records".
      boolean isAboutConfig = line.contains("unable to open config file") || line.startsWith("Stat(<config/");
      if (isAboutConfig && line.contains("does not exist") && !line.contains("our records")) {
        return NO_REPOSITORY;
      }
      return line.contains("wrong password") ? WRONG_PASSWORD : line.contains("already locked") ? LOCKED : OTHER;
    }
  }

  /** restic exited with an error. */
  public static final class Failure extends IOException {

    static final int INCOMPLETE = 3;
    private static final long serialVersionUID = 1;

    private final int exitCode;
    private final boolean hasReadErrors;
    private final Reason reason;

    Failure(String message, int exitCode, boolean hasReadErrors, Reason reason) {
      super(message);
      this.reason = reason;
      this.exitCode = exitCode;
      this.hasReadErrors = hasReadErrors;
    }

    public Reason reason() {
      return reason;
    }

    /** Whether restic may have found a snapshot damaged, and was not killed or short of disk space. */
    public boolean mayBeOfData() {
      return exitCode == 1 && reason == Reason.OTHER && !FullTarget.isReportedBy(getMessage());
    }

    /** Whether a backup has saved what it could read. */
    public boolean isIncomplete() {
      return exitCode == INCOMPLETE;
    }

    /** Whether a backup lacks only files that were deleted while it ran. */
    public boolean onlyFilesVanished() {
      return isIncomplete() && !hasReadErrors;
    }
  }

  public Restic(BackupTarget target, Directories directories) {
    this(target, DEFAULT_IDLE_TIMEOUT, directories);
  }

  public Restic(BackupTarget target, Duration idleTimeout, Directories directories) {
    this(target, idleTimeout, directories, Optional.empty(), new Cancellation(), LockOwner.NONE);
  }

  /** For runs that lock the repository. */
  public Restic ownedBy(LockOwner node) {
    return new Restic(target, idleTimeout, directories, cache, cancellation, node);
  }

  public static boolean isInstalled() {
    return ResticVersion.program().isPresent();
  }

  /** Checks that the repository can be read and written, and creates it if there is none. Returns whether it did. */
  public boolean openOrCreate() throws IOException {
    if (target.getReadOnly()) {
      run("list", "keys", "--no-lock");
      return false;
    }
    try {
      // Takes a lock, which is a write.
      run("list", "keys");
      return false;
    } catch (Failure failure) {
      // Only then: restic treats any error as a missing repository, and would overwrite the old key.
      if (failure.reason() != Reason.NO_REPOSITORY) {
        throw failure;
      }
    }
    run("init");
    return true;
  }

  /** Waits until the repository can be written. */
  public void awaitUnlocked() throws IOException {
    run("list", "keys");
  }

  /** Work that runs restic, and can be repeated from its start. */
  @FunctionalInterface
  public interface Work<T> {

    T run() throws IOException;
  }

  /**
   * For work that opens a stream and calls {@link #save}, which cannot read it twice. Waits until the repository can be written,
   * and repeats the work if another restic has locked it in between.
   */
  public <T> T whenUnlocked(Work<T> work) throws IOException {
    return retryWhileLocked(() -> {
      runOnce("list", "keys");
      return work.run();
    });
  }

  /**
   * Lists snapshots, the oldest first. Takes no lock.
   *
   * @param filter such as {@code --host NAME}
   */
  public List<BackupSnapshot> snapshots(String... filter) throws IOException {
    String json = run(Stream.concat(Stream.of("snapshots", "--json", "--no-lock"), Stream.of(filter)).toArray(String[]::new));
    return new ObjectMapper().readTree(json).valueStream().map(Restic::snapshot).sorted(Comparator.comparing(SnapshotTags::time))
        .toList();
  }

  private static BackupSnapshot snapshot(JsonNode json) {
    BackupSnapshot.Builder snapshot = BackupSnapshot.newBuilder().setId(json.path("id").asText())
        .setHost(json.path("hostname").asText()).addAllTags(json.path("tags").valueStream().map(JsonNode::asText).toList())
        .setTime(WireTime.timestamp(OffsetDateTime.parse(json.path("time").asText()).toInstant()));
    // restic records a size itself since 0.17.
    Optional.of(json.at("/summary/total_bytes_processed")).filter(JsonNode::isNumber).map(JsonNode::asLong)
        .or(() -> SnapshotTags.taggedSize(snapshot)).ifPresent(snapshot::setSize);
    return snapshot.build();
  }

  /** Adds up the files of a snapshot. */
  public long measure(String snapshot) throws IOException {
    return new ObjectMapper().readTree(run("stats", "--json", "--no-lock", snapshot)).path("total_size").asLong();
  }

  /** All snapshots, as {@link DataSnapshots#expand} returns them. */
  public List<BackupSnapshot> backups() throws IOException {
    return DataSnapshots.expand(snapshots());
  }

  /** @param id or its beginning */
  public boolean hasSnapshot(String id) throws IOException {
    if (target.getNodeId().isEmpty()) {
      return run("list", "snapshots", "--no-lock", "--quiet").lines().anyMatch(line -> line.startsWith(id));
    }
    // The names of its files are the ids, and restic would need half a second for its key.
    FolderAnswer listed = callNode(FolderCall.newBuilder().setAction(FolderCall.Action.LIST).setPath("snapshots")
        .setAfter(id.substring(0, id.length() - 1)).build());
    return listed.getFilesList().stream().anyMatch(file -> file.getName().startsWith(id));
  }

  /** Reads a small file at the top of a snapshot. Takes no lock. */
  public ByteString file(String snapshot, String name) throws IOException {
    ByteString.Output content = ByteString.newOutput();
    run(Path.of("/"), new FilterOutputStream(content) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        if (content.size() > MAX_FILE_BYTES) {
          throw new IOException("the file " + name + " of the backup is too large");
        }
        content.write(bytes, offset, length);
      }
    }, List.of("dump", "--quiet", "--no-lock", snapshot, "/" + name));
    return content.toByteString();
  }

  /** The options of {@code restic backup} that give a snapshot this host and these tags. */
  public static List<String> options(BackupSnapshot snapshot) {
    return Stream.concat(Stream.of("--host=" + snapshot.getHost()), snapshot.getTagsList().stream().map(tag -> "--tag=" + tag))
        .toList();
  }

  /** @param unread why some files are missing from the snapshot */
  public record Upload(String snapshot, Optional<Failure> unread) {}

  /**
   * Backs up the contents of a directory, in which only restic sees other files and directories mounted. This needs root.
   *
   * @param mounts by the names that they get
   * @param progress takes texts such as "40% of 2.000 GiB"
   */
  public Upload backUp(Path directory, Map<String, Path> mounts, List<String> options, Consumer<String> progress)
      throws IOException {
    List<String> launcher = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c",
        "while [ \"$1\" != -- ]; do mount --rbind \"$1\" \"./$2\" || exit 1; shift 2; done; shift; exec \"$@\"", "sh"));
    for (Map.Entry<String, Path> mount : mounts.entrySet()) {
      if (Files.isDirectory(mount.getValue())) {
        Files.createDirectory(directory.resolve(mount.getKey()));
      } else {
        Files.createFile(directory.resolve(mount.getKey()));
      }
      launcher.addAll(List.of(mount.getValue().toString(), mount.getKey()));
    }
    launcher.add("--");
    BackupOutput output = new BackupOutput(progress);
    try {
      retryWhileLocked(() -> {
        ProcessBuilder builder = builder(Stream.concat(Stream.of("backup", "."), options.stream()).toList());
        builder.directory(directory.toFile()).command().addAll(0, launcher);
        // Too few bytes to count as transferred data.
        builder.environment().put("RESTIC_PROGRESS_FPS", "0.2");
        new ResticProcess(this, builder).run(Optional.empty(), output);
        return output;
      });
    } catch (Failure failure) {
      if (!failure.isIncomplete()) {
        throw failure;
      }
      return new Upload(output.snapshot().orElseThrow(() -> failure), Optional.of(failure));
    }
    return new Upload(output.snapshot().orElseThrow(() -> new IOException("restic reported no snapshot")), Optional.empty());
  }

  public static boolean restoresSparseFiles() throws IOException {
    return ResticVersion.require().restoresSparseFiles();
  }

  /** @param paths the entries at the top of the snapshot to restore; none for all */
  public void restore(String snapshot, List<String> paths, Path directory) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("restore", snapshot, "--quiet", "--verify", "--target=" + directory));
    paths.forEach(path -> arguments.add("--include=/" + path));
    if (restoresSparseFiles()) {
      arguments.add("--sparse");
    }
    read(OutputStream.nullOutputStream(), arguments);
  }

  /**
   * Reads data under a lock, which holds off pruning. It does without if the target is read-only, full, or still locked by a
   * machine that was lost: a restore is needed most then, and pruning can only make it fail.
   */
  public void read(OutputStream output, List<String> arguments) throws IOException {
    if (!target.getReadOnly()) {
      try {
        run(Path.of("/"), output, arguments);
        return;
      } catch (IOException failure) {
        if (!ResticProcess.couldNotLock(failure)) {
          throw failure;
        }
      }
    }
    run(Path.of("/"), output, Stream.concat(arguments.stream(), Stream.of("--no-lock")).toList());
  }

  /** Returns the standard output. */
  public String run(String... arguments) throws IOException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    run(Path.of("/"), output, List.of(arguments));
    return output.toString(StandardCharsets.UTF_8);
  }

  /** Runs in a directory, retrying while another restic has locked the repository. */
  public void run(Path directory, OutputStream output, List<String> arguments) throws IOException {
    retryWhileLocked(() -> {
      new ResticProcess(this, builder(arguments).directory(directory.toFile())).run(Optional.empty(), output);
      return output;
    });
  }

  /** The option of {@code restic backup} that dates the snapshot. */
  public static String timeOption(Instant time) {
    return "--time=" + TIME_FORMAT.format(time);
  }

  /** Returns the standard output, and fails if the repository is locked. */
  String runOnce(String... arguments) throws IOException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    new ResticProcess(this, builder(List.of(arguments))).run(Optional.empty(), output);
    return output.toString(StandardCharsets.UTF_8);
  }

  private <T> T retryWhileLocked(Work<T> work) throws IOException {
    long start = System.nanoTime();
    for (boolean first = true; ; first = false) {
      try {
        return work.run();
      } catch (Failure failure) {
        if (failure.reason() != Reason.LOCKED || (!first && System.nanoTime() - start >= idleTimeout.dividedBy(2).toNanos())) {
          throw failure;
        }
      }
      owner.removeStaleLocks(this);
      if (!first) {
        pause();
      }
    }
  }

  /**
   * Calls the node with the directory. restic would exit on some failures, so this waits for a new leader or a restarted node.
   */
  FolderAnswer callNode(FolderCall call) throws IOException {
    long start = System.nanoTime();
    while (true) {
      try {
        return directories.call(target, call);
      } catch (IOException unanswered) {
        if (System.nanoTime() - start >= idleTimeout.dividedBy(2).toNanos()) {
          throw unanswered;
        }
      }
      pause();
    }
  }

  private static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(RETRY_DELAY);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("swarmd is stopping");
    }
  }

  /**
   * Saves a stream as one file. There is a snapshot only if the input was written to its end, even if this process is killed.
   *
   * @param options of {@code restic backup}
   * @return the id of the snapshot
   */
  public String save(String file, Input input, String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("backup", "--stdin", "--stdin-filename", file));
    arguments.addAll(List.of(options));
    BackupOutput output = new BackupOutput(_ -> { });
    new ResticProcess(this, builder(arguments)).run(Optional.of(input), output);
    return output.snapshot().orElseThrow(() -> new IOException("restic reported no snapshot"));
  }

  /** Other users of the machine can read a command line, but not the environment. */
  private ProcessBuilder builder(List<String> arguments) throws IOException {
    cancellation.check();
    ResticVersion.require();
    ProcessBuilder builder = new ProcessBuilder("restic", cache.map(path -> "--cache-dir=" + path).orElse("--no-cache"));
    builder.command().addAll(0, owner.launcher());
    builder.command().addAll(arguments);
    Map<String, String> variables = builder.environment();
    variables.keySet().removeIf(INHERITED.asMatchPredicate().negate());
    // Progress reports would count as transferred data.
    variables.putAll(Map.of("RESTIC_REPOSITORY", target.getRepository(), "RESTIC_PASSWORD", target.getPassword(),
        "AWS_ACCESS_KEY_ID", target.getAccessKeyId(), "AWS_SECRET_ACCESS_KEY", target.getSecretAccessKey(),
        "AWS_DEFAULT_REGION", target.getRegion(), "RESTIC_PROGRESS_FPS", "0.001", "TZ", "UTC"));
    return builder;
  }

  /** Servers may repeat a key in their errors. */
  String withoutKeys(String text) {
    return Stream.of(target.getSecretAccessKey(), target.getAccessKeyId(), target.getPassword()).filter(key -> !key.isEmpty())
        .reduce(text, (rest, key) -> rest.replaceAll("(?<!\\w)" + Pattern.quote(key) + "(?!\\w)", "..."));
  }

  @Override
  public String toString() {
    return "restic for " + target.getName();
  }
}
