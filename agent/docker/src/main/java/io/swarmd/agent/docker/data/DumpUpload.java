package io.swarmd.agent.docker.data;

import io.swarmd.agent.access.TaskConnection;
import io.swarmd.agent.docker.access.ContainerAccess;
import io.swarmd.agent.docker.engine.Engine;
import io.swarmd.api.v1.BackupSnapshot;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.api.v1.VolumeStepCall;
import io.swarmd.model.backup.SnapshotTags;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.schedule.ExecJob;
import io.swarmd.model.time.WireTime;
import io.swarmd.restic.Restic;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the output of a volume's dump command as a snapshot of its own. Blocks. */
record DumpUpload(DataSources sources, VolumeStepCall part, StepContext step) {

  private static final Logger log = LoggerFactory.getLogger(DumpUpload.class);

  BackupSnapshot run() throws IOException {
    step.cancellation().check();
    sources.requireClaimed(part);
    String container = sources.moves().volumes().users(DataFiles.nameIn(part)).stream()
        .filter(user -> user.isRunning() && user.isTask()
            && user.labels().path("com.docker.swarm.task.id").asText().equals(part.getTaskId()))
        .findFirst().orElseThrow(() -> new IOException("there is no running task to run the dump command in")).id();
    BackupSnapshot.Builder snapshot = SnapshotTags.dump(part, sources.stamp(part));
    try (NodeBudget.Admission _ = step.admit(NodeBudget.Lane.BACKGROUND)) {
      snapshot.setId(step.restic().whenUnlocked(() -> save(container, snapshot)));
      recordSize(snapshot.build());
    }
    return snapshot.build();
  }

  /** Returns the id of the snapshot, and sets its time and size. */
  private String save(String container, BackupSnapshot.Builder snapshot) throws IOException {
    Engine engine = sources.engine();
    List<String> words = ExecJob.words(part.getRun().getPlan().getHow());
    Instant time = Instant.now();
    List<String> options = new ArrayList<>(Restic.options(snapshot.setTime(WireTime.timestamp(time)).build()));
    options.add(Restic.timeOption(time));
    AtomicLong size = new AtomicLong();
    try (TaskConnection command =
        new ContainerAccess(engine, () -> engine.ask(client -> client.inspectContainerCmd(container).exec()))
        .run(TaskCommand.newBuilder().addAllWords(words).build())) {
      try {
        String id = step.restic().save(VolumeBackup.DUMP, into -> size.set(new DumpOutput(into).read(command, words)),
            options.toArray(String[]::new));
        snapshot.setSize(size.get());
        return id;
      } catch (IOException failure) {
        // It would keep its locks in the database.
        command.kill();
        throw failure;
      }
    }
  }

  private void recordSize(BackupSnapshot snapshot) {
    try {
      step.restic().run("tag", "--add=" + SnapshotTags.sizeTag(snapshot.getSize()), snapshot.getId());
    } catch (IOException locked) {
      // The dump is good, and its review measures it.
      log.info("the size of the dump of volume {} was not recorded: {}", part.getVolume(), locked.getMessage());
    }
  }
}
