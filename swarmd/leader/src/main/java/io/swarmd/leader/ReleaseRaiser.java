package io.swarmd.leader;

import io.swarmd.api.Node;
import io.swarmd.model.release.Release;
import io.swarmd.store.Change;
import io.swarmd.store.Interest;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import io.swarmd.store.control.Reconciler;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.release.SwarmRelease;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Raises the swarm's release once all managers have this program's. It counts Raft's members, so the managers that a restore has
 * left behind do not delay it. Uses a single key.
 */
final class ReleaseRaiser extends Reconciler<String> {

  static final String NAME = "swarm-release";

  /** A member can leave without a change in the store. */
  private static final Duration RECHECK = Duration.ofSeconds(10);

  private final ManagerGroup managers;

  ReleaseRaiser(ManagerGroup managers) {
    this.managers = managers;
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public Interest interest() {
    return Interest.in(Table.NODE).lookingUp(Table.EXTENSION);
  }

  @Override
  public boolean isWokenBy(Change<?> change, StoreView after) {
    return isDue(after);
  }

  @Override
  protected void restart(StoreView view, Instant now) {
    enqueue(NAME);
  }

  @Override
  protected void changed(Change<?> change, StoreView after, Instant now) {
    if (isDue(after)) {
      enqueue(NAME);
    }
  }

  @Override
  protected void reconcile(String key, StoreView view, Instant now) {
    if (!isDue(view)) {
      return;
    }
    if (!managers.members().stream().allMatch(member -> isUpgraded(member, view))) {
      enqueueAt(key, now.plus(RECHECK));
      return;
    }
    List<Unit.Write> writes = new ArrayList<>(Records.deleting(view, Table.EXTENSION, SwarmRelease.ID));
    writes.add(new Unit.Create<>(Table.EXTENSION, SwarmRelease.current()));
    write(key, new Unit(key, writes));
  }

  private static boolean isDue(StoreView view) {
    return SwarmRelease.of(view).isBefore(Release.CURRENT);
  }

  /** The leader's own description is outdated until its agent has registered. */
  private boolean isUpgraded(ManagerGroup.Member member, StoreView view) {
    return member.raftId() == managers.ownRaftId() || view.get(Table.NODE, member.nodeId()).map(Node::getDescription)
        .flatMap(Release::of).filter(release -> !release.isBefore(Release.CURRENT)).isPresent();
  }
}
