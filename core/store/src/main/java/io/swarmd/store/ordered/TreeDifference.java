package io.swarmd.store.ordered;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** Walks two trees in order, and skips the subtrees that they share. */
final class TreeDifference {

  /** A whole subtree, or only the entry at its root. */
  private record Part<V>(Node<V> node, boolean isWhole) {

    int weight() {
      return isWhole ? Node.size(node) : 0;
    }
  }

  private TreeDifference() {}

  static <V> void forEach(Node<V> oneRoot, Node<V> otherRoot, Consumer<V> different) {
    Deque<Part<V>> one = new ArrayDeque<>();
    Deque<Part<V>> other = new ArrayDeque<>();
    push(one, oneRoot);
    push(other, otherRoot);
    while (!one.isEmpty() && !other.isEmpty()) {
      Part<V> first = one.peek();
      Part<V> second = other.peek();
      boolean areEntries = !first.isWhole() && !second.isWhole();
      if (first.equals(second) || (areEntries && isSameEntry(first.node(), second.node()))) {
        one.pop();
        other.pop();
      } else if (areEntries) {
        advance(first.node().key.compareTo(second.node().key) <= 0 ? one : other, different);
      } else {
        advance(first.weight() >= second.weight() ? one : other, different);
      }
    }
    while (!one.isEmpty() || !other.isEmpty()) {
      advance(one.isEmpty() ? other : one, different);
    }
  }

  private static <V> boolean isSameEntry(Node<V> one, Node<V> other) {
    return one.value == other.value && one.key.equals(other.key);
  }

  /** Splits the next subtree, or reports the next entry. */
  private static <V> void advance(Deque<Part<V>> parts, Consumer<V> different) {
    Part<V> next = parts.pop();
    if (next.isWhole()) {
      push(parts, next.node().right);
      parts.push(new Part<>(next.node(), false));
      push(parts, next.node().left);
    } else {
      different.accept(next.node().value);
    }
  }

  private static <V> void push(Deque<Part<V>> parts, Node<V> tree) {
    if (tree != null) {
      parts.push(new Part<>(tree, true));
    }
  }
}
