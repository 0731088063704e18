package io.swarmd.agent.docker.engine;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class EngineInfoTest {

  /** A zero timeout simulates a machine that is too slow to fail in time. */
  @Test
  void onlyASocketWithAListenerCountsAsAnEngineThatIsStarting(@TempDir Path directory) throws IOException {
    Path socket = directory.resolve("engine.sock");
    try (Engine engine = new Engine("unix://" + socket)) {
      assertThatIllegalStateException().isThrownBy(() -> EngineInfo.requirePresence(engine, Duration.ZERO));

      ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket)).close();
      assertThatIllegalStateException().isThrownBy(() -> EngineInfo.requirePresence(engine, Duration.ZERO));

      Files.delete(socket);
      try (var _ = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket))) {
        assertThatNoException().isThrownBy(() -> EngineInfo.requirePresence(engine, Duration.ZERO));
      }
    }
  }

  @Test
  @Timeout(TEST_SECONDS)
  void stopsPollingAfterClose() {
    AtomicInteger asking = new AtomicInteger();
    try (Engine nobody = new Engine("unix:///nonexistent/engine.sock")) {
      EngineInfo inquiry = new EngineInfo(nobody, work -> Thread.startVirtualThread(() -> {
        asking.incrementAndGet();
        work.run();
        asking.decrementAndGet();
      }));
      await().atMost(WAIT_TIMEOUT).until(() -> asking.get() > 0);
      inquiry.close();
      await().atMost(WAIT_TIMEOUT).until(() -> asking.get() == 0);
    }
  }
}
