package io.swarmd.controlapi.data;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.data.HostPaths;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.data.VolumeWriter.Overlap;
import io.swarmd.model.node.NodeFitness;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.VisibleText;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the second writers that one service write adds. What the stored spec already allowed is not reported again. */
final class SecondWriters {
  private static final String OVERRIDE =
      ". If sharing is safe, set the service label " + ServiceOption.SHARED_VOLUMES.label() + "=true";
  private static final String RISK = " at the same time, which can corrupt a database";

  private final StoreView all;
  private final StoreView visible;
  private final List<VolumeWriter> before;
  private final Service service;
  private final List<String> warnings = new ArrayList<>();

  /** Rules see all services, but messages name only the visible ones. */
  SecondWriters(StoreView all, StoreView visible, ServiceSpec before, Service service) {
    this.all = all;
    this.visible = visible;
    this.before = VolumeWriter.of(before);
    this.service = service;
  }

  /** Returns the warnings, and throws if two servers would run one database. */
  List<String> check() {
    for (VolumeWriter writer : VolumeWriter.of(service.getSpec())) {
      if (!writer.allowsSharing() && (writer.isVolume() || !HostPaths.isSystem(writer.mount().getSource())
          || writer.hasDatabaseFiles())) {
        Stream.of(Overlap.values()).filter(writer::has).forEach(overlap -> checkOwnTasks(writer, overlap));
        checkOtherServices(writer);
      }
    }
    return warnings;
  }

  /** Uploads, logs, sockets and caches are meant to be shared. */
  private static boolean holdsDatabase(VolumeWriter writer) {
    return writer.hasDatabaseFiles() || (writer.mayHaveDatabaseFiles() && VolumeNames.holdsData(writer.mount(), writer.spec()));
  }

  private void checkOwnTasks(VolumeWriter writer, Overlap overlap) {
    List<VolumeWriter> known = before.stream().filter(old -> old.sharesFilesWith(writer) && old.has(overlap)).toList();
    String tasks = (overlap == Overlap.REPLICAS ? "the replicas of " : "old and new tasks of ") + writer.serviceName();
    if (corrupts(writer) && known.stream().noneMatch(this::corrupts)) {
      throw refusal(tasks, writer, overlap == Overlap.REPLICAS
          ? "run one replica, or put " + VolumeNames.SLOT_TEMPLATE + " in the mount's source"
          : "update and roll back stop-first, without blue-green");
    }
    if (known.isEmpty() && holdsDatabase(writer)) {
      warnings.add(tasks + " may write to " + writer.describe() + RISK);
    }
  }

  /** Sticky replicas are spread once and then stay, so each has its own data if there are enough nodes. */
  private boolean corrupts(VolumeWriter writer) {
    ServiceSpec spec = writer.spec();
    return writer.isServerWithFiles() && !(Sticky.isOn(spec) && writer.isLocal() && nodesFor(spec)
        .filter(node -> !NodeFitness.losesTasks(Optional.of(node)) && !NodeFitness.paused(node)).count()
        >= Scaling.of(spec).map(Scaling::max).orElse(spec.getReplicated().getReplicas()));
  }

  private void checkOtherServices(VolumeWriter writer) {
    List<VolumeWriter> others = writer.sources().stream().flatMap(source -> all.find(Index.SERVICE_BY_MOUNT, source).stream())
        .filter(other -> !other.getId().equals(service.getId())).distinct().map(Service::getSpec)
        .filter(spec -> VolumeWriter.isActive(spec) && !Schedule.isJobOrScheduled(spec))
        .flatMap(spec -> VolumeWriter.of(spec).stream()).filter(other -> !other.allowsSharing() && other.sharesFilesWith(writer))
        .sorted(Comparator.comparing(VolumeWriter::serviceName)).toList();
    for (VolumeWriter other : others) {
      if (collides(writer, other) && before.stream().noneMatch(old -> collides(old, other))) {
        throw isVisible(other)
            ? refusal(other.serviceName() + " and " + writer.serviceName(), writer, removalHint(writer, other))
            : refusal("another service and " + writer.serviceName(), writer, "mount another volume");
      }
    }
    if (!Schedule.isJobOrScheduled(writer.spec()) && before.stream().noneMatch(writer::sharesFilesWith)) {
      others.stream().filter(other -> isVisible(other) && (holdsDatabase(writer) || holdsDatabase(other)))
          .filter(other -> mayMeet(writer, other)).findFirst().ifPresent(other ->
          warnings.add(other.serviceName() + " and " + writer.serviceName() + " may write to " + writer.describe() + RISK));
    }
  }

  private boolean collides(VolumeWriter writer, VolumeWriter other) {
    return VolumeWriter.isActive(writer.spec()) && (writer.isServer() || other.isServer()) && writer.corrupts(other)
        && mayMeet(writer, other);
  }

  /** Members of a database cluster often use one volume name, each constrained to its own node. */
  private boolean mayMeet(VolumeWriter one, VolumeWriter other) {
    List<String> first = one.spec().getTask().getPlacement().getConstraintsList();
    List<String> second = other.spec().getTask().getPlacement().getConstraintsList();
    return !one.isLocal() || !other.isLocal() || first.containsAll(second) || second.containsAll(first)
        || nodesFor(one.spec()).anyMatch(node -> DataRules.mayRunOn(other.spec(), node));
  }

  /** Reads all nodes, so callers ask this last. */
  private Stream<Node> nodesFor(ServiceSpec spec) {
    return all.all(Table.NODE).stream().filter(node -> DataRules.mayRunOn(spec, node));
  }

  private boolean isVisible(VolumeWriter other) {
    return !visible.byName(Table.SERVICE, other.serviceName()).isEmpty();
  }

  private String removalHint(VolumeWriter writer, VolumeWriter other) {
    String stack = Stack.of(writer.spec().getAnnotations());
    return "remove " + other.serviceName()
        + (!stack.isEmpty() && stack.equals(Stack.of(other.spec().getAnnotations())) ? " or deploy with --prune" : "");
  }

  private static StatusRuntimeException refusal(String who, VolumeWriter writer, String fix) {
    return Refusal.failedPrecondition(
        VisibleText.message(who + " would corrupt the database in " + writer.describe() + ": " + fix + OVERRIDE));
  }
}
