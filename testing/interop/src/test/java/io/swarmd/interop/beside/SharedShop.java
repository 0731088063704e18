package io.swarmd.interop.beside;

import io.swarmd.interop.SharedSwarmExtension;
import io.swarmd.interop.fixture.MachineSwarm;
import io.swarmd.interop.fixture.PythonImage;
import io.swarmd.interop.fixture.TaskExecutor;
import io.swarmd.interop.stack.Shop;
import java.io.IOException;
import java.util.List;

/**
 * Provides a shop that all tests of a run share. Its tasks are containers on three machines with an Engine, all of which are
 * managers. Each test must leave it working and all machines up.
 */
final class SharedShop extends SharedSwarmExtension {

  /** Lock for tests of this shop, which run one after the other. */
  static final String LOCK = "the shop on machines with an Engine";

  /** The Engine on this machine stops its containers when it stops; the others keep them running. */
  static final String STOPS_CONTAINERS = "m3";

  private static final int MACHINES = 3;

  SharedShop() {
    super(Shop.class);
  }

  @Override
  protected Started start(Class<?> parameterType) throws IOException {
    Shop shop = new Shop(MachineSwarm.builder().managers(MACHINES).executor(TaskExecutor.containers("--live-restore"))
        .executorOn(STOPS_CONTAINERS, TaskExecutor.containers()).start(), PythonImage.NAME);
    shop.deploy("1");
    shop.awaitOpen();
    return new Started(shop.machines(), List.of(shop));
  }
}
