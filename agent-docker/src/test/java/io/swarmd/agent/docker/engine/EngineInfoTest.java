package io.swarmd.agent.docker.engine;

import static io.swarmd.testtools.Waits.PATIENCE;
import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class EngineInfoTest {

  @Test
  @Timeout(TEST_SECONDS)
  void nobodyAsksOnceItIsClosed() {
    AtomicInteger asking = new AtomicInteger();
    try (Engine nobody = new Engine("unix:///nonexistent/engine.sock")) {
      EngineInfo inquiry = new EngineInfo(nobody, work -> Thread.startVirtualThread(() -> {
        asking.incrementAndGet();
        work.run();
        asking.decrementAndGet();
      }));
      await().atMost(PATIENCE).until(() -> asking.get() > 0);
      inquiry.close();
      await().atMost(PATIENCE).until(() -> asking.get() == 0);
    }
  }
}
