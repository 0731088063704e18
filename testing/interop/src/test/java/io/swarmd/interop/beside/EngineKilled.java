package io.swarmd.interop.beside;

import io.swarmd.interop.stack.ExplainedFault;
import io.swarmd.interop.stack.RandomFault;
import io.swarmd.interop.stack.Shop;
import io.swarmd.testtools.engine.Engine;
import java.util.List;
import java.util.Random;

/** Kills an Engine and starts it again. Its containers keep running, so no request may fail. */
record EngineKilled() implements RandomFault {

  @Override
  public List<ExplainedFault> inject(Shop shop, Random random) {
    List<Engine> all = shop.machines().nodes().stream().map(shop.machines()::engineOf).toList();
    Engine engine = all.get(random.nextInt(all.size()));
    engine.kill();
    engine.start();
    shop.machines().awaitReady();
    shop.awaitOpen();
    return List.of();
  }

  @Override
  public String toString() {
    return "ENGINE_KILLED";
  }
}
