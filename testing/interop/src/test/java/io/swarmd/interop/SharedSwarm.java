package io.swarmd.interop;

import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides a swarm that all tests of a run share: either two Engines with three {@code swarmd} managers, or a swarm managed by
 * an Engine. Each test must leave all nodes up and no services. The tests are skipped if no Engine can run.
 */
final class SharedSwarm implements BeforeAllCallback, AfterAllCallback, ParameterResolver {

  /** Lock for tests that use the swarm with {@code swarmd} managers, which run one after the other. */
  static final String OURS = "a swarm of ours";
  /** Lock for tests that use the swarm managed by an Engine. */
  static final String STOCK = "an Engine's swarm";

  private static final int MANAGERS = 3;
  private static final int ENGINES = 2;

  private record Shared(AutoCloseable swarm) implements AutoCloseable {
    @Override
    public void close() throws Exception {
      swarm.close();
    }
  }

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
    Class<?> kind = parameter.getParameter().getType();
    return kind == EngineSwarm.class || kind == StockManager.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> kind = parameter.getParameter().getType();
    return SharedSwarms.get(context, Shared.class, () -> start(kind)).swarm();
  }

  private static Shared start(Class<?> kind) {
    try {
      return new Shared(kind == EngineSwarm.class ? EngineSwarm.start(MANAGERS, ENGINES) : StockManager.start());
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
