package io.swarmd.store.backup;

import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.backup.DrillRules;
import io.swarmd.model.backup.RestoredRecords;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.problem.Webhook;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A swarm that was restored while its original may still run. It has the original's credentials, so whatever makes managers
 * change another system must first ask {@link #isDrill}. docs/operate/all-machines-lost.md lists those effects. Pure.
 */
public final class Drill {

  /** Never removed, and part of the drill's own backups. */
  public static final Extension RECORD =
      Extension.newBuilder().setId(InternalRecord.DRILL_ID).setDescription("This swarm is a restore drill").build();

  private static final String OPEN_LABEL = "open";

  private Drill() {}

  /** A control loop that asks must look up {@link Table#EXTENSION}. The answer never changes. */
  public static boolean isDrill(StoreView view) {
    return view.unfiltered().get(Table.EXTENSION, RECORD.getId()).isPresent();
  }

  /** Whether it is a drill whose tasks reach only each other, and whose schedules do not run. */
  public static boolean isIsolated(StoreView view) {
    return view.unfiltered().get(Table.EXTENSION, RECORD.getId())
        .filter(record -> !record.getAnnotations().containsLabels(OPEN_LABEL)).isPresent();
  }

  /** The task as its node gets it. */
  public static Task withIsolation(Task task, StoreView view) {
    return isIsolated(view) && !RouteProxy.is(task) ? task.toBuilder().setIsolated(true).build() : task;
  }

  /** Why the task must not start in this swarm. */
  public static Optional<String> obstacle(Task task, StoreView view) {
    return isDrill(view) ? DrillRules.obstacle(task, isIsolated(view)) : Optional.empty();
  }

  /** The objects with which a drill starts. */
  public static List<Stored> of(List<Stored> backedUp, boolean isOpen) {
    Extension.Builder record = RECORD.toBuilder();
    if (isOpen) {
      record.getAnnotationsBuilder().putLabels(OPEN_LABEL, "true");
    }
    Stream<Stored> kept = backedUp.stream().filter(Drill::isKept).map(Drill::adjusted);
    return Stream.concat(kept, Stream.of(new Stored(Table.EXTENSION, record.build()))).toList();
  }

  private static boolean isKept(Stored stored) {
    return switch (stored.object()) {
      case Extension extension -> !extension.getId().equals(RECORD.getId());
      case Secret secret -> !secret.getId().startsWith(Webhook.PREFIX);
      default -> true;
    };
  }

  /** No task of a drill may find the original's tasks on its networks. */
  private static Stored adjusted(Stored stored) {
    return switch (stored.object()) {
      case Secret secret when RenewedLogins.is(secret) -> new Stored(Table.SECRET, RenewedLogins.forDrill(secret));
      case Secret secret -> new Stored(Table.SECRET, RestoredRecords.forDrill(secret));
      case Node node -> new Stored(Table.NODE, RestoredRecords.lost(node));
      default -> stored;
    };
  }
}
