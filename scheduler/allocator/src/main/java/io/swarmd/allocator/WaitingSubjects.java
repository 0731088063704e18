package io.swarmd.allocator;

import io.swarmd.allocator.book.Subject;
import io.swarmd.store.ordered.Multimaps;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Objects that wait for a resource, by the missing resource, with the reason for users. */
final class WaitingSubjects {

  private record Wait(List<String> shortOf, String why) {}

  private final Map<Subject, Wait> bySubject = new HashMap<>();
  private final Map<String, Set<Subject>> byLack = new HashMap<>();

  /** Adds an object and replaces what it waited for before. */
  void add(Subject subject, List<String> shortOf, String why) {
    remove(subject);
    bySubject.put(subject, new Wait(shortOf, why));
    shortOf.forEach(lack -> byLack.computeIfAbsent(lack, key -> new LinkedHashSet<>()).add(subject));
  }

  void remove(Subject subject) {
    Wait wait = bySubject.remove(subject);
    if (wait != null) {
      for (String lack : wait.shortOf) {
        Multimaps.remove(byLack, lack, subject);
      }
    }
  }

  /** The objects that wait for this resource, the longest waiting first. */
  List<Subject> shortOf(String lack) {
    return List.copyOf(byLack.getOrDefault(lack, Set.of()));
  }

  /** Why the object waits. Empty if it does not wait, or only for something that is already in progress. */
  Optional<String> why(Subject subject) {
    return Optional.ofNullable(bySubject.get(subject)).map(Wait::why).filter(why -> !why.isEmpty());
  }
}
