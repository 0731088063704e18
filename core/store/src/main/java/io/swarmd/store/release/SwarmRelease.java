package io.swarmd.store.release;

import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Node;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.model.release.Release;
import io.swarmd.model.release.UnfinishedUpgrade;
import io.swarmd.store.Index;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Optional;

/**
 * The one release of a swarm (docs/internals/store.md, "The swarm's release"). The leader raises it once all managers have the
 * new release, and never lowers it. Pure.
 */
public final class SwarmRelease {

  /** The record is an extension without a name, so it conflicts with nothing. */
  public static final String ID = InternalRecord.RELEASE_ID;

  private static final String NUMBER = "release";

  private SwarmRelease() {}

  /** Releases up to 0.7 stored a lower number or none, so anything below the previous release counts as that. */
  public static Release of(StoreView view) {
    int stored = view.unfiltered().get(Table.EXTENSION, ID)
        .map(record -> Integer.parseInt(record.getAnnotations().getLabelsOrThrow(NUMBER))).orElse(0);
    return new Release(Math.max(stored, Release.PREVIOUS.number()));
  }

  /** Whether the swarm's release waits for a manager. Until then, the operations that this release has changed are refused. */
  public static boolean isUpgrading(StoreView view) {
    return !awaitedManagers(view).isEmpty();
  }

  /** The error for such an operation. Empty unless {@link #isUpgrading}. */
  public static Optional<String> refusal(StoreView view, String operation) {
    return UnfinishedUpgrade.refusal(operation, awaitedManagers(view));
  }

  /** The same for all callers, although only admins see the record. */
  private static List<Node> awaitedManagers(StoreView view) {
    if (!of(view).isBefore(Release.CURRENT)) {
      return List.of();
    }
    return view.unfiltered().find(Index.NODE_BY_ROLE, Index.MANAGERS).stream().filter(Release::isOutdated).toList();
  }

  /** The record of a swarm that has this program's release. */
  public static Extension current() {
    return Extension.newBuilder().setId(ID).setDescription("all its managers were upgraded")
        .setAnnotations(Annotations.newBuilder().putLabels(NUMBER, Integer.toString(Release.CURRENT.number()))).build();
  }
}
