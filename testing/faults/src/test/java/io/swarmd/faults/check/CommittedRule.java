package io.swarmd.faults.check;

import static io.swarmd.faults.check.Violation.Kind.APPLIED_TWICE;
import static io.swarmd.faults.check.Violation.Kind.NEVER_WRITTEN;
import static io.swarmd.faults.check.Violation.Kind.RESURRECTED;
import static io.swarmd.faults.check.Violation.Kind.WRITTEN_OVER;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.ObjectChange;
import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.Request;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** Each committed change was requested before, and each request was executed at most once, and not if it was refused. */
final class CommittedRule implements Rule {

  @Override
  public void check(Evidence evidence, BiConsumer<Violation.Kind, String> breach) {
    new Reading(evidence, breach).readAll();
  }

  /** The check of one history. */
  private static final class Reading {

    private final Timeline timeline;
    private final BiConsumer<Violation.Kind, String> breach;
    private final Map<String, Operation> writers = new HashMap<>();
    private final Map<String, Long> earliestRemoval = new HashMap<>();
    private final Set<String> possiblyRemoved = new HashSet<>();
    private final Set<String> carriedOut = new HashSet<>();

    Reading(Evidence evidence, BiConsumer<Violation.Kind, String> breach) {
      this.timeline = evidence.timeline();
      this.breach = breach;
      List<Operation> operations = evidence.history().operations();
      for (Operation operation : operations) {
        operation.request().writes().ifPresent(value -> writers.put(value, operation));
        if (operation.request() instanceof Request.Remove(_, String id)) {
          earliestRemoval.merge(id, operation.start(), Math::min);
          if (!isRefused(operation)) {
            possiblyRemoved.add(id);
          }
        }
      }
    }

    private static boolean isRefused(Operation operation) {
      return operation.answer() instanceof Answer.Refused refused && refused.isDefinite();
    }

    void readAll() {
      timeline.objects().values().forEach(this::read);
    }

    private void read(NavigableMap<Long, ObjectChange> changes) {
      Optional<Map.Entry<Long, ObjectChange>> before = Optional.empty();
      for (Map.Entry<Long, ObjectChange> now : changes.entrySet()) {
        if (before.filter(earlier -> earlier.getValue().isRemoval()).isPresent()) {
          breach.accept(RESURRECTED, now.getValue() + " at version " + now.getKey() + " after its removal");
        }
        if (now.getValue().isRemoval()) {
          removal(now.getKey(), now.getValue());
        } else if (isCreation(now.getValue())
            || before.filter(earlier -> !value(earlier).equals(value(now))).isPresent()) {
          write(before, now);
        }
        before = Optional.of(now);
      }
    }

    /** Whether a client created the object. Other objects exist without a request. */
    private static boolean isCreation(ObjectChange change) {
      return change.kind() == ObjectChange.Kind.CREATED && change.object().kind().comesAndGoes();
    }

    private static String value(Map.Entry<Long, ObjectChange> entry) {
      return entry.getValue().object().value();
    }

    private void removal(long version, ObjectChange change) {
      Long asked = earliestRemoval.get(change.object().id());
      if (asked == null || timeline.firstReceived(version).filter(received -> received < asked).isPresent()) {
        breach.accept(NEVER_WRITTEN, change.object() + " was removed at version " + version + " before anybody asked");
      } else if (!possiblyRemoved.contains(change.object().id())) {
        breach.accept(Violation.Kind.APPLIED_BUT_REFUSED, change.object() + " was removed, but every removal was refused");
      }
    }

    private void write(Optional<Map.Entry<Long, ObjectChange>> before, Map.Entry<Long, ObjectChange> now) {
      Operation writer = writers.get(value(now));
      String what = now.getValue() + " at version " + now.getKey();
      if (writer == null || !fits(writer.request(), now.getValue())
          || timeline.firstReceived(now.getKey()).filter(received -> received < writer.start()).isPresent()) {
        breach.accept(NEVER_WRITTEN, what + " before anybody asked");
        return;
      }
      if (isRefused(writer)) {
        breach.accept(Violation.Kind.APPLIED_BUT_REFUSED, what + ", but " + writer.client() + " was told " + writer.answer());
      }
      if (!carriedOut.add(value(now))) {
        breach.accept(APPLIED_TWICE, what + ", a second time");
      }
      if (writer.request() instanceof Request.Update update && before.isPresent()
          && timeline.knowsAll(before.get().getKey(), now.getKey()) && before.get().getKey() != update.version()) {
        breach.accept(WRITTEN_OVER,
            what + " replaces version " + before.get().getKey() + " and was asked of version " + update.version());
      }
    }

    private static boolean fits(Request request, ObjectChange change) {
      return switch (request) {
        case Request.Create create -> change.kind() == ObjectChange.Kind.CREATED;
        case Request.Update update ->
            change.kind() == ObjectChange.Kind.UPDATED && update.id().equals(change.object().id());
        case Request.Remove remove -> false;
        case Request.Read read -> false;
        case Request.ReadAll readAll -> false;
      };
    }
  }
}
