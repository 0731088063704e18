package io.swarmd.store.backup;

import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.Secret;
import io.swarmd.model.access.RenewedLogins;
import io.swarmd.model.backup.RestoredRecords;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.problem.Webhook;
import io.swarmd.store.ReplicatedLog.Stored;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.stream.Stream;

/**
 * A swarm that was restored while its original may still run. It has the original's credentials, so whatever makes managers
 * change another system must first ask {@link #isDrill}. docs/operate/all-machines-lost.md lists those effects. Pure.
 */
public final class Drill {

  /** Never removed, and part of the drill's own backups. */
  public static final Extension RECORD =
      Extension.newBuilder().setId(InternalRecord.DRILL_ID).setDescription("This swarm is a restore drill").build();

  private Drill() {}

  /** A control loop that asks must look up {@link Table#EXTENSION}. The answer never changes. */
  public static boolean isDrill(StoreView view) {
    return view.unfiltered().get(Table.EXTENSION, RECORD.getId()).isPresent();
  }

  /** @param action such as "call CSI controllers" */
  public static String refusal(String action) {
    return "this swarm is a restore drill, and does not " + action;
  }

  /** The objects with which a drill starts. */
  public static List<Stored> of(List<Stored> backedUp) {
    Stream<Stored> kept = backedUp.stream().filter(Drill::isKept).map(Drill::adjusted);
    return Stream.concat(kept, Stream.of(new Stored(Table.EXTENSION, RECORD))).toList();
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
