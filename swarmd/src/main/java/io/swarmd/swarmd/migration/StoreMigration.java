package io.swarmd.swarmd.migration;

import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.Unit;
import java.util.List;

/** One change of the shape of stored objects (docs/internals/migrations.md). */
public interface StoreMigration {

  /** All migrations, in the order in which they run. Their releases must not decrease. */
  static List<StoreMigration> all() {
    return List.of(new KeysInCertificates(), new RestartCounts(), new NetworkEncryption(), new LastGoodVersions(),
        new SlotHomes(), new BackupRuns());
  }

  /** It is stored, so it must never change. */
  String name();

  /** The first release that writes the new shape, which that release and all later ones must be able to apply. */
  Release release();

  /** One unit for each object that still has the old shape. Any part of them may be committed. */
  List<Unit> units(StoreView view);

  /** What each leader changes as long as the swarm lacks the release. The previous release must be able to apply it. */
  default List<Unit> interimUnits(StoreView view) {
    return List.of();
  }
}
