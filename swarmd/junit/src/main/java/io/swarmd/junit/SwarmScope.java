package io.swarmd.junit;

import io.swarmd.embed.Swarm;
import io.swarmd.embed.SwarmBuilder;
import io.swarmd.embed.TaskRunner;
import java.lang.reflect.Constructor;
import java.util.Optional;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The tests that share a swarm.
 *
 * @param context of their class, or of a single test
 * @param builder starts the swarm on first use
 */
record SwarmScope(ExtensionContext context, SwarmBuilder builder) {

  private static final Namespace NAMESPACE = Namespace.create(SwarmExtension.class);

  /** JUnit closes it at the end of the context. This form also closes it before JUnit 5.13. */
  @SuppressWarnings("deprecation")
  private record Started(Swarm swarm) implements ExtensionContext.Store.CloseableResource, AutoCloseable {

    @Override
    public void close() {
      swarm.close();
    }
  }

  /** The scope of the nearest {@link WithSwarm}: on the method, its class, or an enclosing class. */
  static Optional<SwarmScope> annotated(ExtensionContext test) {
    for (Optional<ExtensionContext> at = Optional.of(test); at.isPresent(); at = at.get().getParent()) {
      ExtensionContext context = at.get();
      Optional<WithSwarm> found =
          context.getElement().flatMap(element -> AnnotationSupport.findAnnotation(element, WithSwarm.class));
      if (found.isPresent()) {
        return Optional.of(new SwarmScope(
            found.get().lifecycle() == Lifecycle.PER_METHOD ? method(test) : context, builder(found.get())));
      }
    }
    return Optional.empty();
  }

  private static ExtensionContext method(ExtensionContext test) {
    if (test.getTestMethod().isEmpty()) {
      throw new ParameterResolutionException("each test has its own swarm, so none is available here: declare it as a parameter "
          + "of the test, @BeforeEach or @AfterEach");
    }
    return test;
  }

  private static SwarmBuilder builder(WithSwarm annotation) {
    SwarmBuilder builder = Swarm.builder().managers(annotation.managers()).workers(annotation.workers());
    return annotation.runner() == TaskRunner.class ? builder : builder.runner(instantiate(annotation.runner()));
  }

  private static TaskRunner instantiate(Class<? extends TaskRunner> type) {
    try {
      Constructor<? extends TaskRunner> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return constructor.newInstance();
    } catch (ReflectiveOperationException impossible) {
      throw new ParameterResolutionException("runner: " + type.getName()
          + " cannot be instantiated: it needs a no-argument constructor, and must be static if nested",
          impossible);
    }
  }

  /** Returns the swarm, starting it on first use. */
  Swarm swarm() {
    // Keyed by context, because stores inherit the values of enclosing contexts.
    return context.getStore(NAMESPACE)
        .getOrComputeIfAbsent(context.getUniqueId(), name -> new Started(builder.start()), Started.class).swarm();
  }
}
