package io.swarmd.backups.volume;

import io.swarmd.api.v1.OperationPart;
import io.swarmd.api.v1.OperationPartOrBuilder;
import io.swarmd.api.v1.VolumeBackupPlan;
import io.swarmd.model.backup.BackupLabels;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/** The parts of an operation that one call to a node is about. */
record Job(String nodeId, List<OperationPart.Builder> parts) {

  /** Those that may run now. */
  static List<Job> of(Operation operation) {
    List<OperationPart.Builder> open = operation.open();
    return switch (operation.step()) {
      case CAPTURE -> grouped(open, _ -> "");
      case SAVE -> firstOfEachNode(grouped(open, Job::upload));
      // One at a time, so that a failure leaves the others as they are.
      case SWAP -> grouped(open.stream().limit(1).toList(), _ -> "");
      case SWAP_BACK -> open.stream().limit(1).map(part -> new Job(operation.state(part).getUndo().getNodeId(), List.of(part)))
          .toList();
      default -> grouped(open, part -> part.getRun().getPlan().getTarget());
    };
  }

  /** One snapshot has the parts with the same key. Those whose tasks are stopped come first, and wait for no other files. */
  private static String upload(OperationPartOrBuilder part) {
    VolumeBackupPlan plan = part.getRun().getPlan();
    if (BackupLabels.isDump(plan)) {
      return "3 " + part.getName();
    }
    return (BackupLabels.stopsTasks(plan) ? "1 " : "2 ") + plan.getTarget();
  }

  private static List<Job> grouped(List<OperationPart.Builder> parts, Function<OperationPartOrBuilder, String> key) {
    Map<String, Job> jobs = new TreeMap<>();
    for (OperationPart.Builder part : parts) {
      String nodeId = part.getRun().getNodeId();
      jobs.computeIfAbsent(key.apply(part) + " " + nodeId, _ -> new Job(nodeId, new ArrayList<>())).parts().add(part);
    }
    return List.copyOf(jobs.values());
  }

  private static List<Job> firstOfEachNode(List<Job> jobs) {
    Set<String> busy = new HashSet<>();
    return jobs.stream().filter(job -> busy.add(job.nodeId())).toList();
  }

  OperationPart.Builder first() {
    return parts.getFirst();
  }

  String target() {
    return first().getRun().getPlan().getTarget();
  }
}
