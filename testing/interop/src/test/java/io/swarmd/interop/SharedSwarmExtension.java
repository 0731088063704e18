package io.swarmd.interop;

import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Passes the parts of a swarm that {@link SharedSwarms} keeps to tests, as parameters. Skips them if no machine can run. */
public abstract class SharedSwarmExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {

  /** A running swarm, and the objects that tests can have as parameters. */
  public record Started(AutoCloseable swarm, List<Object> parameters) implements AutoCloseable {
    @Override
    public void close() throws Exception {
      swarm.close();
    }
  }

  private final Set<Class<?>> parameterTypes;

  protected SharedSwarmExtension(Class<?>... parameterTypes) {
    this.parameterTypes = Set.of(parameterTypes);
  }

  /** Starts the swarm, for the first parameter that needs it. */
  protected abstract Started start(Class<?> parameterType) throws IOException;

  @Override
  public void beforeAll(ExtensionContext context) {
    Machine.needPrograms();
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    SharedSwarms.leave(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameterTypes.contains(parameter.getParameter().getType());
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    Started started = SharedSwarms.get(context, Started.class, () -> {
      try {
        return start(type);
      } catch (IOException failure) {
        throw new UncheckedIOException(failure);
      }
    });
    return started.parameters().stream().filter(type::isInstance).findFirst().orElseThrow();
  }
}
