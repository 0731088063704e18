package io.swarmd.model.access;

import io.swarmd.api.Annotations;
import io.swarmd.api.Extension;
import io.swarmd.api.Resource;
import io.swarmd.api.v1.AccessPolicy;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.model.record.InternalResources;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.service.Stack;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The access policy of a cluster: who has which role, and which team owns an object. Immutable. */
public final class Policy {

  /** The id of the policy resource and of its extension. */
  public static final String ID = "swarmd.access";
  public static final Extension EXTENSION = InternalResources.extension(ID, "Who may do what, kept by managers");

  private static final String EVERYBODY = "*";
  private static final String TOKEN = "token:";

  private final AccessPolicy message;
  /** By the stack's name in lower case. */
  private final Map<String, Team> owners = new HashMap<>();
  /** The indexes of teams in the policy, by member entry. Read on every call. */
  private final Map<String, BitSet> memberships = new HashMap<>();

  public Policy(AccessPolicy message) {
    this.message = message;
    message.getTeamsList().forEach(team -> team.getStacksList().forEach(stack -> owners.putIfAbsent(lower(stack), team)));
    for (int position = 0; position < message.getTeamsCount(); position++) {
      for (String entry : message.getTeams(position).getMembersList()) {
        memberships.computeIfAbsent(entry, first -> new BitSet()).set(position);
      }
    }
  }

  /** Reads the stored policy. An unreadable one grants no permissions. */
  public static Policy of(Resource stored) {
    AccessPolicy none = AccessPolicy.getDefaultInstance();
    return new Policy(UnreadableRecordException.skipping(() -> InternalResources.read(Optional.of(stored), none)).orElse(none));
  }

  /** @param stored the resource that it replaces */
  public Resource toResource(Optional<Resource> stored) {
    return InternalResources.with(ID, ID, ID, message, stored);
  }

  public AccessPolicy message() {
    return message;
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /**
   * The team that owns the object's stack. Without that label, the team whose stack and {@code _} prefix the name. A label does
   * not override another team's name prefix. Empty for admin-only objects.
   */
  public Optional<Team> ownerOf(Annotations object) {
    Optional<Team> byName = ownerOfName(object.getName());
    String stack = Stack.of(object);
    return stack.isEmpty() ? byName
        : Optional.ofNullable(owners.get(lower(stack))).filter(team -> byName.isEmpty() || byName.get() == team);
  }

  /** The team whose stack and {@code -} or {@code _} begin the name of a built image; the longest stack counts. */
  public Optional<Team> ownerOfImage(String repository) {
    for (int end = repository.length() - 1; end > 0; end--) {
      Team team = "-_".indexOf(repository.charAt(end)) < 0 ? null : owners.get(lower(repository.substring(0, end)));
      if (team != null) {
        return Optional.of(team);
      }
    }
    return Optional.empty();
  }

  /** The team whose stack and {@code _} begin the name; the longest stack counts. */
  public Optional<Team> ownerOfName(String name) {
    String lower = lower(name);
    for (int end = lower.lastIndexOf('_'); end > 0; end = lower.lastIndexOf('_', end - 1)) {
      Team team = owners.get(lower.substring(0, end));
      if (team != null) {
        return Optional.of(team);
      }
    }
    return Optional.empty();
  }

  public Rights rightsOf(User user) {
    return switch (isEndedLogin(user) ? User.Way.UNKNOWN : user.getWay()) {
      case UNKNOWN, UNRECOGNIZED -> new Rights(Optional.of(this), false, false, false, List.of());
      case VIEWER_LISTENER -> Rights.VIEWER;
      case TEAM_TASK -> new Rights(Optional.of(this), false, false, false,
          message.getTeamsList().stream().filter(team -> team.getName().equals(user.getName())).toList());
      case CERTIFICATE, SOCKET, OIDC, TOKEN -> {
        Set<String> entries = entriesFor(user);
        yield new Rights(Optional.of(this), user.getOwnsMachine() || hasAny(message.getAdminsList(), entries),
            hasAny(message.getOperatorsList(), entries), hasAny(message.getViewersList(), entries), teamsOf(entries));
      }
    };
  }

  /** Removing the provider ends all logins. */
  private boolean isEndedLogin(User user) {
    return user.getWay() == User.Way.OIDC && (!message.hasOidc() || Revocations.isRevoked(message, user));
  }

  /** The entries that name the user. A name with a colon never counts as a group or a token: a certificate may have any name. */
  private static Set<String> entriesFor(User user) {
    if (user.getWay() == User.Way.TOKEN) {
      return Set.of(EVERYBODY, TOKEN + user.getName());
    }
    Set<String> entries = new HashSet<>();
    entries.add(EVERYBODY);
    if (!user.getName().contains(":")) {
      entries.add(user.getName());
    }
    for (String group : user.getGroupsList()) {
      if (group.contains(":") && !group.startsWith(TOKEN)) {
        entries.add(group);
      }
    }
    return entries;
  }

  private static boolean hasAny(List<String> subjects, Set<String> entries) {
    return !Collections.disjoint(entries, subjects);
  }

  /** In the order of the policy. */
  private List<Team> teamsOf(Set<String> entries) {
    BitSet positions = new BitSet();
    for (String entry : entries) {
      BitSet found = memberships.get(entry);
      if (found != null) {
        positions.or(found);
      }
    }
    return positions.stream().mapToObj(message::getTeams).toList();
  }
}
