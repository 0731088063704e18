package io.swarmd.interop.stack;

import io.swarmd.interop.SharedSwarmExtension;
import io.swarmd.interop.fixture.MachineSwarm;
import java.io.IOException;
import java.util.List;

/**
 * Provides a shop that all tests of a run share, on three machines without an Engine, all of which are managers. Each test must
 * leave it working and all machines up.
 */
final class SharedShop extends SharedSwarmExtension {

  /** Lock for tests of this shop, which run one after the other. */
  static final String LOCK = "the shop on machines without an Engine";

  private static final int MACHINES = 3;

  SharedShop() {
    super(Shop.class);
  }

  @Override
  protected Started start(Class<?> parameterType) throws IOException {
    Shop shop = new Shop(MachineSwarm.builder().managers(MACHINES).start(), "host");
    shop.deploy("1");
    shop.awaitOpen();
    return new Started(shop.machines(), List.of(shop));
  }
}
