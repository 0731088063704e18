package io.swarmd.store.ordered;

import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * An immutable map ordered by key. Changing it gives a new map that shares all but O(log n) of the old one; its size is
 * known without counting, and so is that of any range. Keys compare as Java strings, which for the ids and names of the
 * cluster (ASCII) is the order of their bytes.
 */
public final class OrderedMap<V> {

  private static final OrderedMap<?> EMPTY = new OrderedMap<>(null);
  /** Sorts after every key that starts with the text before it. */
  private static final char AFTER_ALL = Character.MAX_VALUE;

  /** Searching for one key costs about as much as iterating over this many. */
  private static final int SEARCH_COST = 8;

  private final Node<V> root;

  private OrderedMap(Node<V> root) {
    this.root = root;
  }

  @SuppressWarnings("unchecked")
  public static <V> OrderedMap<V> empty() {
    return (OrderedMap<V>) EMPTY;
  }

  /** A map of these keys, which must be sorted and unique, and their values. Takes O(n). */
  public static <V> OrderedMap<V> ofOrdered(List<String> keys, List<V> values) {
    for (int i = 1; i < keys.size(); i++) {
      if (keys.get(i - 1).compareTo(keys.get(i)) >= 0) {
        throw new IllegalArgumentException("key " + keys.get(i) + " comes after " + keys.get(i - 1));
      }
    }
    return keys.isEmpty() ? empty() : new OrderedMap<>(Node.ofOrdered(keys, values, 0, keys.size()));
  }

  public int size() {
    return Node.size(root);
  }

  public boolean isEmpty() {
    return root == null;
  }

  public Optional<V> get(String key) {
    Node<V> node = root;
    while (node != null) {
      int order = key.compareTo(node.key);
      if (order == 0) {
        return Optional.of(node.value);
      }
      node = order < 0 ? node.left : node.right;
    }
    return Optional.empty();
  }

  public boolean contains(String key) {
    return get(key).isPresent();
  }

  /** This map with the value under the key; replaces any earlier value. */
  public OrderedMap<V> with(String key, V value) {
    return new OrderedMap<>(Node.with(root, key, value));
  }

  /** This map without the key; the same map when it has none. */
  public OrderedMap<V> without(String key) {
    Node<V> rest = Node.without(root, key);
    return rest == root ? this : rest == null ? empty() : new OrderedMap<>(rest);
  }

  /** All values, in the order of their keys. */
  public Collection<V> values() {
    return new Values<>(this, "", null, (key, value) -> value);
  }

  /** The values whose key begins with the prefix, in the order of their keys; walks those only. */
  public Collection<V> valuesWithPrefix(String prefix) {
    return new Values<>(this, prefix, prefix.isEmpty() ? null : prefix + AFTER_ALL, (key, value) -> value);
  }

  /** Reports the value instances that only one of the maps has. If one derives from the other, each change costs O(log n). */
  public void forEachDifference(OrderedMap<V> other, Consumer<V> different) {
    TreeDifference.forEach(root, other.root, different);
  }

  /** All keys, in order. */
  public Collection<String> keys() {
    return new Values<>(this, "", null, (key, value) -> key);
  }

  /**
   * The values of the given keys, which must be sorted and all present. Many keys cost one iteration, few keys one search each.
   */
  public Iterator<V> valuesAt(Collection<String> keys) {
    boolean few = (long) keys.size() * SEARCH_COST < size();
    return few ? new Search<>(this, keys.iterator()) : new Merge<>(this, keys.iterator());
  }

  /** Iterates over all entries in order, mapped by the function. */
  <R> Iterator<R> walk(BiFunction<String, V, R> result) {
    return new Walk<>(root, "", null, result);
  }

  /** The height of the tree: the most steps that get and with take. */
  int depth() {
    return Node.depth(root);
  }

  /** The number of keys less than this one; the size of the map for null. */
  private int rank(String key) {
    if (key == null) {
      return size();
    }
    int rank = 0;
    Node<V> node = root;
    while (node != null) {
      if (key.compareTo(node.key) <= 0) {
        node = node.left;
      } else {
        rank += Node.size(node.left) + 1;
        node = node.right;
      }
    }
    return rank;
  }

  /** A lazy view of the keys from one (included) to another (not included; null for no end). */
  private static final class Values<V, R> extends AbstractCollection<R> {

    private final OrderedMap<V> map;
    private final String from;
    private final String to;
    private final BiFunction<String, V, R> result;

    Values(OrderedMap<V> map, String from, String to, BiFunction<String, V, R> result) {
      this.map = map;
      this.from = from;
      this.to = to;
      this.result = result;
    }

    @Override
    public Iterator<R> iterator() {
      return new Walk<>(map.root, from, to, result);
    }

    @Override
    public int size() {
      return from.isEmpty() && to == null ? map.size() : map.rank(to) - map.rank(from);
    }
  }

  /** The values of given keys, with one search per key. */
  private record Search<V>(OrderedMap<V> map, Iterator<String> keys) implements Iterator<V> {

    @Override
    public boolean hasNext() {
      return keys.hasNext();
    }

    @Override
    public V next() {
      return map.get(keys.next()).orElseThrow();
    }
  }

  /** The values of given keys, found by walking map and keys side by side. */
  private static final class Merge<V> implements Iterator<V> {

    private record Entry<V>(String key, V value) {}

    private final Iterator<Entry<V>> entries;
    private final Iterator<String> keys;

    Merge(OrderedMap<V> map, Iterator<String> keys) {
      this.entries = map.walk(Entry::new);
      this.keys = keys;
    }

    @Override
    public boolean hasNext() {
      return keys.hasNext();
    }

    @Override
    public V next() {
      String key = keys.next();
      Entry<V> entry = entries.next();
      while (!key.equals(entry.key())) {
        entry = entries.next();
      }
      return entry.value();
    }
  }

  /** Walks the nodes of a tree in order, from one key to another. */
  private static final class Walk<V, R> implements Iterator<R> {

    private final Node<V>[] path;
    private final String to;
    private final BiFunction<String, V, R> result;
    private int depth;

    @SuppressWarnings("unchecked")
    Walk(Node<V> root, String from, String to, BiFunction<String, V, R> result) {
      this.path = (Node<V>[]) new Node<?>[maxHeight(Node.size(root))];
      this.to = to;
      this.result = result;
      Node<V> node = root;
      while (node != null) {
        if (from.compareTo(node.key) <= 0) {
          path[depth++] = node;
          node = node.left;
        } else {
          node = node.right;
        }
      }
    }

    /** The balance keeps the height below 2.4 log2 n; this is a little more. */
    private static int maxHeight(int size) {
      return 2 + 3 * (Integer.SIZE - Integer.numberOfLeadingZeros(size));
    }

    @Override
    public boolean hasNext() {
      return depth > 0 && (to == null || path[depth - 1].key.compareTo(to) < 0);
    }

    @Override
    public R next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      Node<V> current = path[--depth];
      for (Node<V> node = current.right; node != null; node = node.left) {
        path[depth++] = node;
      }
      return result.apply(current.key, current.value);
    }
  }
}
