package io.swarmd.backups.volume;

import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.store.Records;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.Unit;
import io.swarmd.store.backup.VolumeRuns;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Collects the changes to operations, states and homes that are stored together. For one decision. */
final class BackupRecords {

  private final StoreView view;
  private final Instant now;
  private final Map<String, BackupOperation.Builder> operations = new LinkedHashMap<>();
  private final Map<String, VolumeBackupState.Builder> states = new LinkedHashMap<>();
  private final Map<String, Home> homes = new LinkedHashMap<>();

  /** @param view not filtered by a caller's rights */
  BackupRecords(StoreView view, Instant now) {
    this.view = view;
    this.now = now;
  }

  StoreView view() {
    return view;
  }

  Instant now() {
    return now;
  }

  /** A stored or a new operation. Each of its volumes gets a state, under which status lists it. */
  Operation edit(BackupOperation operation) {
    if (!operation.hasEnded()) {
      BackupOperations.names(operation).forEach(this::state);
    }
    return new Operation(operations.computeIfAbsent(operation.getId(), _ -> operation.toBuilder()), this);
  }

  /** @throws UnreadableRecordException instead of starting another one */
  VolumeBackupState.Builder state(String name) {
    return states.computeIfAbsent(name, _ -> Records.get(view, Table.RESOURCE, VolumeBackup.id(name)).flatMap(VolumeBackup::of)
        .map(VolumeBackupState::toBuilder).orElse(VolumeBackupState.newBuilder().setVolume(name)));
  }

  /** Leaves the stored state as it is. */
  void discardState(String name) {
    states.remove(name);
  }

  void put(Home home) {
    homes.put(home.id(), home);
  }

  private List<Resource> changed() {
    Stream<Resource> ofStates = states.values().stream().map(VolumeBackupState.Builder::build)
        .filter(state -> !stored(VolumeBackup.id(state.getVolume())).flatMap(VolumeBackup::of).equals(Optional.of(state)))
        .map(state -> VolumeBackup.resource(state, stored(VolumeBackup.id(state.getVolume()))));
    Stream<Resource> ofOperations = operations.values().stream().map(BackupOperation.Builder::build)
        .filter(operation -> !VolumeRuns.operation(operation.getId(), view).equals(Optional.of(operation)))
        .map(operation -> BackupOperations.resource(operation, stored(BackupOperations.resourceId(operation.getId()))));
    Stream<Resource> ofHomes = homes.values().stream().map(home -> home.resource(stored(home.id())));
    return Stream.of(ofStates, ofHomes, ofOperations).flatMap(resources -> resources).toList();
  }

  private Optional<Resource> stored(String id) {
    return view.get(Table.RESOURCE, id);
  }

  /** The extension of a new kind is created once. */
  List<Unit.Write> writes() {
    return changed().stream().flatMap(resource -> Records.putting(view, Table.RESOURCE, resource).stream()).distinct().toList();
  }

  void storeIn(Transaction all) {
    changed().forEach(resource -> Records.put(all, Table.RESOURCE, resource));
  }
}
