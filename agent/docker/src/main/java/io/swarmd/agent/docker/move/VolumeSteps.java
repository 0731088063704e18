package io.swarmd.agent.docker.move;

import io.grpc.StatusRuntimeException;
import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.dispatch.ManagerRpc;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.agent.docker.move.EngineVolumes.Volume;
import io.swarmd.agent.system.SystemCalls;
import io.swarmd.api.v1.FolderAnswer;
import io.swarmd.api.v1.TargetFoldersGrpc;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.UseFolderRequest;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.api.v1.VolumeStepAnswer;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.visibility.VisibleFields;
import io.swarmd.restic.Restic;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs backup and restore steps. A step outlives the call that started it, and so survives a leader change. Thread-safe. */
public final class VolumeSteps {

  private static final Logger log = LoggerFactory.getLogger(VolumeSteps.class);
  /** The leader waits longer than this. */
  private static final int RESPONSE_TIMEOUT_SECONDS = 10;
  /** Longer than the manager waits for the node with the directory. */
  private static final int DIRECTORY_SECONDS = 90;
  /** restic has saved what it could read. */
  private static final int INCOMPLETE = 3;
  private static final Pattern SNAPSHOT = Pattern.compile("snapshot (\\p{XDigit}+) saved");
  /** Stored next to the spare volume's files until the swap. */
  private static final String FETCHED = "fetched";
  private static final int MAX_ERROR_LENGTH = 300;

  private record StartedStep(VolumeRun run, Future<String> error) {}

  private final Engine engine;
  private final VolumeMoves moves;
  private final ManagerRpc managers;
  /** The last step of each volume. */
  private final Map<String, StartedStep> steps = new ConcurrentHashMap<>();

  public VolumeSteps(Engine engine, VolumeMoves moves, ManagerRpc managers) {
    this.engine = engine;
    this.moves = moves;
    this.managers = managers;
  }

