package io.swarmd.stacks.revision;

import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.stack.StackRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Decides which revisions are listed, and which keep their specs, files and images. Pure. */
final class Retention {

  private static final int MAX_LISTED = 20;
  private static final int MAX_GOOD = 5;

  /** Waiting clients and the next deploy read their steps, and users compare a failed one with its base. */
  private static final int RECENT = 2;

  private Retention() {}

  static List<StackRevision> apply(List<StackRevision> revisions) {
    Set<Long> kept = new HashSet<>();
    revisions.reversed().stream().filter(StackRevision::getGood).limit(MAX_GOOD).forEach(good -> kept.add(good.getNumber()));
    List<StackRevision> result = new ArrayList<>();
    for (StackRevision revision : revisions.reversed()) {
      StackRevision.Builder entry = revision.toBuilder();
      if (result.size() < RECENT || StackRecord.isActive(revision)) {
        kept.addAll(List.of(revision.getNumber(), revision.getBase()));
      } else {
        entry.clearSteps().clearUnlistedEntries();
      }
      if (!kept.contains(revision.getNumber())) {
        entry.clearKept().clearFiles().clearImages();
      }
      if (entry.getKept() || result.size() < MAX_LISTED) {
        result.addFirst(entry.build());
      }
    }
    return result;
  }
}
