package io.swarmd.interop.stack;

import io.swarmd.interop.SharedSwarms;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides a shop that all tests of a run share, on three machines without an Engine, all of which are managers. Each test must
 * leave it working and all machines up.
 */
final class SharedShop implements BeforeAllCallback, AfterAllCallback, ParameterResolver {

  /** Lock for tests of this shop, which run one after the other. */
  static final String LOCK = "the shop on machines without an Engine";

  private static final int MACHINES = 3;

  private record Shared(Shop shop) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      shop.machines().close();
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
    return parameter.getParameter().getType() == Shop.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return SharedSwarms.get(context, Shared.class, () -> new Shared(open())).shop();
  }

  private static Shop open() {
    try {
      Shop shop = new Shop(MachineSwarm.start(MACHINES, MACHINES), "host");
      shop.deploy("1");
      shop.awaitOpen();
      return shop;
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
