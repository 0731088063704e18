package io.swarmd.model.release;

import io.swarmd.api.Node;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;

/** The error for an operation that this release has changed, while a manager runs an earlier one. */
public final class UnfinishedUpgrade {

  private UnfinishedUpgrade() {}

  /**
   * Returns the error, with the managers to upgrade. Empty if none is outdated.
   *
   * @param operation such as "a stack deploy"
   */
  public static Optional<String> refusal(String operation, Collection<Node> managers) {
    String outdated = managers.stream().filter(Release::isOutdated).map(Release::nameWithVersion).sorted()
        .collect(Collectors.joining(", "));
    if (outdated.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(operation + " needs swarmd " + Release.CURRENT + " on all managers: finish the upgrade of " + outdated
        + " with 'swarmctl cluster upgrade', or remove a manager that no longer exists");
  }
}
