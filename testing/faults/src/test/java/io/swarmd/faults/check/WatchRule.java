package io.swarmd.faults.check;

import static io.swarmd.faults.check.Violation.Kind.VERSION_TWICE;
import static io.swarmd.faults.check.Violation.Kind.WATCH_DISORDER;
import static io.swarmd.faults.check.Violation.Kind.WATCH_INCOMPLETE;

import io.swarmd.faults.history.ObjectChange;
import io.swarmd.faults.history.WatchEvent;
import io.swarmd.faults.history.WatchRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** Every watcher receives every change once and in order, and all receive the same. */
final class WatchRule implements Rule {

  @Override
  public void check(Evidence evidence, BiConsumer<Violation.Kind, String> breach) {
    List<WatchRecord> watchings = evidence.history().watchings();
    watchings.forEach(watching -> order(watching, breach));
    agreement(watchings, breach);
    NavigableSet<Long> all = new TreeSet<>();
    watchings.forEach(watching -> watching.events().forEach(event -> all.add(event.version())));
    watchings.forEach(watching -> completeness(watching, all, breach));
  }

  private static void order(WatchRecord watching, BiConsumer<Violation.Kind, String> breach) {
    long last = watching.resumedFrom();
    for (WatchEvent event : watching.events()) {
      if (event.version() <= last) {
        breach.accept(WATCH_DISORDER, name(watching) + " was told of version " + event.version() + " after " + last);
      }
      last = event.version();
      event.changes().stream().filter(change -> !change.isRemoval() && change.object().version() != event.version())
          .forEach(change -> breach.accept(WATCH_DISORDER,
              name(watching) + " was told of " + change.object() + " under version " + event.version()));
    }
  }

  private static void agreement(List<WatchRecord> watchings, BiConsumer<Violation.Kind, String> breach) {
    Map<Long, Set<ObjectChange>> first = new HashMap<>();
    for (WatchRecord watching : watchings) {
      for (WatchEvent event : watching.events()) {
        Set<ObjectChange> changes = new HashSet<>(event.changes());
        Set<ObjectChange> before = first.putIfAbsent(event.version(), changes);
        if (before != null && !before.equals(changes)) {
          breach.accept(VERSION_TWICE, "version " + event.version() + " is " + before + ", and for " + name(watching)
              + " it is " + changes);
        }
      }
    }
  }

  private static void completeness(
      WatchRecord watching, NavigableSet<Long> all, BiConsumer<Violation.Kind, String> breach) {
    boolean open = watching.ending().isEmpty();
    long upTo = open && !all.isEmpty() ? Math.max(all.last(), watching.reached()) : watching.reached();
    if (upTo <= watching.resumedFrom()) {
      return;
    }
    Set<Long> missing = new TreeSet<>(all.subSet(watching.resumedFrom(), false, upTo, true));
    watching.events().forEach(event -> missing.remove(event.version()));
    if (!missing.isEmpty()) {
      breach.accept(WATCH_INCOMPLETE, name(watching) + " was not told of versions " + missing);
    }
  }

  private static String name(WatchRecord watching) {
    return "watcher " + watching.watcher() + " of " + watching.manager() + " from version " + watching.resumedFrom();
  }
}
