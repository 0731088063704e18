package io.swarmd.testtools;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Finds what an object keeps in memory, and through which fields. It follows the fields of our own classes and of protobuf
 * messages, and the JDK's collections. No other thread may change them meanwhile.
 */
public final class ObjectGraph {

  private static final List<String> FOLLOWED_PACKAGES = List.of("io.swarmd.", "com.google.protobuf.");
  private static final Map<Class<?>, List<Field>> FIELDS = new ConcurrentHashMap<>();

  private record Reached(Object object, Optional<Reached> from, String field) {

    String path() {
      return from.map(Reached::path).orElse("") + field;
    }
  }

  private final Object root;
  private final Predicate<Object> isSkipped;

  private ObjectGraph(Object root, Predicate<Object> isSkipped) {
    this.root = root;
    this.isSkipped = isSkipped;
  }

  public static ObjectGraph of(Object root) {
    return new ObjectGraph(root, _ -> false);
  }

  /** Leaves out these objects, and what only they refer to. */
  public ObjectGraph without(Predicate<Object> skipped) {
    return new ObjectGraph(root, isSkipped.or(skipped));
  }

  /** The shortest paths to the strings that contain this text. */
  public Set<String> pathsTo(String text) {
    return pathsTo(object -> object instanceof String string && string.contains(text));
  }

  /** The shortest paths to the wanted objects, such as {@code Scheduler.waiting.idle[].key}. */
  public Set<String> pathsTo(Predicate<Object> isWanted) {
    Set<String> paths = new TreeSet<>();
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Reached> open = new ArrayDeque<>(List.of(new Reached(root, Optional.empty(), root.getClass().getSimpleName())));
    while (!open.isEmpty()) {
      Reached next = open.remove();
      if (isWanted.test(next.object())) {
        paths.add(next.path());
        continue;
      }
      forEachReference(next.object(), (field, target) -> {
        if (target != null && !isSkipped.test(target) && seen.add(target)) {
          open.add(new Reached(target, Optional.of(next), field));
        }
      });
    }
    return paths;
  }

  private static void forEachReference(Object object, BiConsumer<String, Object> action) {
    elementsOf(object).forEach(element -> action.accept("[]", element));
    FIELDS.computeIfAbsent(object.getClass(), ObjectGraph::fieldsOf)
        .forEach(field -> action.accept("." + field.getName(), read(field, object)));
  }

  private static List<Field> fieldsOf(Class<?> actual) {
    List<Field> fields = new ArrayList<>();
    for (Class<?> type = actual; isFollowed(type); type = type.getSuperclass()) {
      Collections.addAll(fields, type.getDeclaredFields());
    }
    fields.removeIf(field -> Modifier.isStatic(field.getModifiers()) || field.getType().isPrimitive());
    fields.forEach(field -> field.setAccessible(true));
    return fields;
  }

  private static boolean isFollowed(Class<?> type) {
    return FOLLOWED_PACKAGES.stream().anyMatch(type.getName()::startsWith);
  }

  private static List<Object> elementsOf(Object object) {
    List<Object> elements = new ArrayList<>();
    switch (object) {
      case WeakHashMap<?, ?> weak -> elements.addAll(weak.values());
      case Map<?, ?> map -> {
        elements.addAll(map.keySet());
        elements.addAll(map.values());
      }
      case Collection<?> collection -> elements.addAll(collection);
      case Object[] array -> Collections.addAll(elements, array);
      case Optional<?> optional -> optional.ifPresent(elements::add);
      case AtomicReference<?> reference -> elements.add(reference.get());
      default -> { }
    }
    return elements;
  }

  private static Object read(Field field, Object object) {
    try {
      return field.get(object);
    } catch (IllegalAccessException closed) {
      throw new IllegalStateException(closed);
    }
  }
}
