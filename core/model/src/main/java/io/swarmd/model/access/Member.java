package io.swarmd.model.access;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.TeamAllowances;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The team and policy that a spec is checked against.
 *
 * @param service the spec if it is that of a service, else an empty one
 */
record Member(Policy policy, Team team, ReferredObjects objects, ServiceSpec service) {

  /** Placeholder for values known only to the task's node. */
  static final char UNKNOWN = '*';
  /** The placeholders whose values members cannot choose freely. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\{\\{ *\\.(Service\\.(?:Name|ID)|Task\\.(?:Name|ID|Slot)|Node\\.(?:Hostname|ID)) *}}");

  TeamAllowances allow() {
    return team.getAllow();
  }

  boolean is(Team other) {
    return other.getName().equals(team.getName());
  }

  boolean owns(Annotations object) {
    return policy.ownerOf(object).filter(this::is).isPresent();
  }

  boolean hasStack(String stack) {
    return team.getStacksList().stream().anyMatch(stack::equalsIgnoreCase);
  }

  /** Whether the name begins with a stack of the team and {@code _}, for any value of {@link #UNKNOWN}. */
  boolean ownsName(String name) {
    int open = name.indexOf(UNKNOWN);
    return policy.ownerOfName(open < 0 ? name : name.substring(0, open)).filter(this::is).isPresent()
        && (open < 0 || !mayBelongToOtherTeam(name));
  }

  /** Whether the name is another team's, or could be for some value of {@link #UNKNOWN}. */
  boolean mayBelongToOtherTeam(String name) {
    int open = name.indexOf(UNKNOWN);
    String known = open < 0 ? name : name.substring(0, open);
    return policy.ownerOfName(known).filter(owner -> !is(owner)).isPresent()
        || open >= 0 && policy.message().getTeamsList().stream().filter(other -> !is(other))
            .flatMap(other -> other.getStacksList().stream()).anyMatch(stack -> stack.regionMatches(true, 0, known, 0, open));
  }

  /** Whether {@code allow} of any team has this name of an object. */
  boolean isAllowedToAny(Function<TeamAllowances, List<String>> kind, String name) {
    return policy.message().getTeamsList().stream().anyMatch(any -> containsName(kind.apply(any.getAllow()), name));
  }

  /** Names in the store are case-insensitive. */
  static boolean containsName(List<String> allowed, String name) {
    return allowed.stream().anyMatch(name::equalsIgnoreCase);
  }

  /** The text with the service's name filled in, and {@link #UNKNOWN} for ids and the like. Other templates stay. */
  String expanded(String text) {
    String name = service.getAnnotations().getName();
    return !text.contains("{{") ? text : PLACEHOLDER.matcher(text).replaceAll(found -> Matcher.quoteReplacement(
        switch (found.group(1)) {
          case "Service.Name" -> name;
          case "Task.Name" -> name + "." + UNKNOWN;
          default -> String.valueOf(UNKNOWN);
        }));
  }

  /** The suffix of a name's rejection message. */
  String namePrefixHint() {
    return "its names must begin with " + team.getStacksList().stream().map(stack -> stack + "_")
        .collect(Collectors.joining(" or "));
  }

  /** The first rejection among the values. */
  static <T> Optional<String> first(Collection<T> values, Function<T, Optional<String>> rule) {
    for (T value : values) {
      Optional<String> refusal = rule.apply(value);
      if (refusal.isPresent()) {
        return refusal;
      }
    }
    return Optional.empty();
  }
}
