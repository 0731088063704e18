package io.swarmd.history.event;

import io.swarmd.api.Resource;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.StackHistory;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.api.v1.StackRevision.State;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.model.history.EventType;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.status.StatusRules;
import java.util.List;
import java.util.Optional;

/** Describes failed stack deploys, which may have changed no service. Pure. */
final class StackEvents {

  private StackEvents() {}

  static List<StoredEvent.Builder> failures(Resource before, Resource after) {
    Optional<StackHistory> old = StackRecord.of(before);
    Optional<StackHistory> current = StackRecord.of(after);
    if (old.isEmpty() || current.isEmpty()) {
      return List.of();
    }
    return current.get().getRevisionsList().stream().filter(StackEvents::hasFailed)
        .filter(revision -> StackRecord.find(old.get(), revision.getNumber()).filter(StackEvents::hasFailed).isEmpty())
        .map(revision -> failure(current.get().getStack(), revision)).toList();
  }

  private static boolean hasFailed(StackRevision revision) {
    return revision.getState() == State.RESTORING || revision.getState() == State.FAILED;
  }

  private static StoredEvent.Builder failure(String stack, StackRevision revision) {
    return new EventSubject(StatusRules.DEPLOY, stack, stack, "")
        .event(EventType.DEPLOY, Level.WARNING, "revision " + revision.getNumber() + " failed")
        .setDetail(EventSubject.because(revision.getFailure().getMessage())).setService(revision.getFailure().getService());
  }
}
