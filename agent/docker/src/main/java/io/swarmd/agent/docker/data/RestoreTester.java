package io.swarmd.agent.docker.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.isolated.IsolatedSpec;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.RestoreTestResult;
import io.swarmd.api.v1.RestoreTestResult.Outcome;
import io.swarmd.api.v1.ServingResult;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.backup.SnapshotHistory;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.resource.Amounts;
import io.swarmd.restic.Cancellation;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a restore test (docs/services/stack-backups.md, "Restore tests"). It changes no file of the volume. Calls block. */
record RestoreTester(Engine engine, VolumeMoves moves, LocalCopies copies) {

  private static final Logger log = LoggerFactory.getLogger(RestoreTester.class);

  /** Tasks must not run short because of a test. */
  private static final long MIN_FREE_BYTES = 1L << 30;
  private static final long MIN_AVAILABLE_KIB = 256 << 10;

  /** Directories that hold the sockets of the Engine and of swarmd, which a read-only mount does not protect. */
  private static final Path SOCKETS = Path.of("/run");

  /** @throws IOException if the backup cannot be read */
  RestoreTestResult run(VolumeStepCall call, Restic restic) throws IOException {
    List<BackupSnapshot> backups = new SnapshotHistory(call.getVolume(), call.getSwarmId(), restic.snapshots()).selectable();
    if (backups.isEmpty()) {
      return result(Outcome.SKIPPED, "target " + call.getTarget().getName() + " has no backup of it").build();
    }
    BackupSnapshot backup = backups.getLast();
    Path directory = copies.root().resolve(UUID.randomUUID().toString());
    try {
      return test(call, restic, backup, directory).setBackupTime(backup.getTime()).build();
    } finally {
      Directories.deleteTree(directory);
    }
  }

  private static RestoreTestResult.Builder result(Outcome outcome, String reason) {
    return RestoreTestResult.newBuilder().setOutcome(outcome).setReason(reason);
  }

  private RestoreTestResult.Builder test(VolumeStepCall call, Restic restic, BackupSnapshot backup, Path directory)
      throws IOException {
    if (SnapshotTags.isDump(backup)) {
      restic.read(OutputStream.nullOutputStream(), List.of("dump", "--quiet", backup.getId(), VolumeBackup.DUMP));
      return result(Outcome.FILES_CHECKED, "a dump is read, but not loaded");
    }
    long size = backup.hasSize() ? backup.getSize() : restic.measure(backup.getId());
    long missing = size + MIN_FREE_BYTES - Files.getFileStore(directory.getParent()).getUsableSpace();
    if (missing > 0) {
      return result(Outcome.SKIPPED, "its node lacks " + Amounts.bytes(missing) + " of disk space");
    }
    restic.restore(backup.getId(), directory);
    Path data = directory.resolve(EngineVolumes.DATA);
    if (!Files.isDirectory(data, LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException("the backup does not hold the files of a volume");
    }
    Optional<String> container = containerOf(call.getTaskId());
    if (container.isEmpty() || isShortOfMemory()) {
      return result(Outcome.FILES_CHECKED, container.isEmpty() ? "no running task writes to it"
          : "its node lacks the memory to start the service a second time");
    }
    return start(call, container.get(), data, restic.cancellation());
  }

  private Optional<String> containerOf(String taskId) {
    return engine.json("/containers/json").valueStream()
        .filter(container -> !taskId.isEmpty() && container.at("/Labels/com.docker.swarm.task.id").asText().equals(taskId))
        .map(container -> container.path("Id").asText()).findFirst();
  }

  private static boolean isShortOfMemory() throws IOException {
    return Files.readAllLines(Path.of("/proc/meminfo")).stream().filter(line -> line.startsWith("MemAvailable:"))
        .anyMatch(line -> Long.parseLong(line.replaceAll("\\D", "")) < MIN_AVAILABLE_KIB);
  }

  private RestoreTestResult.Builder start(VolumeStepCall call, String container, Path data, Cancellation cancellation)
      throws IOException {
    DataFiles files = new VolumeDirectories(engine, moves.volumes()).files(call);
    IsolatedSpec spec = new IsolatedSpec(engine.json("/containers/" + container + "/json"));
    ServingResult reference = TrialStart.probe(engine, container, call.getTest());
    Function<JsonNode, Optional<Path>> sources = mount -> sourceIn(data, files, mount, spec.subpath(mount));
    if (!reference.getKnown() || spec.original().path("Mounts").valueStream().map(sources).allMatch(Optional::isEmpty)) {
      return result(Outcome.FILES_CHECKED, "its node cannot start and check the service on a copy");
    }
    TrialStart trial = new TrialStart(engine, call.getTest(), reference, cancellation);
    ObjectNode request = spec.request(sources, RestoreTester::isPlainData);
    Optional<String> otherData = spec.otherData(sources);
    Optional<TrialStart.Failure> failure = trial.run(request, data);
    if (failure.isEmpty()) {
      log.info("{} has passed its restore test", VolumeNames.describe(call.getVolume()));
      return result(Outcome.STARTED, "");
    }
    boolean isBroken = !failure.get().isInconclusive() && otherData.isEmpty() && switch (call.getTest().getIndependence()) {
      case INDEPENDENT -> true;
      case UNKNOWN -> trial.run(request, emptied(data)).isEmpty();
      default -> false;
    };
    String alone = "without its networks" + otherData.map(target -> " and " + target).orElse("");
    return (isBroken ? result(Outcome.FAILED, "on the restored files, the service " + failure.get().problem())
        : result(Outcome.FILES_CHECKED, alone + ", the service " + failure.get().problem())).setLog(failure.get().log());
  }

  /** The restored files for a mount. A link in the backup must not lead the container to other files. */
  private static Optional<Path> sourceIn(Path data, DataFiles files, JsonNode mount, String subpath) {
    Path source = Path.of(mount.path("Source").asText());
    boolean isVolume = mount.path("Name").asText().equals(files.name());
    if (!isVolume && !source.startsWith(files.path())) {
      return Optional.empty();
    }
    Path root = Files.exists(data.resolve(DataFiles.SINGLE_FILE)) ? data.resolve(DataFiles.SINGLE_FILE) : data;
    Path restored = isVolume ? root.resolve(subpath) : root.resolve(files.path().relativize(source));
    try {
      return Optional.of(restored.toRealPath()).filter(data.toRealPath().resolve(data.relativize(restored))::equals);
    } catch (IOException missing) {
      return Optional.empty();
    }
  }

  private static boolean isPlainData(Path source) {
    try {
      return Files.isRegularFile(source) || (Files.isDirectory(source) && !SOCKETS.startsWith(source.toRealPath()));
    } catch (IOException gone) {
      return false;
    }
  }

  /** Keeps the owner and the mode, as a new volume has those of its image. */
  private static Path emptied(Path data) throws IOException {
    try (Stream<Path> entries = Files.list(data)) {
      for (Path entry : entries.toList()) {
        if (entry.endsWith(DataFiles.SINGLE_FILE)) {
          Files.newOutputStream(entry, StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS).close();
        } else {
          Directories.deleteTree(entry);
        }
      }
    }
    return data;
  }
}
