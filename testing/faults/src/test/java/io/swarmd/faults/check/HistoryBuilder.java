package io.swarmd.faults.check;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.Copy;
import io.swarmd.faults.history.History;
import io.swarmd.faults.history.ObjectChange;
import io.swarmd.faults.history.ObjectKind;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.Request;
import io.swarmd.faults.history.Selection;
import io.swarmd.faults.history.WatchEvent;
import io.swarmd.faults.history.WatchRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds a history for tests. Times are small numbers: a watcher receives version v at time 10 v. */
final class HistoryBuilder {

  private final List<Operation> operations = new ArrayList<>();
  private final List<WatchRecord> watchings = new ArrayList<>();
  private final List<Copy> copies = new ArrayList<>();

  static ObjectState seen(String id, long version, String value) {
    return new ObjectState(ObjectKind.SERVICE, id, version, value);
  }

  static Request create(String value) {
    return new Request.Create(ObjectKind.SERVICE, value);
  }

  static Request update(String id, long version, String value) {
    return new Request.Update(ObjectKind.SERVICE, id, version, value);
  }

  static Request remove(String id) {
    return new Request.Remove(ObjectKind.SERVICE, id);
  }

  static Request read(String id) {
    return new Request.Read(ObjectKind.SERVICE, id);
  }

  static WatchEvent created(String id, long version, String value) {
    return event(version, new ObjectChange(ObjectChange.Kind.CREATED, seen(id, version, value)));
  }

  static WatchEvent updated(String id, long version, String value) {
    return event(version, new ObjectChange(ObjectChange.Kind.UPDATED, seen(id, version, value)));
  }

  static WatchEvent removed(String id, long version, ObjectState before) {
    return event(version, new ObjectChange(ObjectChange.Kind.REMOVED, before));
  }

  private static WatchEvent event(long version, ObjectChange change) {
    return new WatchEvent(10 * version, version, List.of(change), List.of());
  }

  /** Returns the same message with the replaced objects. */
  static WatchEvent replacing(WatchEvent event, ObjectState... old) {
    return new WatchEvent(event.received(), event.version(), event.changes(), List.of(old));
  }

  HistoryBuilder addRequest(long start, long end, Request request, Answer answer) {
    operations.add(new Operation("c" + operations.size(), "m1", start, end, request, answer));
    return this;
  }

  HistoryBuilder creates(long start, long end, ObjectState result) {
    return addRequest(start, end, create(result.value()), new Answer.Shown(result));
  }

  HistoryBuilder updates(long start, long end, long of, ObjectState result) {
    return addRequest(start, end, update(result.id(), of, result.value()), new Answer.Shown(result));
  }

  HistoryBuilder removes(long start, long end, String id) {
    return addRequest(start, end, remove(id), new Answer.Removed());
  }

  HistoryBuilder reads(long start, long end, ObjectState result) {
    return addRequest(start, end, read(result.id()), new Answer.Shown(result));
  }

  HistoryBuilder lists(long start, long end, ObjectState... results) {
    return lists(start, end, Selection.all(ObjectKind.SERVICE), results);
  }

  HistoryBuilder lists(long start, long end, Selection selection, ObjectState... results) {
    return addRequest(start, end, new Request.ReadAll(selection), new Answer.Listed(List.of(results)));
  }

  HistoryBuilder rejected(long start, long end, Request request, String code, String text) {
    return addRequest(start, end, request, new Answer.Refused(code, text));
  }

  /** The watch stays open until the end. */
  HistoryBuilder watches(long from, WatchEvent... event) {
    watchings.add(new WatchRecord("w" + watchings.size(), "m1", from, List.of(event), Optional.empty()));
    return this;
  }

  HistoryBuilder watchesUntilCutOff(long from, Answer.Refused ending, WatchEvent... event) {
    watchings.add(new WatchRecord("w" + watchings.size(), "m1", from, List.of(event), Optional.of(ending)));
    return this;
  }

  HistoryBuilder holds(String manager, long version, String entries, String objects, ObjectState... seen) {
    copies.add(new Copy(manager, version, entries, objects, List.of(seen)));
    return this;
  }

  History done() {
    return new History(operations, watchings, copies);
  }
}
