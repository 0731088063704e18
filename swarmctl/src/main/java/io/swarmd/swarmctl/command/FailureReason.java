package io.swarmd.swarmctl.command;

import io.grpc.Status;
import io.swarmd.model.reason.ReasonCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Explains a failed call: errors of managers stay as they are, errors of gRPC are translated for users. Pure. */
public final class FailureReason {

  /** Advice for error texts without any. Managers of Docker use the same texts. */
  private static final Map<String, String> ADVICE = Map.of(
      ReasonCode.OUT_OF_SEQUENCE.toString(), "somebody changed it at the same time; inspect it again, then repeat your change",
      "name conflicts with an existing object", "choose another name, or remove the existing object",
      "attempting to demote the last manager of the swarm", "promote another node first",
      "can't remove member from the raft: this would result in a loss of quorum", "start the managers that are down first",
      "renaming services is not supported", "create one with the new name, then remove this one",
      "raft: failed to process the request: node lost leader status",
      "the leader changed; check whether the change was applied, and try again if not");

  private FailureReason() {}

  public static String of(Status status) {
    String description = status.getDescription() == null ? "" : status.getDescription();
    Status.Code code = status.getCode();
    if (code == Status.Code.DEADLINE_EXCEEDED && startsWithAny(description, "CallOptions", "ClientCall", "Deadline")) {
      return "the manager did not answer in time: it may be busy or without a leader, see 'health'";
    }
    if (code == Status.Code.UNAVAILABLE && startsWithAny(description, "io exception", "Network closed", "Channel shutdown")) {
      return "the manager closed the connection: it may be stopping, see its log; or this is not a control socket";
    }
    if (code == Status.Code.UNIMPLEMENTED && startsWithAny(description, "Method ", "unknown service", "unknown method")) {
      return "this manager does not support this operation: it is a Docker Engine, or its swarmd needs an upgrade";
    }
    String advice = ADVICE.get(description);
    return advice != null ? description + ": " + advice : !description.isEmpty() ? description : "the manager gave no reason ("
        + code.name().toLowerCase(Locale.ROOT).replace('_', ' ') + "): see its log";
  }

  private static boolean startsWithAny(String description, String... words) {
    return description.isEmpty() || List.of(words).stream().anyMatch(description::startsWith);
  }
}
