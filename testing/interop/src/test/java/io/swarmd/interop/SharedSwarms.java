package io.swarmd.interop;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Keeps each shared swarm only while its tests run, because idle swarms take CPU time from all others. The test classes of a
 * swarm have the same {@link ResourceLock}. They run sequentially, and the last one stops the swarm.
 */
public final class SharedSwarms implements ClassOrderer {

  private static final ExtensionContext.Namespace SWARMS = ExtensionContext.Namespace.create(SharedSwarms.class);
  /** The number of classes that have yet to end, by lock. */
  private static final Map<String, Integer> USERS = new ConcurrentHashMap<>();

  /** JUnit's two threads begin at opposite ends of the list, so the swarms are put at both. */
  @Override
  public void orderClasses(ClassOrdererContext context) {
    List<String> uses = context.getClassDescriptors().stream().flatMap(test -> lock(test.getTestClass()).stream()).toList();
    USERS.clear();
    uses.forEach(lock -> USERS.merge(lock, 1, Integer::sum));
    List<String> locks = uses.stream().distinct().sorted().toList();
    context.getClassDescriptors().sort(Comparator.comparing((ClassDescriptor test) -> lock(test.getTestClass())
        .map(lock -> locks.indexOf(lock) + 1).map(place -> place % 2 == 0 ? place : -place).orElse(0))
        .thenComparing(test -> test.getTestClass().getName()));
  }

  private static Optional<String> lock(Class<?> test) {
    return Optional.ofNullable(test.getAnnotation(ResourceLock.class)).map(ResourceLock::value);
  }

  /** Returns the swarm of this test's lock, and starts it for the first test. */
  public static <T extends AutoCloseable> T get(ExtensionContext context, Class<T> kind, Supplier<T> start) {
    return context.getRoot().getStore(SWARMS)
        .getOrComputeIfAbsent(lock(context.getRequiredTestClass()).orElseThrow(), _ -> start.get(), kind);
  }

  /** Ends the swarm if no other class needs it. Otherwise it ends with the run. */
  public static void leave(ExtensionContext context) throws Exception {
    String lock = lock(context.getRequiredTestClass()).orElseThrow();
    if (USERS.merge(lock, -1, Integer::sum) == 0
        && context.getRoot().getStore(SWARMS).remove(lock) instanceof AutoCloseable swarm) {
      swarm.close();
    }
  }
}
