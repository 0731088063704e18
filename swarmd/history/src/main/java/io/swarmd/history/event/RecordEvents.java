package io.swarmd.history.event;

import io.swarmd.api.Resource;
import io.swarmd.api.v1.BackupOperation;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.KeptBackup;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.ScheduledCommand;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.api.v1.SwarmBackupState;
import io.swarmd.api.v1.VolumeBackupState;
import io.swarmd.api.v1.VolumeRun;
import io.swarmd.model.backup.BackupOperations;
import io.swarmd.model.backup.RestoreTests;
import io.swarmd.model.backup.SwarmBackupRecord;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.data.Home;
import io.swarmd.model.history.EventType;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.schedule.ExecRuns;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes changes of internal records: backups, restores, moves and scheduled commands. Pure. */
final class RecordEvents {

  private RecordEvents() {}

  /** @param byUser whether a user's call made the change */
  static List<StoredEvent.Builder> of(Optional<Resource> before, Resource after, StoreView view, boolean byUser) {
    return switch (after.getKind()) {
      case VolumeBackup.KIND -> VolumeBackup.of(after).map(state ->
          volumeRuns(before.flatMap(VolumeBackup::of).orElse(VolumeBackupState.getDefaultInstance()), state))
          .orElse(List.of());
      case BackupOperations.KIND ->
          byUser && before.isEmpty() ? BackupOperations.of(after).map(RecordEvents::started).orElse(List.of()) : List.of();
      case Home.KIND -> before.flatMap(Home::of)
          .flatMap(old -> Home.of(after).flatMap(home -> volumeMove(old, home, view))).stream().toList();
      case SwarmBackupRecord.ID -> swarmBackups(SwarmBackupRecord.read(before), SwarmBackupRecord.read(Optional.of(after)));
      default -> ExecRuns.serviceId(after).flatMap(id -> service(id, view)).map(service -> commands(service, before, after))
          .orElse(List.of());
    };
  }

  private static Optional<EventSubject> service(String id, StoreView view) {
    return view.get(Table.SERVICE, id).map(service -> EventSubject.service(service.getSpec().getAnnotations()));
  }

  private static List<StoredEvent.Builder> started(BackupOperation operation) {
    return operation.getPartsList().stream().map(part -> EventSubject.volume(part.getName())
        .event(EventType.BACKUP, Level.PROGRESS, describe(BackupOperations.run(operation, part)) + " started")).toList();
  }

  private static List<StoredEvent.Builder> volumeRuns(VolumeBackupState before, VolumeBackupState after) {
    EventSubject volume = EventSubject.volume(after.getVolume());
    List<StoredEvent.Builder> events = new ArrayList<>();
    if (isNew(before.getLastBackup(), after.getLastBackup())) {
      events.add(ended(volume, after.getLastBackup()));
    }
    if (isNew(before.getLastRestore(), after.getLastRestore())) {
      events.add(ended(volume, after.getLastRestore()));
    }
    if (isNew(before.getLastTest(), after.getLastTest())) {
      events.add(after.getLastTest().getError().isEmpty() ? tested(volume, after) : ended(volume, after.getLastTest()));
    }
    return events;
  }

  private static StoredEvent.Builder tested(EventSubject volume, VolumeBackupState state) {
    StoredEvent.Builder event = volume.on(state.getLastTest().getNodeId()).event(EventType.BACKUP,
        RestoreTests.hasFailed(state) ? Level.WARNING : Level.OK,
        "restore test result: " + RestoreTests.outcome(state.getTested()));
    return state.getTested().getReason().isEmpty() ? event : event.setDetail(EventSubject.because(state.getTested().getReason()));
  }

  private static boolean isNew(VolumeRun before, VolumeRun after) {
    return !after.getId().isEmpty() && !(after.getId().equals(before.getId()) && after.getError().equals(before.getError()));
  }

  private static String describe(VolumeRun run) {
    if (run.hasUndo()) {
      return "undo of the restore";
    }
    if (run.getIsTest()) {
      return "restore test";
    }
    return VolumeBackup.isRestore(run) ? "restore of backup " + VolumeBackup.shortId(run.getSnapshot())
        : "backup to " + run.getPlan().getTarget();
  }

