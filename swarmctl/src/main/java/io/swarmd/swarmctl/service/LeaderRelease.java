package io.swarmd.swarmctl.service;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ListNodesRequest;
import io.swarmd.api.Node;
import io.swarmd.api.NodeRole;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.feature.Need;
import io.swarmd.model.label.Label;
import io.swarmd.model.release.Release;
import io.swarmd.swarmctl.command.CommandException;
import io.swarmd.swarmctl.command.Invocation;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Rejects what a leader of an older release would accept and ignore. Current managers check this too, but the manager that is
 * called may be an older one.
 */
public final class LeaderRelease {

  private LeaderRelease() {}

  /** Queries the manager only if the spec adds such a label. */
  public static void check(Invocation in, Service stored, ServiceSpec spec) {
    check(() -> managers(in), stored, spec);
  }

  public static void check(Supplier<List<Node>> managers, Service stored, ServiceSpec spec) {
    if (Label.anyIn(spec.getAnnotations().getLabelsMap()) || !BackupLabels.of(spec).isEmpty()) {
      Need.ofLabels(stored, spec).ifPresent(need -> check(managers.get(), need));
    }
  }

  /** Whether all managers have the release; false if unknown. */
  public static boolean isKnownToAll(List<Node> managers, Release release) {
    return !managers.isEmpty() && managers.stream().allMatch(node ->
        Release.of(node.getDescription()).filter(its -> !its.isBefore(release)).isPresent());
  }

  public static void check(Invocation in, Need need) {
    check(managers(in), need);
  }

  private static void check(List<Node> managers, Need need) {
    rejectionReason(need, managers).ifPresent(why -> {
      throw new CommandException(why);
    });
  }

  /** Makes a call that managers of earlier releases do not know. If it fails for that reason, the error names them. */
  public static <T> T call(Invocation in, Need need, Supplier<T> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException failed) {
      throw failed.getStatus().getCode() != Status.Code.UNIMPLEMENTED ? failed
          : new CommandException(need.rejection(managers(in)).orElse(need.feature() + " needs a newer swarmd on all managers"));
    }
  }

  private static Optional<String> rejectionReason(Need need, List<Node> managers) {
    return need.rejection(managers).filter(_ -> managers.stream()
        .anyMatch(node -> node.getManagerStatus().getLeader() && need.release().isUnknownTo(node.getDescription())));
  }

  private static List<Node> managers(Invocation in) {
    try {
      return in.control().listNodes(ListNodesRequest.newBuilder()
          .setFilters(ListNodesRequest.Filters.newBuilder().addRoles(NodeRole.MANAGER)).build()).getNodesList();
    } catch (StatusRuntimeException refusedOrAway) {
      // The write follows, and fails with its own reason if it has to.
      return List.of();
    }
  }
}
