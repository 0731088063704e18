package io.swarmd.faults.check;

import static io.swarmd.faults.check.Violation.Kind.WRONG_OLD_OBJECT;

import io.swarmd.faults.history.ObjectChange;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.WatchEvent;
import io.swarmd.faults.history.WatchRecord;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Watch messages may contain the old objects of updates. These are the last committed ones. Changes from before the start of the
 * watch come without them, but from the first message with old objects on, every update has one.
 */
final class OldObjectRule implements Rule {

  @Override
  public void check(Evidence evidence, BiConsumer<Violation.Kind, String> breach) {
    for (WatchRecord watching : evidence.history().watchings()) {
      boolean shown = false;
      for (WatchEvent event : watching.events()) {
        event.old().forEach(old -> compare(evidence.timeline(), watching, event.version(), old, breach));
        shown |= !event.old().isEmpty();
        long updates = event.changes().stream().filter(change -> change.kind() == ObjectChange.Kind.UPDATED).count();
        if (shown && event.old().size() != updates) {
          breach.accept(WRONG_OLD_OBJECT, watching.watcher() + " at " + watching.manager() + " was shown " + event.old()
              + " as what " + updates + " updates of version " + event.version() + " replaced");
        }
      }
    }
  }

  private static void compare(
      Timeline timeline, WatchRecord watching, long version, ObjectState old, BiConsumer<Violation.Kind, String> breach) {
    Map.Entry<Long, ObjectChange> before = timeline.of(old.id()).lowerEntry(version);
    if (before != null && timeline.knowsAll(before.getKey(), version) && !before.getValue().object().equals(old)) {
      breach.accept(WRONG_OLD_OBJECT, watching.watcher() + " at " + watching.manager() + " was shown " + old
          + " as what version " + version + " replaced, which is " + before.getValue());
    }
  }
}
