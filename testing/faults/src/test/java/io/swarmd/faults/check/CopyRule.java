package io.swarmd.faults.check;

import static io.swarmd.faults.check.Violation.Kind.MANAGERS_DIFFER;

import io.swarmd.faults.history.Copy;
import io.swarmd.faults.history.ObjectChange;
import io.swarmd.faults.history.ObjectState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** At the end all managers have the same state, and it matches what the watchers received. */
final class CopyRule implements Rule {

  @Override
  public void check(Evidence evidence, BiConsumer<Violation.Kind, String> breach) {
    List<Copy> copies = evidence.history().copies();
    Map<Copy.Mark, List<String>> holders = copies.stream().collect(Collectors.groupingBy(
        Copy::mark, Collectors.mapping(Copy::manager, Collectors.toList())));
    if (holders.size() > 1) {
      breach.accept(MANAGERS_DIFFER, holders.toString());
    }
    copies.forEach(copy -> content(evidence.timeline(), copy, breach));
  }

  private static void content(Timeline timeline, Copy copy, BiConsumer<Violation.Kind, String> breach) {
    Set<ObjectState> held = new HashSet<>(copy.objects());
    if (!timeline.knowsAll(timeline.first(), timeline.last())) {
      held.removeIf(seen -> timeline.of(seen.id()).isEmpty());
    }
    Set<ObjectState> expected = new HashSet<>();
    for (Map.Entry<String, NavigableMap<Long, ObjectChange>> object : timeline.objects().entrySet()) {
      ObjectChange last = object.getValue().lastEntry().getValue();
      boolean known = timeline.knowsAll(object.getValue().lastKey(), timeline.last());
      if (!known) {
        held.removeIf(seen -> seen.id().equals(object.getKey()));
      } else if (!last.isRemoval()) {
        expected.add(last.object());
      }
    }
    if (!held.equals(expected)) {
      Set<ObjectState> extra = new HashSet<>(held);
      extra.removeAll(expected);
      expected.removeAll(held);
      breach.accept(MANAGERS_DIFFER, copy.manager() + " lacks " + expected + " and has " + extra);
    }
  }
}
