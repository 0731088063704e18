package io.swarmd.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.VolumeAccessMode;
import io.swarmd.api.VolumeAssignment;
import io.swarmd.api.VolumeAttachment;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.csi.NodeStorage;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Containers have the cluster volumes that are mounted on their node. */
@Tag("longer")
class ContainerVolumesTest extends RealEngine {

  /** Has mounted every volume at one path. */
  private record MountedAt(Path path) implements NodeStorage {

    @Override
    public CompletableFuture<Offer> offer() {
      return CompletableFuture.completedFuture(new Offer(List.of(), List.of()));
    }

    @Override
    public CompletableFuture<Path> mount(VolumeAssignment volume, Map<String, String> secrets) {
      return CompletableFuture.completedFuture(path);
    }

    @Override
    public CompletableFuture<Void> unmount(VolumeAssignment volume) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<DriverAnswer> call(DriverCall call) {
      throw new UnsupportedOperationException();
    }
  }

  private static Task.Builder user(String line, String target, boolean readOnly) {
    return shell(line, container -> container.addMounts(Mount.newBuilder()
        .setType(Mount.Type.CLUSTER).setSource("data").setTarget(target).setReadonly(readOnly)))
        .addVolumes(VolumeAttachment.newBuilder().setId("v").setSource("data").setTarget(target));
  }

  @Test
  @Tag("cluster-volumes-8")
  void aContainerWritesIntoTheVolume() throws IOException {
    Path volume = Files.createDirectories(folder.path().resolve("written"));
    node.assign(new MountedAt(volume), VolumeAssignment.newBuilder().setId("v").build());
    Task.Builder task = user("echo there > /data/hello", "/data", false);
    node.assign(task);
    node.await(task, TaskState.COMPLETE);

    assertThat(volume.resolve("hello")).hasContent("there");
  }

  @Test
  @Tag("cluster-volumes-17")
  void aReadOnlyMountCannotBeWritten() throws IOException {
    Path volume = Files.createDirectories(folder.path().resolve("read"));
    Files.writeString(volume.resolve("hello"), "there");
    node.assign(new MountedAt(volume), VolumeAssignment.newBuilder().setId("v").build());
    Task.Builder task = user("cat /data/hello; echo new > /data/new || true", "/data", true);
    node.assign(task);
    node.await(task, TaskState.COMPLETE);

    assertThat(output(task)).contains("there").anyMatch(line -> line.endsWith("Read-only file system"));
    assertThat(volume.resolve("new")).doesNotExist();
  }

  @Test
  void aDeviceIsADeviceInTheContainer() {
    Path device = folder.path().resolve("device");
    Output.of(new ProcessBuilder("mknod", device.toString(), "b", "7", "0")).orFail();
    node.assign(new MountedAt(device), VolumeAssignment.newBuilder().setId("v").setAccessMode(
        VolumeAccessMode.newBuilder().setBlock(VolumeAccessMode.BlockVolume.getDefaultInstance())).build());
    Task.Builder task = user("[ -b /dev/disk0 ]", "/dev/disk0", false);
    node.assign(task);

    node.await(task, TaskState.COMPLETE);
  }
}
