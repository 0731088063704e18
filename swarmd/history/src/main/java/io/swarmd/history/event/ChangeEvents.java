package io.swarmd.history.event;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.swarmd.api.Node;
import io.swarmd.api.Resource;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.v1.StoredEvent;
import io.swarmd.history.segment.Fingerprint;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.time.WireTime;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives events from committed changes. All managers derive the same ones, with the same keys. Pure. */
final class ChangeEvents {

  private ChangeEvents() {}

  /** A quick test, for the thread that commits. */
  static boolean mayHaveEvents(Change<?> change) {
    if (change.object() instanceof Task task) {
      return change instanceof Change.Updated<?> updated && TaskEvents.hasEnded((Task) updated.old(), task);
    }
    return change.table() != Table.EXTENSION;
  }

  /** @param now the time of a removal, which the store does not stamp */
  static <T extends Message> List<StoredEvent> of(Change<T> change, ChangeSet transaction, String user, Instant now) {
    Timestamp at = change instanceof Change.Deleted ? WireTime.timestamp(now)
        : change.table().meta(change.object()).getUpdatedAt();
    List<StoredEvent> events = new ArrayList<>();
    for (StoredEvent.Builder event : describe(change, transaction.after(), user)) {
      event.getEventBuilder().setAt(at);
      events.add(event.setKey(Fingerprint.of(transaction.version(), change.id(), events.size())).build());
    }
    return events;
  }

  /** Managers write all steps of a deploy with its author, including their own decisions. Those have no user. */
  private static List<StoredEvent.Builder> describe(Change<?> change, StoreView view, String user) {
    return switch (change) {
      case Change.Updated<?>(var _, Service service, Service old) -> new ServiceEvents(old, service, user).updated(view);
      case Change.Updated<?>(var _, Resource record, Resource old) when record.getKind().equals(StackRecord.KIND) ->
          StackEvents.failures(old, record);
      default -> describeOther(change, view, !user.isEmpty()).stream().map(event -> EventSubject.by(user, event)).toList();
    };
  }

  private static List<StoredEvent.Builder> describeOther(Change<?> change, StoreView view, boolean byUser) {
    return switch (change) {
      case Change.Updated<?>(var _, Task task, Task old) when TaskEvents.hasEnded(old, task) ->
          List.of(TaskEvents.ended(task, view));
      case Change.Created<?>(var _, Service service) -> List.of(ServiceEvents.created(service.getSpec()));
      case Change.Deleted<?>(var _, Service service) when !service.getPendingDelete() -> ServiceEvents.removed(service.getSpec());
      case Change.Updated<?>(var _, Node node, Node old) ->
          Stream.concat(NodeEvents.updated(old, node).stream(), ConditionEvents.updated(old, node, view)).toList();
      case Change.Deleted<?>(var _, Node node) -> List.of(NodeEvents.removed(node));
      case Change.Created<?>(var _, Resource record) -> ofRecord(Optional.empty(), record, view, byUser);
      case Change.Updated<?>(var _, Resource record, Resource old) -> ofRecord(Optional.of(old), record, view, byUser);
      default -> List.of();
    };
  }

  private static List<StoredEvent.Builder> ofRecord(Optional<Resource> before, Resource after, StoreView view, boolean byUser) {
    return UnreadableRecordException.skipping(() -> RecordEvents.of(before, after, view, byUser)).orElse(List.of());
  }
}
