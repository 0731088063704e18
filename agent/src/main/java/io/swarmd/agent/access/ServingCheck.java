package io.swarmd.agent.access;

import io.swarmd.agent.access.StatusRequest.Response;
import io.swarmd.api.v1.RouteRequest;
import io.swarmd.api.v1.ServingProbe;
import io.swarmd.api.v1.ServingResult;
import io.swarmd.api.v1.ServingResult.Activity;
import io.swarmd.http.Closeables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks what a task serves (docs/reference/dispatch/connections.md, 12.10). */
public final class ServingCheck {

  private static final Logger log = LoggerFactory.getLogger(ServingCheck.class);
  /** The front page of a busy site takes seconds. Managers wait for 15 s. */
  private static final Duration TIMEOUT = Duration.ofSeconds(12);

  private ServingCheck() {}

  /** Blocks until the timeout at most. */
  public static ServingResult run(TaskAccess task, ServingProbe probe) {
    Optional<ListeningSockets> sockets = task.listeningSockets();
    if (sockets.isEmpty()) {
      return ServingResult.getDefaultInstance();
    }
    ServingResult result = run(sockets.get(), probe, TIMEOUT);
    if (!probe.getMeasuresWork() || result.getActivity() == Activity.EXITED) {
      return result;
    }
    return result.toBuilder().setWork(ProcessActivity.work(sockets.get().pid()).mergeFrom(task.networkWork())).build();
  }

  static ServingResult run(ListeningSockets sockets, ServingProbe probe, Duration timeout) {
    Map<String, CompletableFuture<Optional<Response>>> responses = new HashMap<>();
    try {
      for (RouteRequest request : probe.getRequestsList()) {
        Optional<InetSocketAddress> listener = sockets.listenerOn(request.getPort());
        if (listener.isPresent()) {
          responses.put(request.getRoute(), send(request, sockets.namespace().socket(), listener.get(), timeout));
        }
      }
    } catch (IOException denied) {
      log.debug("cannot enter the network namespace of a task", denied);
      // The namespace's file disappears when the task exits.
      return ServingResult.newBuilder().setKnown(Files.notExists(sockets.namespace().file())).build();
    }
    ServingResult.Builder result = ServingResult.newBuilder().setKnown(true).addAllPorts(sockets.ports());
    if (probe.getRequestsCount() == 0) {
      result.addAllClients(sockets.clients()).setActivity(ProcessActivity.of(sockets.pid()));
    }
    responses.forEach((key, pending) -> pending.join().ifPresent(response -> {
      result.putStatuses(key, response.status());
      if (!response.body().isEmpty()) {
        result.putBodies(key, response.body());
      }
    }));
    return result.build();
  }

  private static CompletableFuture<Optional<Response>> send(
      RouteRequest request, SocketChannel socket, InetSocketAddress listener, Duration timeout) {
    CompletableFuture<Optional<Response>> response = new CompletableFuture<>();
    response.thenRun(() -> Closeables.closeQuietly(socket));
    Thread.ofVirtual().name("route-request").start(() -> {
      try {
        socket.connect(listener.getAddress().isAnyLocalAddress()
            ? new InetSocketAddress(ownAddress(socket, request.getAddressesList()), listener.getPort()) : listener);
        Socket connection = request.getTls() ? ProbeTls.handshake(socket.socket(), request.getHost()) : socket.socket();
        response.complete(Optional.of(new StatusRequest(request, connection).send()));
      } catch (IOException | RuntimeException failure) {
        log.debug("no response for {}", request.getRoute(), failure);
        response.complete(Optional.empty());
      }
    });
    return response.completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Programs may treat callers on loopback differently from their clients. Binding shows whether the task has an address: a
   * process without a network of its own has none of those that managers have given it.
   */
  private static InetAddress ownAddress(SocketChannel socket, List<String> addresses) {
    for (String text : addresses) {
      try {
        InetAddress address = InetAddress.ofLiteral(text);
        socket.bind(new InetSocketAddress(address, 0));
        return address;
      } catch (IOException | IllegalArgumentException foreign) {
        log.trace("the task does not have the address {}", text, foreign);
      }
    }
    return InetAddress.ofLiteral("127.0.0.1");
  }
}
