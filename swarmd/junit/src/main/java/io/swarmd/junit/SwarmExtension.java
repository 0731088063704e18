package io.swarmd.junit;

import com.github.dockerjava.api.DockerClient;
import io.grpc.Channel;
import io.swarmd.embed.Swarm;
import io.swarmd.embed.SwarmBuilder;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The JUnit extension behind {@link WithSwarm}. Register it by hand to use any swarm. A static field shares the swarm among the
 * tests of a class; otherwise each test gets a new one:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final SwarmExtension SWARM = SwarmExtension.of(Swarm.builder().runner(task -> print(task.image())));
 * }</pre>
 */
public final class SwarmExtension implements BeforeAllCallback, ParameterResolver {

  private static final Map<Class<?>, Function<Swarm, Object>> PARAMETERS =
      Map.of(Swarm.class, swarm -> swarm, DockerClient.class, Swarm::docker, Channel.class, Swarm::control);

  /** The class whose tests share a swarm. Wrapped in a record, because JUnit closes stored values that are closeable. */
  private record Shared(ExtensionContext context) {}

  private final Optional<SwarmBuilder> builder;

  /** For {@link WithSwarm}. */
  SwarmExtension() {
    this(Optional.empty());
  }

  private SwarmExtension(Optional<SwarmBuilder> builder) {
    this.builder = builder;
  }

  /** Provides tests with swarms started by the builder. */
  public static SwarmExtension of(SwarmBuilder builder) {
    return new SwarmExtension(Optional.of(builder));
  }

  /** Called only if the field is static; called again for nested classes, which inherit the outer class's value. */
  @Override
  public void beforeAll(ExtensionContext context) {
    store(context).getOrComputeIfAbsent(Shared.class, type -> new Shared(context));
  }

  private ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(SwarmExtension.class, this));
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return PARAMETERS.containsKey(parameter.getParameter().getType());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    SwarmScope scope = builder.map(given -> new SwarmScope(
            store(context).getOrDefault(Shared.class, Shared.class, new Shared(context)).context(), given))
        .orElseGet(() -> SwarmScope.annotated(context).orElseThrow(() ->
            new ParameterResolutionException("no swarm is configured here: annotate the class or the method with @WithSwarm")));
    return PARAMETERS.get(parameter.getParameter().getType()).apply(scope.swarm());
  }
}
