package io.swarmd.model.access;

import io.swarmd.api.Annotations;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.Optional;

/**
 * The permissions of a caller. Roles add up.
 *
 * @param admin may do everything
 * @param operator sees what a viewer sees, and changes nodes
 * @param viewer sees all objects, but not their contents
 * @param teams whose stacks the caller deploys
 */
public record Rights(Optional<Policy> policy, boolean admin, boolean operator, boolean viewer, List<Team> teams) {

  public static final Rights EVERYTHING = new Rights(Optional.empty(), true, false, false, List.of());
  static final Rights VIEWER = new Rights(Optional.empty(), false, false, true, List.of());

  /**
   * Without a policy everybody has full access, except through a viewer listener, a team's task, or an earlier login.
   *
   * @param user empty for a node's own call
   */
  public static Rights of(Optional<User> user, Optional<Policy> policy) {
    if (user.isEmpty()) {
      return EVERYTHING;
    }
    if (policy.isPresent()) {
      return policy.get().rightsOf(user.get());
    }
    return switch (user.get().getWay()) {
      case VIEWER_LISTENER -> VIEWER;
      case TEAM_TASK, OIDC, UNRECOGNIZED -> new Rights(policy, false, false, false, List.of());
      case UNKNOWN, CERTIFICATE, SOCKET, TOKEN -> EVERYTHING;
    };
  }

  /** Whether the caller has any role. */
  public boolean isKnown() {
    return seesAll() || !teams.isEmpty();
  }

  /** Whether the caller sees objects of all teams. */
  public boolean seesAll() {
    return admin || operator || viewer;
  }

  /** The caller's team that owns the object; empty also for an admin who is not its member. */
  public Optional<Team> teamOf(Annotations object) {
    return teams.isEmpty() ? Optional.empty() : policy.flatMap(rules -> rules.ownerOf(object)).filter(teams::contains);
  }

  /** Whether the caller may change the object, and read its contents. */
  public boolean owns(Annotations object) {
    return admin || teamOf(object).isPresent();
  }

  /** As {@link #owns}, for a service that may have been removed. */
  public boolean ownsService(String name, String stack) {
    return admin || owns(Annotations.newBuilder().setName(name).putLabels(Stack.LABEL, stack).build());
  }

  /** Whether a directory, as {@code STACK:PATH}, is one that the stack may mount for this user. */
  public boolean mayMount(String directory) {
    return admin() || teamOf(VolumeNames.owner(directory)).stream().flatMap(team -> team.getAllow().getMountsList().stream())
        .map(SlotVolumes::plainPath).anyMatch(SlotVolumes.plainPath(VolumeNames.source(directory))::equals);
  }
}
