package io.swarmd.agent.access;

import io.swarmd.api.v1.RouteRequest;
import io.swarmd.api.v1.ServingProbe;
import io.swarmd.api.v1.ServingResult;
import io.swarmd.http.Closeables;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks what a task serves (docs/reference/dispatch/connections.md, 12.10). */
public final class ServingCheck {

  private static final Logger log = LoggerFactory.getLogger(ServingCheck.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private ServingCheck() {}

  /** Blocks for a few seconds at most. */
  public static ServingResult run(TaskAccess task, ServingProbe probe) {
    return task.listeningSockets().map(sockets -> run(sockets, probe, TIMEOUT)).orElse(ServingResult.getDefaultInstance());
  }

  static ServingResult run(ListeningSockets sockets, ServingProbe probe, Duration timeout) {
    Map<String, CompletableFuture<OptionalInt>> statuses = new HashMap<>();
    try {
      for (RouteRequest request : probe.getRequestsList()) {
        Optional<InetSocketAddress> address = sockets.addressOf(request.getPort());
        if (address.isPresent()) {
          statuses.put(request.getRoute(), send(request, sockets.namespace().socket(), address.get(), timeout));
        }
      }
    } catch (IOException denied) {
      log.debug("cannot enter the network namespace of a task", denied);
      // The namespace's file disappears when the task exits.
      return ServingResult.newBuilder().setKnown(Files.notExists(sockets.namespace().file())).build();
    }
    ServingResult.Builder result = ServingResult.newBuilder().setKnown(true).addAllPorts(sockets.ports());
    statuses.forEach((route, status) -> status.join().ifPresent(code -> result.putStatuses(route, code)));
    return result.build();
  }

  private static CompletableFuture<OptionalInt> send(
      RouteRequest request, SocketChannel socket, InetSocketAddress address, Duration timeout) {
    CompletableFuture<OptionalInt> status = new CompletableFuture<>();
    status.thenRun(() -> Closeables.closeQuietly(socket));
    Thread.ofVirtual().name("route-request").start(() -> {
      try {
        socket.connect(address);
        status.complete(OptionalInt.of(new StatusRequest(request, socket.socket()).send()));
      } catch (IOException | RuntimeException failure) {
        log.debug("no response for route {}", request.getRoute(), failure);
        status.complete(OptionalInt.empty());
      }
    });
    return status.completeOnTimeout(OptionalInt.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
  }
}
