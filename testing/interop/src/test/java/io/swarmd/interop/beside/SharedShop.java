package io.swarmd.interop.beside;

import io.swarmd.interop.SharedSwarms;
import io.swarmd.interop.stack.MachineSwarm;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Engine;
import io.swarmd.testtools.engine.Machine;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides a shop that all tests of a run share. Its tasks are containers on three machines with an Engine, all of which are
 * managers. Each test must leave it working and all machines up.
 */
final class SharedShop implements BeforeAllCallback, AfterAllCallback, ParameterResolver {

  /** Lock for tests of this shop, which run one after the other. */
  static final String LOCK = "the shop on machines with an Engine";

  /** The Engine on this machine stops its containers when it stops; the others keep them running. */
  static final String ENDS_CONTAINERS = "m3";

  private static final int MACHINES = 3;

  private record Shared(Shop shop, Engines engines) implements AutoCloseable {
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
    return parameter.getParameter().getType() == Shop.class || parameter.getParameter().getType() == Engines.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Shared shared = SharedSwarms.get(context, Shared.class, SharedShop::open);
    return parameter.getParameter().getType() == Shop.class ? shared.shop() : shared.engines();
  }

  private static Shared open() {
    Engines engines = new Engines(machine ->
        machine.equals(ENDS_CONTAINERS) ? Engine.program() : Engine.program("--live-restore"));
    try {
      Shop shop = new Shop(MachineSwarm.start(MACHINES, MACHINES, engines), PythonImage.NAME);
      shop.deploy("1");
      shop.awaitOpen();
      return new Shared(shop, engines);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
