package io.swarmd.controlapi.forward;

import io.grpc.MethodDescriptor;
import io.swarmd.api.UpdateServiceRequest;
import java.util.Set;
import java.util.regex.Pattern;

/** When a call may be sent again (docs/reference/identity/certificates.md, 7.8). Pure. */
enum Repeatability {

  /** A read, or a write whose repetition changes nothing. */
  IDEMPOTENT,
  /** A write that names the version it replaces or the ID it removes. Of two attempts at most one succeeds. */
  CONDITIONAL,
  /** Any other write. It is repeated only if it was certainly not applied. */
  ONCE,
  /** A write that acts outside the store first, so the store's rejection does not prove that nothing happened. */
  EXTERNAL;

  private static final Pattern READS =
      Pattern.compile("(Get|List|Plan|Check|Explain|Advise|Preview|Diff|Find|Select)([A-Z].*)?");

  /** Audit events are among them, because a duplicate is better than a gap. */
  private static final Set<String> OTHER_IDEMPOTENT = Set.of("NodeCertificateStatus", "TestDeployment", "Heartbeat",
      "UpdateTaskStatus", "UpdateVolumeStatus", "Report", "ReportProxyChecks", "ReportEvent", "ReportOwnNodeDown",
      "RemoveOwnNode", "Join", "Ask", "IssueUserCertificate", "StartEvacuation", "EndEvacuation", "MoveHomes");

  /** Networks can also be removed by name, which a later network may have. */
  private static final Pattern CONDITIONAL_WRITES = Pattern.compile("DetachNetwork"
      + "|(Update|Remove)(Node|Task|Service|Cluster|Secret|Config|Extension|Resource|Volume)");

  private static final Set<String> EXTERNAL_WRITES = Set.of("RemoveLocalVolume", "AddBackupTarget");

  static Repeatability of(MethodDescriptor<?, ?> method, Object request) {
    String name = method.getBareMethodName();
    if (READS.matcher(name).matches() || OTHER_IDEMPOTENT.contains(name)) {
      return IDEMPOTENT;
    }
    // A scheduled service also accepts older versions, and a second rollback would undo the first.
    boolean rollsBack = request instanceof UpdateServiceRequest update
        && update.getRollback() == UpdateServiceRequest.Rollback.PREVIOUS;
    if (CONDITIONAL_WRITES.matcher(name).matches() && !rollsBack) {
      return CONDITIONAL;
    }
    return EXTERNAL_WRITES.contains(name) ? EXTERNAL : ONCE;
  }
}
