package io.swarmd.controlapi.forward;

import io.grpc.StatusRuntimeException;
import io.swarmd.controlapi.call.LeaderAbsence;
import java.util.Set;

/** The port where a call arrived, which decides whether only the leader may answer it (identity sheet, section 7). */
public enum Port {

  CONTROL_SOCKET(Set.of("docker.swarmkit.v1.Control", "docker.swarmkit.v1.Logs", "docker.swarmkit.v1.Dispatcher",
      "docker.swarmkit.v1.CA", "docker.swarmkit.v1.NodeCA", "docker.swarmkit.v1.ResourceAllocator", "swarmd.v1.Login",
      "docker.swarmkit.v1.LogBroker", "swarmd.v1.Waiting", "swarmd.v1.Capacity", "swarmd.v1.Access",
      "swarmd.v1.AuditReports", "swarmd.v1.VolumeHomes", "swarmd.v1.BackupTargets", "swarmd.v1.Routes",
      "swarmd.v1.Problems", "swarmd.v1.Statuses", "swarmd.v1.Evacuations",
      "swarmd.v1.SwarmBackups", "swarmd.v1.VolumeBackups", "swarmd.v1.StackBackups", "swarmd.v1.Plans", "swarmd.v1.Stacks",
      "swarmd.v1.ConnectionRequests", "swarmd.v1.ImageSources", "swarmd.v1.UsageReports", "swarmd.v1.Usage")),

  REMOTE(Set.of("docker.swarmkit.v1.CA", "docker.swarmkit.v1.NodeCA", "docker.swarmkit.v1.Dispatcher",
      "docker.swarmkit.v1.LogBroker", "docker.swarmkit.v1.ResourceAllocator", "docker.swarmkit.v1.RaftMembership",
      "swarmd.v1.Farewell", "swarmd.v1.ConnectionRequests", "swarmd.v1.ImageSources", "swarmd.v1.UsageReports",
      "swarmd.v1.Statuses", "swarmd.v1.Usage", "swarmd.v1.Evacuations"));

  private final Set<String> forwarded;

  Port(Set<String> forwarded) {
    this.forwarded = forwarded;
  }

  /** Whether only the leader may answer this service's methods. */
  boolean forwards(String serviceName) {
    return serviceName != null && forwarded.contains(serviceName);
  }

  /** Whether the service is one that the leader offers to users, and that nodes never call. */
  static boolean isOnlyForUsers(String serviceName) {
    return CONTROL_SOCKET.forwards(serviceName) && !REMOTE.forwards(serviceName);
  }

  /** Returns the error for a missing leader: the long text is for people, who use only the control socket. */
  StatusRuntimeException refusal(LeaderAbsence absence) {
    return this == CONTROL_SOCKET ? absence.explainedRefusal() : LeaderAbsence.refusal();
  }
}
