package io.swarmd.simulation;

import io.swarmd.simulation.storage.SimulatedVolumeBackups;
import io.swarmd.simulation.storage.SimulatedVolumeBackups.Data;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The volumes of all nodes, by node and name. The content of each is also its size. */
record NumberedVolumes(Map<List<String>, Data> volumes, Set<String> lost, Predicate<String> runsTask)
    implements SimulatedVolumeBackups.Disks {

  @Override
  public Optional<Data> read(String nodeId, String volume) {
    return Optional.ofNullable(volumes.get(List.of(nodeId, volume)));
  }

  @Override
  public void write(String nodeId, String volume, Data data) {
    volumes.put(List.of(nodeId, volume), data);
  }

  @Override
  public void remove(String nodeId, String volume) {
    volumes.remove(List.of(nodeId, volume));
  }

  @Override
  public boolean isInUse(String nodeId, String volume) {
    return volume.equals("data") && runsTask.test(nodeId);
  }

  @Override
  public boolean isUp(String nodeId) {
    return !lost.contains(nodeId);
  }

  @Override
  public long size(long content) {
    return content;
  }
}
