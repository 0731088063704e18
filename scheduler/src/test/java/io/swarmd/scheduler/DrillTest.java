package io.swarmd.scheduler;

import static io.swarmd.scheduler.Samples.node;
import static io.swarmd.scheduler.Samples.pending;
import static io.swarmd.scheduler.Samples.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.api.Extension;
import io.swarmd.api.Mount;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.store.Table;
import io.swarmd.store.backup.Drill;
import io.swarmd.store.fixture.LoopOnState;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A second database on the original's file server would corrupt it. */
class DrillTest {

  @ParameterizedTest
  @CsvSource({
      "local,  nfs,  :/exports/db, '', PENDING",
      "local,  nfs,  :/exports/db, n1, PENDING",
      "local,  cifs, //nas/db,     '', PENDING",
      "rclone, s3,   bucket,       '', PENDING",
      "local,  ext4, /dev/sdb1,    '', ASSIGNED"})
  void mountsOnlyTheDisksOfItsOwnServers(String driver, String type, String device, String presetNode, TaskState expected) {
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setSource("db").setTarget("/data");
    mount.getVolumeOptionsBuilder().getDriverConfigBuilder().setName(driver).putOptions("type", type)
        .putOptions("device", device);
    Task task = pending("t", "s", spec -> spec.getContainerBuilder().addMounts(mount)).toBuilder().setNodeId(presetNode).build();

    Task inOriginal = scheduled(swarm(), task);
    Task inDrill = scheduled(drill(true), task);

    assertThat(inOriginal.getStatus().getState()).isEqualTo(TaskState.ASSIGNED);
    assertThat(inDrill.getStatus().getState()).isEqualTo(expected);
    assertThat(inDrill.getStatus().getErr().contains("restore drill")).isEqualTo(expected == TaskState.PENDING);
  }

  @ParameterizedTest
  @CsvSource({"overlay, false, ASSIGNED", "host, false, PENDING", "'', false, PENDING", "host, true, ASSIGNED"})
  void startsOnlyWhatItCanIsolate(String driver, boolean isOpen, TaskState expected) {
    Task.Builder task = pending("t", "s", _ -> { }).toBuilder();
    if (!driver.isEmpty()) {
      task.addNetworksBuilder().getNetworkBuilder().getDriverStateBuilder().setName(driver);
    }

    assertThat(scheduled(drill(isOpen), task.build()).getStatus().getState()).isEqualTo(expected);
  }

  private static LoopOnState drill(boolean isOpen) {
    return swarm().put(Table.EXTENSION, (Extension) Drill.of(List.of(), isOpen).getFirst().object());
  }

  private static LoopOnState swarm() {
    return new LoopOnState(new Scheduler(), node("n1"), service("s", 1)).start();
  }

  private static Task scheduled(LoopOnState swarm, Task task) {
    return swarm.put(Table.TASK, task).settle().get(Table.TASK, task.getId());
  }
}
