package io.swarmd.swarmd.migration;

import io.swarmd.backups.volume.EarlierRuns;
import io.swarmd.model.release.Release;
import io.swarmd.store.StoreView;
import io.swarmd.store.Unit;
import java.util.List;
import java.util.stream.Stream;

/**
 * Ends or converts the backups and restores that a leader of 0.7 has begun. A swap waits until that release can no longer lead.
 */
final class BackupRuns implements StoreMigration {

  @Override
  public String name() {
    return "backup-runs";
  }

  @Override
  public Release release() {
    return new Release(8);
  }

  @Override
  public List<Unit> units(StoreView view) {
    return Stream.concat(EarlierRuns.end(view).stream(), EarlierRuns.convert(view).stream()).toList();
  }

  @Override
  public List<Unit> interimUnits(StoreView view) {
    return EarlierRuns.end(view);
  }
}
