package io.swarmd.model.startorder;

import io.swarmd.api.Annotations;
import io.swarmd.model.service.Stack;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The services that must be ready before a service starts, from its label: {@code db:service_healthy:restart,cache}
 * (docs/services/services.md). It is {@code depends_on} of Compose files.
 */
public final class StartOrder {

  public static final String LABEL = "swarmd.depends-on";

  private static final Pattern SERVICE = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]*");
  private static final String RESTART = "restart";
  private static final String OPTIONAL = "optional";

  /** When a dependency is ready. */
  public enum Condition {
    /** It exists. */
    SERVICE_STARTED,
    /** All its tasks run, and are healthy. */
    SERVICE_HEALTHY,
    /** All its tasks have run to completion. */
    SERVICE_COMPLETED_SUCCESSFULLY;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * One service to wait for.
   *
   * @param service its key in the Compose file, or its name if the waiting service belongs to no stack
   * @param restart whether an update of it restarts the other service
   * @param required whether to wait also if it does not exist or fails
   */
  public record Dependency(String service, Condition condition, boolean restart, boolean required) {

    /** The name of the service in the swarm. */
    public String name(Annotations dependent) {
      String stack = Stack.of(dependent);
      return stack.isEmpty() ? service : stack + "_" + service;
    }

    @Override
    public String toString() {
      return service + ":" + condition + (restart ? ":" + RESTART : "") + (required ? "" : ":" + OPTIONAL);
    }
  }

  private StartOrder() {}

  /** The value of the label. */
  public static String text(List<Dependency> dependencies) {
    return dependencies.stream().map(Dependency::toString).collect(Collectors.joining(","));
  }

  /** Returns the dependencies of a service; none if its label is missing or invalid. */
  public static List<Dependency> of(Annotations service) {
    return isSet(service) && validate(service).isEmpty()
        ? texts(service).map(StartOrder::parse).toList() : List.of();
  }

  private static boolean isSet(Annotations service) {
    return !service.getLabelsOrDefault(LABEL, "").isBlank();
  }

  private static Stream<String> texts(Annotations service) {
    return Arrays.stream(service.getLabelsOrThrow(LABEL).split(",", -1)).map(String::strip);
  }

  /** Returns why the label of a service is invalid, as a message for users. */
  public static Optional<String> validate(Annotations service) {
    if (!isSet(service)) {
      return Optional.empty();
    }
    Set<String> named = new HashSet<>();
    return texts(service).flatMap(text -> validate(text, named).stream()).findFirst()
        .map(problem -> "label " + LABEL + ": " + problem);
  }

  private static Optional<String> validate(String text, Set<String> named) {
    List<String> words = words(text);
    String service = words.getFirst();
    if (!SERVICE.matcher(service).matches()) {
      return Optional.of("'" + text + "' names no service: write db or db:" + Condition.SERVICE_HEALTHY);
    }
    if (!named.add(service)) {
      return Optional.of("service " + service + " is named twice");
    }
    List<String> conditions = Stream.of(Condition.values()).map(Condition::toString).toList();
    List<String> options = words.subList(1, words.size());
    Optional<String> unknown = options.stream()
        .filter(word -> !conditions.contains(word) && !word.equals(RESTART) && !word.equals(OPTIONAL)).findFirst();
    if (unknown.isPresent()) {
      return Optional.of("'" + unknown.get() + "' of " + service + " is not one of " + String.join(", ", conditions) + ", "
          + RESTART
          + " or " + OPTIONAL);
    }
    return options.stream().filter(conditions::contains).count() > 1
        ? Optional.of("service " + service + " has more than one condition") : Optional.empty();
  }

  private static List<String> words(String text) {
    return Arrays.stream(text.split(":", -1)).map(String::strip).toList();
  }

  private static Dependency parse(String text) {
    List<String> words = words(text);
    return new Dependency(words.getFirst(), Stream.of(Condition.values())
        .filter(condition -> words.contains(condition.toString())).findFirst().orElse(Condition.SERVICE_STARTED),
        words.lastIndexOf(RESTART) > 0, words.lastIndexOf(OPTIONAL) <= 0);
  }

  /**
   * Returns the dependency cycle that this service is part of, as names: {@code a}, {@code b}, {@code a}.
   *
   * @param services finds other services by their names
   */
  public static Optional<List<String>> findCycle(Annotations service, Function<String, Optional<Annotations>> services) {
    return findCycle(service, List.of(service.getName()), new HashSet<>(), services);
  }

  private static Optional<List<String>> findCycle(Annotations service, List<String> path, Set<String> seen,
      Function<String, Optional<Annotations>> services) {
    for (Dependency dependency : of(service)) {
      String name = dependency.name(service);
      List<String> longer = new ArrayList<>(path);
      longer.add(name);
      if (name.equalsIgnoreCase(path.getFirst())) {
        return Optional.of(longer);
      }
      Optional<List<String>> found = seen.add(name.toLowerCase(Locale.ROOT))
          ? services.apply(name).flatMap(next -> findCycle(next, longer, seen, services)) : Optional.empty();
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }
}
