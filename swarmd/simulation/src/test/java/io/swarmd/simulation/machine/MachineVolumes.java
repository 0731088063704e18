package io.swarmd.simulation.machine;

import io.swarmd.simulation.cluster.SimulatedWorker;
import io.swarmd.simulation.storage.SimulatedVolumeBackups;
import io.swarmd.simulation.storage.SimulatedVolumeBackups.Data;
import java.util.Optional;
import java.util.function.Function;

/** Gives backups the volumes of the simulated machines. */
public class MachineVolumes implements SimulatedVolumeBackups.Disks {
  private final Function<String, SimulatedWorker> nodes;

  public MachineVolumes(Function<String, SimulatedWorker> nodes) {
    this.nodes = nodes;
  }

  private SlotData disk(String nodeId) {
    return nodes.apply(nodeId).machine().data();
  }

  @Override
  public Optional<Data> read(String nodeId, String volume) {
    return Optional.ofNullable(disk(nodeId).all().get(volume)).map(content -> new Data(content, disk(nodeId).read(volume)));
  }

  @Override
  public void write(String nodeId, String volume, Data data) {
    remove(nodeId, volume);
    disk(nodeId).put(volume, data.content());
    data.stamp().ifPresent(stamp -> disk(nodeId).write(volume, stamp));
  }

  @Override
  public void remove(String nodeId, String volume) {
    disk(nodeId).remove(volume);
  }

  @Override
  public boolean isInUse(String nodeId, String volume) {
    return nodes.apply(nodeId).machine().uses(volume);
  }

  @Override
  public boolean isWritten(String nodeId, String volume) {
    return nodes.apply(nodeId).machine().writes(volume);
  }

  @Override
  public boolean isUp(String nodeId) {
    return nodes.apply(nodeId).isRunning();
  }

  @Override
  public long size(long content) {
    return content;
  }
}
