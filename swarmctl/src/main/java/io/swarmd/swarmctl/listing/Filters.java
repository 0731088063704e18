package io.swarmd.swarmctl.listing;

import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The filters of a list, with docker's semantics: an object must match every key, and one value of each key; labels must all
 * match. As far as possible the manager filters. Immutable.
 *
 * <p>Parsers of values throw an {@link IllegalArgumentException} that says what the value must be.
 *
 * @param <Q> the request's filters
 * @param <R> the objects in the response
 */
public final class Filters<Q, R> {

  private static final Flag FLAG = new Flag("--filter", "-f", Flag.Kind.TEXT, "", "filter the output (key=value)");

  private final Map<String, BiConsumer<Q, String>> asked;
  private final Map<String, Function<String, Predicate<R>>> applied;

  private Filters(Map<String, BiConsumer<Q, String>> asked, Map<String, Function<String, Predicate<R>>> applied) {
    this.asked = asked;
    this.applied = applied;
  }

  public static <Q, R> Filters<Q, R> none() {
    return new Filters<>(Map.of(), Map.of());
  }

  /** Adds a key that managers support. */
  public Filters<Q, R> ask(String key, BiConsumer<Q, String> ask) {
    return new Filters<>(with(asked, key, ask), applied);
  }

  /** Adds a key for labels that managers support: a name, and optionally a value. */
  public Filters<Q, R> askLabel(String key, WantedLabel<Q> ask) {
    return ask(key, (filters, label) -> {
      String[] parts = label.split("=", 2);
      ask.add(filters, parts[0], parts.length > 1 ? parts[1] : "");
    });
  }

  /** Adds a label to the request. */
  public interface WantedLabel<Q> {
    void add(Q filters, String name, String value);
  }

  /** Adds a key that is checked here, as managers do not support it. */
  public Filters<Q, R> apply(String key, Function<String, Predicate<R>> matching) {
    return new Filters<>(asked, with(applied, key, matching));
  }

  private static <T> Map<String, T> with(Map<String, T> known, String key, T added) {
    Map<String, T> more = new LinkedHashMap<>(known);
    more.put(key, added);
    return more;
  }

  public Flag flag() {
    return new Flag(FLAG.name(), FLAG.shorthand(), FLAG.kind(), "", FLAG.help() + "; keys: " + keys());
  }

  /** Returns the keys, for the help. */
  public String keys() {
    Set<String> keys = new TreeSet<>(asked.keySet());
    keys.addAll(applied.keySet());
    return String.join(", ", keys);
  }

  /** Adds the filters from the command line to the request. */
  public Q ask(Invocation in, Q filters) {
    given(in).forEach(wanted -> {
      if (asked.containsKey(wanted.key)) {
        wanted.read(value -> {
          asked.get(wanted.key).accept(filters, value);
          return value;
        });
      }
    });
    return filters;
  }

  /** Adds the filters only if there are any: encoding even an empty message of them takes a short command 30 ms. */
  public void askIfGiven(Invocation in, Supplier<Q> filters) {
    if (!in.each(FLAG.name()).isEmpty()) {
      ask(in, filters.get());
    }
  }

  /** Returns the objects that match the filters which managers do not support. */
  public List<R> apply(Invocation in, List<R> found) {
    Map<String, Predicate<R>> byKey = given(in).filter(wanted -> applied.containsKey(wanted.key)).collect(
        Collectors.toMap(Wanted::key, wanted -> wanted.read(applied.get(wanted.key)), Predicate::or, TreeMap::new));
    return found.stream().filter(byKey.values().stream().reduce(object -> true, Predicate::and)).toList();
  }

  private Stream<Wanted> given(Invocation in) {
    return in.each(FLAG.name()).stream().map(text -> {
      String[] parts = text.split("=", 2);
      if (parts.length < 2) {
        throw FLAG.refusal(text, "must be key=value, with one of the keys " + keys());
      }
      if (!asked.containsKey(parts[0]) && !applied.containsKey(parts[0])) {
        throw FLAG.refusal(text, "unknown key '" + parts[0] + "': valid keys are " + keys());
      }
      return new Wanted(text, parts[0], parts[1]);
    });
  }

  /** A filter on the command line. */
  private record Wanted(String text, String key, String value) {

    <T> T read(Function<String, T> reader) {
      try {
        return reader.apply(value);
      } catch (IllegalArgumentException unreadable) {
        throw FLAG.refusal(text, unreadable.getMessage());
      }
    }
  }
}