  private static StoredEvent.Builder ended(EventSubject volume, VolumeRun run) {
    EventSubject subject = volume.on(run.getNodeId());
    if (run.getError().isEmpty()) {
      return subject.event(EventType.BACKUP, Level.OK, describe(run) + " completed");
    }
    if (!VolumeBackup.hasFailed(run)) {
      return subject.event(EventType.BACKUP, Level.IDLE, describe(run) + " cancelled");
    }
    String failure = run.getOutcomeUnknown() ? " has an unknown outcome" : " failed";
    String outcome = run.getStep() == VolumeRun.Step.TIDY ? " completed, but old backups were not removed" : failure;
    return subject.event(EventType.BACKUP, Level.WARNING, describe(run) + outcome)
        .setDetail(EventSubject.because(run.getError()));
  }

  private static Optional<StoredEvent.Builder> volumeMove(Home before, Home after, StoreView view) {
    EventSubject volume = EventSubject.volume(after.name()).on(before.nodeId());
    if (!after.movesTo().isEmpty() && !after.movesTo().equals(before.movesTo())) {
      String target = NodeName.of(view.get(Table.NODE, after.movesTo()), after.movesTo());
      return Optional.of(volume.event(EventType.BACKUP, Level.PROGRESS, "move to " + target + " requested"));
    }
    if (!before.moveId().isEmpty() && after.nodeId().equals(before.movesTo()) && after.epoch().equals(before.epoch())) {
      return Optional.of(volume.event(EventType.BACKUP, Level.OK, "moved from " + before.nodeName() + " to " + after.nodeName()));
    }
    return repinned(before, after).map(text -> volume.event(EventType.BACKUP, Level.PROGRESS, text));
  }

  private static Optional<String> repinned(Home before, Home after) {
    if (before.isForgotten() || before.nodeId().equals(after.nodeId())) {
      return Optional.empty();
    }
    return Optional.of(after.isForgotten() ? "unpinned from " + before.nodeName()
        : "pinned to " + after.nodeName() + " instead of " + before.nodeName());
  }

  /** A failure is a problem, which {@link StatusEvents} records. */
  private static List<StoredEvent.Builder> swarmBackups(SwarmBackupState before, SwarmBackupState after) {
    Map<String, List<KeptBackup>> known = new HashMap<>();
    before.getPlacesList().forEach(place -> known.put(SwarmBackupRecord.id(place), place.getBackupsList()));
    return after.getPlacesList().stream()
        .filter(place -> !known.getOrDefault(SwarmBackupRecord.id(place), List.of()).containsAll(place.getBackupsList()))
        .map(place -> new EventSubject("swarm", "swarm", "", place.getNodeId())
            .event(EventType.BACKUP, Level.OK, "backed up").setDetail(" to " + SwarmBackupRecord.describe(place)))
        .toList();
  }

  private static List<StoredEvent.Builder> commands(EventSubject service, Optional<Resource> before, Resource after) {
    return ExecRuns.read(after).stream().filter(ScheduledCommand::hasEnd).filter(command -> {
      ScheduledCommand old = ExecRuns.of(command.getName(), before);
      return !old.hasEnd() || !old.getStarted().equals(command.getStarted());
    }).map(command -> commandEnded(service, "command " + command.getName(), command.getEnd())).toList();
  }

  private static StoredEvent.Builder commandEnded(EventSubject service, String command, CommandEnd end) {
    if (!end.hasExitCode()) {
      return service.event(EventType.RUN, Level.WARNING, command + " failed").setDetail(EventSubject.because(end.getError()));
    }
    StoredEvent.Builder event = end.getExitCode() == 0 ? service.event(EventType.RUN, Level.OK, command + " completed")
        : service.event(EventType.RUN, Level.WARNING, command + " failed with exit code " + end.getExitCode());
    event.getEventBuilder().setExitCode(end.getExitCode());
    return event;
  }
}
