package io.swarmd.simulation.machine;

import io.swarmd.api.Task;
import io.swarmd.model.sticky.SlotHome;
import io.swarmd.model.sticky.Sticky;
import io.swarmd.simulation.observe.Observer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** The local volumes of sticky slots on one machine. Each is a count of writes. A task writes when it starts and when it ends. */
public final class SlotData {

  /** What a copy holds until it is whole. No task can count from here to a real value. */
  private static final long TORN = Long.MIN_VALUE / 2;

  private final Map<String, Long> writes = new HashMap<>();
  private final String nodeId;
  private final Observer observer;
  private BiFunction<String, Task, CompletableFuture<Long>> others = (node, task) -> new CompletableFuture<>();

  SlotData(String nodeId, Observer observer) {
    this.nodeId = nodeId;
    this.observer = observer;
  }

  /** @param reader asks the node with this id for the data of the task's slot; it may fail, or never answer */
  public void readOthersBy(BiFunction<String, Task, CompletableFuture<Long>> reader) {
    others = reader;
  }

  /** How many writes this machine has of the task's slot. */
  public long of(Task task) {
    return writes.getOrDefault(slot(task), 0L);
  }

  void write(Task task, boolean starts) {
    if (Sticky.of(task.getServiceAnnotations()) != Sticky.OFF) {
      long found = of(task);
      writes.put(slot(task), found + 1);
      observer.taskWrites(task, nodeId, found, starts);
    }
  }

  /** What was here is lost at once. The result is what the source had when it was asked. */
  CompletableFuture<Long> beginCopy(Task task) {
    writes.put(slot(task), TORN);
    return others.apply(task.getCopyFromNodeId(), task);
  }

  void endCopy(Task task, long copied) {
    writes.put(slot(task), copied);
  }

  private static String slot(Task task) {
    return SlotHome.id(task.getServiceId(), task.getSlot());
  }
}
