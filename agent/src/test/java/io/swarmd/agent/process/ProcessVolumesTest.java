package io.swarmd.agent.process;

import static io.swarmd.agent.TestTasks.command;
import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.exec.MountedVolume;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.api.Config;
import io.swarmd.api.Mount;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.testtools.Needs;
import io.swarmd.testtools.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Needs({Tools.ROOT, "unshare", "mount"})
@Timeout(TEST_SECONDS)
class ProcessVolumesTest {

  @TempDir
  Path directory;
  private Path volume;
  private Path target;
  private ProcessExecutor executor;
  private TaskController task;

  @BeforeEach
  void open() throws IOException {
    volume = Files.createDirectory(directory.resolve("the volume"));
    target = directory.resolve("seen/by the task");
    executor = ProcessExecutor.open(directory.resolve("processes"));
  }

  @AfterEach
  void remove() {
    task.remove().join();
    executor.close();
  }

  /** Runs a shell command in a task that has the volume. */
  private CompletableFuture<Void> run(String line, boolean readOnly) {
    Task.Builder wanted = command("a", "sh", "-c", line).toBuilder()
        .addVolumes(VolumeAttachment.newBuilder().setId("v").setSource("data").setTarget(target.toString()));
    wanted.getSpecBuilder().getContainerBuilder().addMounts(Mount.newBuilder().setType(Mount.Type.CLUSTER)
        .setSource("data").setTarget(target.toString()).setReadonly(readOnly));
    task = executor.controller(wanted.build(), new OneVolume(volume));
    return task.prepare().thenCompose(prepared -> task.start()).thenCompose(started -> task.awaitEnd());
  }

  private record OneVolume(Path path) implements TaskDependencies {

    @Override
    public Secret secret(String id) {
      throw new IllegalArgumentException(id);
    }

    @Override
    public Config config(String id) {
      throw new IllegalArgumentException(id);
    }

    @Override
    public MountedVolume volume(String id) {
      assertThat(id).isEqualTo("v");
      return new MountedVolume(path, false);
    }
  }

  @Test
  @Tag("cluster-volumes-37")
  void aProcessSeesTheDirectoryAndNobodyElseDoes() throws IOException {
    run("echo there > '" + target + "/hello'", false).join();

    assertThat(volume.resolve("hello")).hasContent("there");
    assertThat(target).isEmptyDirectory();
  }

  @Test
  @Tag("cluster-volumes-17")
  void aReadOnlyMountCannotBeWritten() throws IOException {
    Files.writeString(volume.resolve("hello"), "there");
    run("[ \"$(cat '" + target + "/hello')\" = there ] && ! touch '" + target + "/new'", true).join();

    assertThat(volume.resolve("new")).doesNotExist();
  }
}
