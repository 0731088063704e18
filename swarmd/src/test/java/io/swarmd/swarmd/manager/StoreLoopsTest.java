package io.swarmd.swarmd.manager;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.loop.EventLoop;
import io.swarmd.loop.RealEnvironment;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreLoopsTest {
  @Test
  void onlyAnErrorFailsTheStore() {
    CompletableFuture<Throwable> reported = new CompletableFuture<>();
    Error exhausted = new OutOfMemoryError("Java heap space");
    try (EventLoop loop = new StoreLoops(new RealEnvironment(), reported::complete).newLoop("store")) {
      loop.execute(() -> {
        throw new IllegalStateException("of one call");
      });
      loop.execute(() -> {
        throw exhausted;
      });

      assertThat(reported).succeedsWithin(WAIT_TIMEOUT).isSameAs(exhausted);
    }
  }
}
