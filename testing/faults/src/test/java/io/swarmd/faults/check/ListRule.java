package io.swarmd.faults.check;

import static io.swarmd.faults.check.Violation.Kind.TORN_LIST;

import io.swarmd.faults.history.Answer;
import io.swarmd.faults.history.ObjectState;
import io.swarmd.faults.history.Operation;
import io.swarmd.faults.history.Request;
import io.swarmd.faults.history.Selection;
import java.util.List;
import java.util.function.BiConsumer;

/** A list shows all objects as they were at one version, which is not older than what was known when the call started. */
final class ListRule implements Rule {

  @Override
  public void check(Evidence evidence, BiConsumer<Violation.Kind, String> breach) {
    for (Operation operation : evidence.history().operations()) {
      if (operation.request() instanceof Request.ReadAll(Selection selection)
          && operation.answer() instanceof Answer.Listed(List<ObjectState> objects)) {
        long known = evidence.knowledge().before(operation.start());
        if (!possible(evidence.timeline(), selection, known, objects)) {
          breach.accept(TORN_LIST, operation.client() + " at " + operation.manager() + " asked for " + selection
              + " and was shown " + objects + " when version " + known + " was known");
        }
      }
    }
  }

  private static boolean possible(Timeline timeline, Selection selection, long known, List<ObjectState> objects) {
    if (!objects.stream().allMatch(selection::holds)) {
      return false;
    }
    long first = Math.max(known, objects.stream().mapToLong(ObjectState::version).max().orElse(0));
    long last = objects.stream()
        .mapToLong(object -> timeline.nextChange(object.id(), object.version()).orElse(Long.MAX_VALUE)).min()
        .orElse(Long.MAX_VALUE) - 1;
    if (!timeline.knowsAll(timeline.first(), Math.min(first, timeline.last()))) {
      return first <= last; // the number of objects is not known
    }
    // All returned objects existed between first and last, so if the number matches, the list is complete.
    return first <= last && timeline.population(selection).was(objects.size(), first, last);
  }
}
