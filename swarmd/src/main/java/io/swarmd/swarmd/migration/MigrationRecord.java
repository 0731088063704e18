package io.swarmd.swarmd.migration;

import io.swarmd.api.Extension;
import io.swarmd.model.feature.InternalRecord;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Unit;
import java.util.ArrayList;
import java.util.List;

/** The record of the store's finished migrations: an extension with a label for each. Pure. */
public final class MigrationRecord {

  public static final String ID = InternalRecord.MIGRATIONS_ID;

  private static final Extension EMPTY = Extension.newBuilder().setId(ID).build();

  private MigrationRecord() {}

  public static boolean isFinished(StoreView view, StoreMigration migration) {
    return stored(view).getAnnotations().containsLabels(migration.name());
  }

  /** Extensions cannot be updated, so this replaces it. Unknown labels stay: the next release adds them during its upgrade. */
  static Unit finishing(StoreView view, StoreMigration migration) {
    List<Unit.Write> writes = new ArrayList<>(Records.deleting(view, Table.EXTENSION, ID));
    writes.add(new Unit.Create<>(Table.EXTENSION, with(stored(view), List.of(migration))));
    return new Unit(ID, writes);
  }

  /** The record of a swarm that this program creates. */
  public static Extension ofNewSwarm() {
    return with(EMPTY, StoreMigration.all());
  }

  /**
   * Returns the record of a restored swarm without the migrations of later releases, as this program will write the shapes from
   * before them. Returns other extensions as they are.
   */
  public static Extension restored(Extension backedUp) {
    if (!backedUp.getId().equals(ID)) {
      return backedUp;
    }
    return with(backedUp.toBuilder().clearAnnotations().build(),
        StoreMigration.all().stream().filter(known -> backedUp.getAnnotations().containsLabels(known.name())).toList());
  }

  private static Extension stored(StoreView view) {
    return view.get(Table.EXTENSION, ID).orElse(EMPTY);
  }

  private static Extension with(Extension record, List<StoreMigration> finished) {
    Extension.Builder changed = record.toBuilder();
    finished.forEach(migration -> changed.getAnnotationsBuilder().putLabels(migration.name(), migration.release().toString()));
    return changed.build();
  }
}
