package io.swarmd.controlapi.listing;

import com.google.protobuf.Message;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Filters a list of objects (control sheet, section 4, family A). The first filter with values selects the candidates, in the
 * order of its values; then each filter applies, and one matching value is enough. Call the filters in their order of precedence.
 * Not thread-safe.
 */
public final class Listing<T extends Message> {

  private final StoreView view;
  private final Table<T> table;
  private final List<Predicate<T>> conditions = new ArrayList<>();
  private Collection<T> candidates;

  private Listing(StoreView view, Table<T> table) {
    this.view = view;
    this.table = table;
  }

  public static <T extends Message> Listing<T> of(StoreView view, Table<T> table) {
    return new Listing<>(view, table);
  }

  /** The index ignores case, but only names of the same case match. */
  public Listing<T> names(List<String> names) {
    return where(names, name -> view.byName(table, name), (object, name) -> named(object).equals(name));
  }

  public Listing<T> namePrefixes(List<String> prefixes) {
    return where(prefixes, prefix -> view.byNamePrefix(table, prefix),
        (object, prefix) -> !named(object).isEmpty() && named(object).startsWith(prefix));
  }

  public Listing<T> idPrefixes(List<String> prefixes) {
    return where(prefixes, prefix -> view.byIdPrefix(table, prefix),
        (object, prefix) -> table.id(object).startsWith(prefix));
  }

  /** Adds a filter without an index. */
  public <V> Listing<T> where(List<V> values, BiPredicate<T, V> matches) {
    return where(values,
        value -> view.all(table).stream().filter(object -> matches.test(object, value)).toList(), matches);
  }

  /** Adds a filter with an index. */
  public <V> Listing<T> where(List<V> values, Function<V, Collection<T>> lookUp, BiPredicate<T, V> matches) {
    if (!values.isEmpty()) {
      if (candidates == null) {
        candidates = union(values, lookUp);
      }
      conditions.add(object -> values.stream().anyMatch(value -> matches.test(object, value)));
    }
    return this;
  }

  public Listing<T> labels(Map<String, String> wanted, Function<T, Map<String, String>> labels) {
    return also(!wanted.isEmpty(), object -> Labels.match(wanted, labels.apply(object)));
  }

  /** Adds a condition that never selects candidates, if {@code asked}. */
  public Listing<T> also(boolean asked, Predicate<T> condition) {
    if (asked) {
      conditions.add(condition);
    }
    return this;
  }

  /** Returns the objects that match all filters; without filters all objects, ordered by id. */
  public List<T> result() {
    Collection<T> chosen = candidates == null ? view.all(table) : candidates;
    return chosen.stream().filter(object -> conditions.stream().allMatch(condition -> condition.test(object))).toList();
  }

  private <V> Collection<T> union(List<V> values, Function<V, Collection<T>> lookUp) {
    LinkedHashMap<String, T> found = new LinkedHashMap<>();
    values.forEach(value -> lookUp.apply(value).forEach(object -> found.putIfAbsent(table.id(object), object)));
    return found.values();
  }

  private String named(T object) {
    return table.objectName(object);
  }
}
