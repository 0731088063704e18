package io.swarmd.model.release;

import io.swarmd.api.Node;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;

/** The errors that say to finish an upgrade. */
public final class UnfinishedUpgrade {

  private UnfinishedUpgrade() {}

  /**
   * Returns the error for an operation that this release has changed, with the managers to upgrade. Empty if none is outdated.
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

  /** Why a node with an earlier release cannot become a manager. */
  public static String ofNewManager(Release release) {
    return "its swarmd is of release " + release + ", and managers need " + Release.CURRENT + "; upgrade it first";
  }
}