  public VolumeStepAnswer handle(VolumeStepCall call) throws IOException {
    StartedStep step = steps.compute(call.getVolume(), (_, last) -> last != null && last.run().equals(call.getRun()) ? last
        : begin(call));
    try {
      return VolumeStepAnswer.newBuilder().setError(step.error().get(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)).setDone(true)
          .build();
    } catch (TimeoutException goesOn) {
      return VolumeStepAnswer.getDefaultInstance();
    } catch (ExecutionException failure) {
      throw new IOException(failure.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("it is stopping", interrupted);
    }
  }

  private StartedStep begin(VolumeStepCall call) {
    FutureTask<String> work = new FutureTask<>(() -> {
      try {
        runStep(call);
        return "";
      } catch (IOException | RuntimeException failure) {
        String reason = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        log.warn("volume {}: {}", call.getVolume(), VisibleText.value(
            VolumeBackup.failure(call.getRun().toBuilder().setError(VisibleFields.withoutOutput(reason)).build())));
        return reason;
      }
    });
    Thread.ofPlatform().daemon().name("volume-backup").start(work);
    return new StartedStep(call.getRun(), work);
  }

  private void runStep(VolumeStepCall call) throws IOException {
    Restic restic = new Restic(call.getTarget(), (target, step) -> useDirectory(
        UseFolderRequest.newBuilder().setVolume(call.getVolume()).setTarget(target.getName()).setCall(step).build()));
    String name = call.getVolume();
    VolumeRun run = call.getRun();
    switch (run.getStep()) {
      case CHECK -> {
        if (!BackupLabels.isDump(run.getPlan())) {
          directory(existing(name));
        }
        restic.prepare();
      }
      case SAVE -> save(call, restic);
      case TIDY -> restic.run(Stream.concat(Stream.of("forget", "--quiet", "--prune", "--group-by=host", "--host=" + name,
          "--tag=" + VolumeBackup.TAG), BackupLabels.keep(run.getPlan()).stream()).toArray(String[]::new));
      case FETCH -> moves.exclusively(run.getSpare(), () -> fetch(name, run, restic));
      case SWAP -> moves.exclusively(name, () -> swap(name, run.getSpare()));
      case WAIT, STOP, UNRECOGNIZED -> throw new IOException("its node does not support this step: upgrade its swarmd");
    }
  }

  private FolderAnswer useDirectory(UseFolderRequest request) throws IOException {
    try {
      return managers.call(manager ->
          TargetFoldersGrpc.newBlockingStub(manager).withDeadlineAfter(DIRECTORY_SECONDS, TimeUnit.SECONDS).useFolder(request));
    } catch (StatusRuntimeException failure) {
      throw new IOException(ManagerRpc.reason(failure.getStatus()), failure);
    }
  }

  private Volume existing(String name) throws IOException {
    return moves.volumes().find(name).orElseThrow(() -> new IOException("its node has no volume " + name));
  }

  private Path directory(Volume volume) throws IOException {
    Path directory = Path.of(volume.directory());
    if (!volume.isLocal()) {
      throw new IOException("the volume has another driver or the option device, so only a dump command can save it");
    }
    if (!engine.isOnThisMachine() || !directory.endsWith(EngineVolumes.DATA) || !VolumeFiles.canUse(directory.getParent())) {
      throw new IOException("swarmd cannot reach the files of the volume: it must run as root on the machine of its Engine");
    }
    return directory;
  }

  private void save(VolumeStepCall call, Restic restic) throws IOException {
    String name = call.getVolume();
    VolumeBackupPlan plan = call.getRun().getPlan();
    if (BackupLabels.isDump(plan)) {
      dump(call, restic);
    } else if (plan.getHow().equals(BackupLabels.LIVE)) {
      saveFiles(name, restic, true);
    } else {
      // No task starts meanwhile, even if the leader gives up.
      moves.exclusively(name, () -> {
        moves.requireUnused(existing(name));
        saveFiles(name, restic, false);
      });
    }
    log.info("volume {} is backed up to {}", name, plan.getTarget());
  }

  /** Runs from the parent directory to include the volume root's owner and mode. */
  private void saveFiles(String name, Restic restic, boolean live) throws IOException {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    try {
      restic.run(directory(existing(name)).getParent(), output,
          List.of("backup", "--host=" + name, "--tag=" + VolumeBackup.TAG, EngineVolumes.DATA));
    } catch (Restic.Failure failure) {
      boolean incomplete = failure.exitCode() == INCOMPLETE;
      if (incomplete && live && failure.errors().lines()
          .allMatch(line -> line.startsWith("Warning: ") || line.contains("no such file or directory"))) {
        return;
      }
      Matcher snapshot = SNAPSHOT.matcher(output.toString(StandardCharsets.UTF_8));
      if (incomplete && snapshot.find()) {
        restic.run("forget", snapshot.group(1));
      }
      throw failure;
    }
  }

  private void dump(VolumeStepCall call, Restic restic) throws IOException {
    String container = moves.volumes().users(call.getVolume()).stream().filter(user -> user.isRunning() && user.isTask()
            && user.labels().path("com.docker.swarm.task.id").asText().equals(call.getTaskId()))
        .findFirst().orElseThrow(() -> new IOException("there is no running task to run the dump command in")).id();
    List<String> words = ExecJob.words(call.getRun().getPlan().getHow());
    try (TaskConnection command = new ContainerAccess(engine,
        () -> engine.ask(client -> client.inspectContainerCmd(container).exec()))
        .run(TaskCommand.newBuilder().addAllWords(words).build())) {
      try {
        restic.save(VolumeBackup.DUMP, into -> new Dump(into).read(command, words), "--host=" + call.getVolume(),
            "--tag=" + VolumeBackup.TAG, "--tag=" + VolumeBackup.DUMP);
      } catch (IOException failure) {
        // It would keep its locks in the database.
        command.kill();
        throw failure;
      }
    }
  }

  /** Forwards a command's stdout and keeps the tail of its stderr. */
  private static final class Dump implements TaskConnection.Listener {

    private final OutputStream into;
    private final StringBuilder errors = new StringBuilder();
    private boolean isEmpty = true;

    Dump(OutputStream into) {
      this.into = into;
    }

    void read(TaskConnection command, List<String> words) throws IOException {
      try {
        int exitCode = command.listen(this).orElse(-1);
        if (exitCode != 0) {
          throw new IOException(VolumeBackup.dumpFailure(words, exitCode, errors.toString()));
        }
        if (isEmpty) {
          throw new IOException("the dump command printed nothing: it has to write to standard output");
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new IOException("its node is stopping", interrupted);
      }
    }

    @Override
    public void output(byte[] bytes, int length) throws IOException {
      isEmpty = isEmpty && length == 0;
      into.write(bytes, 0, length);
    }

    @Override
    public void errorOutput(byte[] bytes, int length) {
      errors.append(new String(bytes, 0, length, StandardCharsets.UTF_8))
          .delete(0, Math.max(0, errors.length() - MAX_ERROR_LENGTH));
    }
  }

  private void fetch(String name, VolumeRun run, Restic restic) throws IOException {
    Optional<Volume> present = moves.volumes().find(name);
    if (present.isPresent()) {
      directory(present.get());
    }
    // An earlier process may have fetched a part.
    moves.volumes().remove(run.getSpare(), _ -> false, "the volume");
    Path fetched = directory(moves.volumes().create(run.getSpare(), Map.of())).resolveSibling(FETCHED);
    restic.run("restore", run.getSnapshot(), "--quiet", "--no-lock", "--verify", "--target=" + fetched);
    if (!Files.isDirectory(fetched.resolve(EngineVolumes.DATA), LinkOption.NOFOLLOW_LINKS)) {
      throw new IOException("the backup does not hold the files of a volume");
    }
    SystemCalls.syncFileSystem(fetched.toString());
  }

  /** Swaps the directories, as Engines cannot rename a volume. Safe to repeat after a crash at any point. */
  private void swap(String name, String spareName) throws IOException {
    Volume volume = moves.volumes().create(name, Map.of());
    Path own = directory(volume);
    Path spare = directory(existing(spareName));
    Path fetched = spare.resolveSibling(FETCHED).resolve(EngineVolumes.DATA);
    if (Files.exists(fetched, LinkOption.NOFOLLOW_LINKS)) {
      moves.requireUnused(volume);
      moves.forget(name);
      if (Files.exists(own)) {
        Files.move(own, spare, StandardCopyOption.ATOMIC_MOVE);
      }
      Files.move(fetched, own, StandardCopyOption.ATOMIC_MOVE);
    } else if (!Files.isDirectory(fetched.getParent())) {
      throw new IOException("the fetched files are gone");
    }
    SystemCalls.syncFileSystem(own.toString());
    log.info("volume {} is restored; its previous contents are in volume {}", name, spareName);
  }
}
