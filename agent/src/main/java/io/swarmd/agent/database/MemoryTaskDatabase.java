package io.swarmd.agent.database;

import io.swarmd.api.Config;
import io.swarmd.api.Task;
import io.swarmd.api.TaskStatus;
import io.swarmd.api.VolumeAssignment;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps tasks in memory, for hollow agents and simulations. In a simulation the object survives the crash of its agent, as a disk
 * would.
 */
public final class MemoryTaskDatabase implements TaskDatabase {

  private final TreeMap<String, Task> tasks = new TreeMap<>();
  private final TreeMap<String, TaskStatus> statuses = new TreeMap<>();
  private final TreeMap<String, VolumeAssignment> volumes = new TreeMap<>();
  private final TreeMap<String, Config> configs = new TreeMap<>();
  private Optional<Instant> lastContact = Optional.empty();

  @Override
  public List<Entry> entries() {
    return tasks.values().stream().map(task -> new Entry(task, status(task.getId()), true)).toList();
  }

  @Override
  public Optional<TaskStatus> status(String taskId) {
    return Optional.ofNullable(statuses.get(taskId));
  }

  @Override
  public void apply(Collection<Task> assigned, Map<String, TaskStatus> firstStatuses, Collection<String> removed) {
    assigned.forEach(task -> tasks.put(task.getId(), task.toBuilder().clearStatus().build()));
    statuses.putAll(firstStatuses);
    removed.forEach(tasks::remove);
    removed.forEach(statuses::remove);
  }

  @Override
  public void putStatuses(Map<String, TaskStatus> changed) {
    statuses.putAll(changed);
  }

  @Override
  public List<VolumeAssignment> volumes() {
    return List.copyOf(volumes.values());
  }

  @Override
  public void putVolume(VolumeAssignment volume) {
    volumes.put(volume.getId(), volume);
  }

  @Override
  public void removeVolume(String id) {
    volumes.remove(id);
  }

  @Override
  public List<Config> configs() {
    return List.copyOf(configs.values());
  }

  @Override
  public void putConfig(Config config) {
    configs.put(config.getId(), config);
  }

  @Override
  public void removeConfig(String id) {
    configs.remove(id);
  }

  @Override
  public Optional<Instant> lastContact() {
    return lastContact;
  }

  @Override
  public void putLastContact(Optional<Instant> time) {
    lastContact = time;
  }

  @Override
  public void close() {}
}
