package io.swarmd.store.release;

import com.google.protobuf.Message;
import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.model.access.Policy;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.feature.Need;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.release.NewField;
import io.swarmd.model.release.Release;
import io.swarmd.store.Change;
import io.swarmd.store.Index;
import io.swarmd.store.Records;
import io.swarmd.store.StoreException;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Allows a write only if all managers understand it, and lets a node become a manager only if it understands all that was written
 * (docs/internals/store.md, "Managers of several releases"). Every transaction calls {@link #check} for each object.
 *
 * <p>A new manager reads the log, which may hold what the state no longer has. So the first write that needs a later release is
 * recorded in the state, permanently. Managers that are older than this record block no write: they cannot follow anyway, and a
 * node that was rejected as a manager must not stop what already works.
 */
public final class UpgradeGate {

  /** The id of the record. It is an extension, which every release can store. It has no name, so it conflicts with nothing. */
  public static final String RECORD = InternalRecord.RELEASE_ID;
  private static final String NUMBER = "release";
  private static final Need NOTHING = new Need(Release.FIRST, "");

  private UpgradeGate() {}

  /**
   * A write that may pass.
   *
   * @param object without the fields that were dropped
   * @param firstUse what to {@link #record} with it
   */
  public record Checked<T>(T object, Optional<Need> firstUse) {}

  /**
   * Checks one write.
   *
   * @param before an empty object if the write creates one
   * @throws StoreException {@code OLDER_MANAGERS}, with their names
   */
  public static <T extends Message> Checked<T> check(StoreView view, Table<T> table, T before, T after) {
    Optional<Need> newest = needOf(view, before, after);
    newest.ifPresent(need -> require(view, need));
    Release used = used(view).release();
    T allowed = after;
    for (NewField added : NewField.of(after)) {
      // Comparing fields takes reflection, and most swarms have long used the newest of them.
      if (!used.isBefore(added.since()) || !added.differs(before, after)) {
        continue;
      }
      if (added.mayBeDropped(before, after) && !isOpen(view, added.since())) {
        allowed = added.unchanged(before, allowed);
      } else if (!isHarmlessInLog(added, table, before)) {
        Need need = new Need(added.since(), added.feature() + " for " + table + " " + nameOf(table, after));
        require(view, need);
        newest = newest.filter(other -> !other.release().isBefore(need.release())).or(() -> Optional.of(need));
      }
    }
    // Without managers, as while objects are imported, nobody reads the log.
    return new Checked<>(allowed, newest.filter(need -> used.isBefore(need.release())
        && !view.find(Index.NODE_BY_ROLE, Index.MANAGERS).isEmpty()));
  }

  /** Older managers read a new object whole, whatever fields it has. */
  private static <T extends Message> boolean isHarmlessInLog(NewField added, Table<T> table, T before) {
    return added.action() == NewField.MixedVersionAction.DROP && table.id(before).isEmpty();
  }

  private static <T extends Message> String nameOf(Table<T> table, T object) {
    return table.objectName(object).isEmpty() ? table.id(object) : table.objectName(object);
  }

  /** {@link Need#of} in this swarm, or what an internal record needs. A resource that exists can always be updated. */
  public static Optional<Need> needOf(StoreView view, Message before, Message after) {
    return Need.of(before, after, () -> view.all(Table.NODE).stream()
        .anyMatch(node -> node.hasDescription() && NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE))
        .or(() -> InternalRecord.of(after).flatMap(InternalRecord::need)
            .filter(_ -> !(before instanceof Resource old) || old.getId().isEmpty()));
  }

  private static void require(StoreView view, Need need) {
    rejection(view, need).ifPresent(why -> {
      throw new StoreException(StoreException.Reason.OLDER_MANAGERS, why);
    });
  }

  /** Why something cannot be used yet, with the managers to upgrade; empty if it can. */
  public static Optional<String> rejection(StoreView view, Need need) {
    return need.rejection(olderManagers(view, need.release()));
  }

  /** Whether the release's features may be used. */
  public static boolean isOpen(StoreView view, Release release) {
    return olderManagers(view, release).isEmpty();
  }

  /** The same for all callers, although only admins see the record. */
  private static List<Node> olderManagers(StoreView view, Release needed) {
    StoreView all = view.unfiltered();
    Release used = used(all).release();
    return !used.isBefore(needed) ? List.of() : all.find(Index.NODE_BY_ROLE, Index.MANAGERS).stream()
        .filter(node -> needed.isUnknownTo(node.getDescription()) && !used.isUnknownTo(node.getDescription())).toList();
  }

  /** Whether the change may open or close the gate. */
  public static boolean isChangedBy(Change<?> change) {
    return change.wasOrIs(Node.class, node -> !Index.NODE_BY_ROLE.keys().apply(node).isEmpty()) || change.id().equals(RECORD);
  }

  /** Why a swarmd of this release cannot become a manager; empty if it can. */
  public static Optional<String> rejectionAsManager(StoreView view, Release release) {
    Need used = used(view);
    return rejectionUnderPolicy(view, release).or(() -> !release.isBefore(used.release()) ? Optional.empty()
        : Optional.of("its swarmd is of an older release, and this swarm uses features introduced in release "
            + used.release() + " (" + used.feature() + "); upgrade it first"));
  }

  /** The part of {@link #rejectionAsManager} that also holds for a node that is a manager already and was downgraded. */
  public static Optional<String> rejectionUnderPolicy(StoreView view, Release release) {
    return release.isBefore(Release.THIRD) && view.get(Table.RESOURCE, Policy.ID).isPresent()
        ? Optional.of("its swarmd is of an older release, which would not enforce the access policy; upgrade it first")
        : Optional.empty();
  }

  private static Need used(StoreView view) {
    return view.get(Table.EXTENSION, RECORD).map(stored -> new Need(
        new Release(Integer.parseInt(stored.getAnnotations().getLabelsOrThrow(NUMBER))), stored.getDescription()))
        .orElse(NOTHING);
  }

  /** Checks and records a need that lies within an object's data, where {@link #check} cannot see it. */
  public static void use(Transaction transaction, Need need) {
    require(transaction, need);
    if (used(transaction).release().isBefore(need.release())) {
      record(transaction, need);
    }
  }

  /** Records that managers need this release from now on. */
  public static void record(Transaction transaction, Need need) {
    Records.delete(transaction, Table.EXTENSION, RECORD);
    transaction.create(Table.EXTENSION, recordOf(need));
  }

  /** The stored form of {@link #record}. */
  public static Extension recordOf(Need need) {
    return Extension.newBuilder().setId(RECORD).setDescription(need.feature())
        .setAnnotations(Annotations.newBuilder().putLabels(NUMBER, Integer.toString(need.release().number()))).build();
  }

  /**
   * Records what leaders of the first three releases may have written, as they kept no record. A leader calls this before its
   * first write. The first one of a later release still finds the former leader with its old description.
   */
  public static void recordEarlierUse(Transaction transaction) {
    Collection<Node> managers = transaction.find(Index.NODE_BY_ROLE, Index.MANAGERS);
    Release oldest = managers.stream().flatMap(node -> Release.of(node.getDescription()).stream())
        .min(Comparator.naturalOrder()).orElse(Release.FIRST);
    Release used = used(transaction).release();
    if (managers.isEmpty() || !used.isBefore(Release.THIRD) || Release.THIRD.isBefore(oldest)) {
      return;
    }
    // The third release writes new fields unprompted, and some of its objects are short-lived. The second writes its own in only
    // one case.
    if (oldest.equals(Release.THIRD) || hasFieldsFatalToOlderManagers(transaction)) {
      record(transaction, new Need(Release.THIRD, "managers of that release have led it"));
    } else if (used.isBefore(oldest)
        && transaction.all(Table.NODE).stream().anyMatch(node -> !node.getSwarmdBeside().isEmpty())) {
      record(transaction, new Need(Release.SECOND, "a Docker Engine beside swarmd"));
    }
  }

  /** The third release has written these by updates. An older manager that is still listed must not stop what runs by now. */
  private static boolean hasFieldsFatalToOlderManagers(StoreView view) {
    return view.all(Table.NODE).stream().anyMatch(Node::hasTunnel) || view.all(Table.SERVICE).stream()
        .anyMatch(service -> service.hasScheduledRuns() || service.getScaling().hasLastChange());
  }
}
