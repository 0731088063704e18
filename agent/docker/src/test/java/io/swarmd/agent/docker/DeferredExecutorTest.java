package io.swarmd.agent.docker;

import static io.swarmd.testtools.Waits.TEST_SECONDS;
import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.hollow.HollowExecutor;
import io.swarmd.api.Task;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An Engine that starts after the node, with fake tasks. */
@Timeout(TEST_SECONDS)
class DeferredExecutorTest {

  private volatile int port;

  @BeforeEach
  void choosePort() {
    port = Ports.free();
  }

  private DeferredExecutor start(Optional<TaskExecutor> fallback) {
    return DeferredExecutor.start(() -> "tcp://127.0.0.1:" + port, fallback, () -> new HollowExecutor("containers", 1, 1));
  }

  /** A server that answers a ping. */
  private HttpServer engine() throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext("/_ping", exchange -> {
      exchange.sendResponseHeaders(200, 2);
      exchange.getResponseBody().write("OK".getBytes());
      exchange.close();
    });
    server.start();
    return server;
  }

  private static String host(TaskExecutor executor) {
    return executor.describe().join().getHostname();
  }

  @Test
  void nodeWithoutFallbackWaitsForEngine() throws IOException {
    try (DeferredExecutor late = start(Optional.empty())) {
      CompletableFuture<String> host = late.describe().thenApply(description -> description.getHostname());
      await().atMost(WAIT_TIMEOUT).until(late::isMissing);
      assertThat(host).isNotDone();
      assertThatThrownBy(() -> late.controller(Task.getDefaultInstance(), null)).hasMessageEndingWith("is not available yet");
      HttpServer engine = engine();
      await().atMost(WAIT_TIMEOUT).until(host::isDone);
      assertThat(host).isCompletedWithValue("containers");
      assertThat(late.isMissing()).isFalse();
      await().atMost(WAIT_TIMEOUT).until(() -> !late.isSearching());
      engine.stop(0);
    }
  }

  @Test
  void processNodeSwitchesToNewEngine() throws IOException {
    try (DeferredExecutor late = start(Optional.of(new HollowExecutor("processes", 1, 1)))) {
      await().atMost(WAIT_TIMEOUT).until(late::isMissing);
      assertThat(host(late)).isEqualTo("processes");
      HttpServer engine = engine();
      await().atMost(WAIT_TIMEOUT).until(() -> host(late).equals("containers"));
      engine.stop(0);
    }
  }

  /** Podman may be installed where Docker was expected. */
  @Test
  @Tag("podman-1")
  void findsEngineAtChangedAddress() throws IOException {
    try (DeferredExecutor late = start(Optional.of(new HollowExecutor("processes", 1, 1)))) {
      await().atMost(WAIT_TIMEOUT).until(late::isMissing);
      choosePort();
      HttpServer engine = engine();
      await().atMost(WAIT_TIMEOUT).until(() -> host(late).equals("containers"));
      engine.stop(0);
    }
  }

  @Test
  void stopsPollingAfterClose() {
    DeferredExecutor late = start(Optional.empty());
    await().atMost(WAIT_TIMEOUT).until(late::isMissing);
    late.close();
    await().atMost(WAIT_TIMEOUT).until(() -> !late.isSearching());
  }
}
