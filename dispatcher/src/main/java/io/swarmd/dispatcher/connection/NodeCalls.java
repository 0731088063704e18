package io.swarmd.dispatcher.connection;

import io.grpc.Status;
import io.swarmd.api.v1.AskForConnectionRequest;
import io.swarmd.api.v1.ConnectionRequest;
import io.swarmd.dispatcher.stream.OpenStream;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.dispatcher.stream.StreamHandle;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.store.ordered.Multimaps;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Sends requests for connections to the nodes, during one leadership term (docs/reference/dispatch/connections.md, 12.2).
 * Thread-safe; its state belongs to one event loop.
 */
public final class NodeCalls implements AutoCloseable {

  static final Status REPLACED = Status.UNAVAILABLE.withDescription("the leader has changed");

  /** Not UNAVAILABLE, because followers would then repeat the request to the leader. */
  private static final Status ABSENT = Status.FAILED_PRECONDITION.withDescription(
      "the node has no session with the leader, or runs an earlier release of swarmd: try again, or upgrade it");

  private record Waiting(ConnectionRequest request, CompletableFuture<Void> sent) {}

  private final EventLoop loop;
  private final ConnectionLimits limits;
  private final Map<String, Outlet<ConnectionRequest>> listening = new HashMap<>();
  private final Map<String, List<Waiting>> waiting = new HashMap<>();

  /** @param term the leadership term */
  public NodeCalls(Environment environment, long term, ConnectionLimits limits) {
    this.loop = environment.newLoop("node-calls-" + term);
    this.limits = limits;
  }

  /** Opens the stream of a node and ends its earlier one. */
  OpenStream listen(String nodeId, Outlet<ConnectionRequest> outlet) {
    StreamHandle handle = new StreamHandle(loop);
    loop.execute(() -> {
      if (handle.isCancelled()) {
        return;
      }
      handle.bind(() -> { }, () -> listening.remove(nodeId, outlet));
      Outlet<ConnectionRequest> earlier = listening.put(nodeId, outlet);
      if (earlier != null) {
        earlier.complete();
      }
      List<Waiting> missed = waiting.remove(nodeId);
      if (missed != null) {
        missed.forEach(each -> send(outlet, each));
      }
    });
    return handle;
  }

  private static void send(Outlet<ConnectionRequest> node, Waiting wanted) {
    if (!wanted.sent().isDone()) {
      node.send(wanted.request());
      wanted.sent().complete(null);
    }
  }

  /** Completes when the request was sent to the node. Fails with a gRPC status if the node does not connect in time. */
  CompletableFuture<Void> requestConnection(AskForConnectionRequest request) {
    Waiting wanted = new Waiting(request.getRequest(), new CompletableFuture<>());
    loop.execute(() -> {
      Outlet<ConnectionRequest> node = listening.get(request.getNodeId());
      if (node != null) {
        send(node, wanted);
      } else {
        // After a change of leader, nodes need some time to connect.
        waiting.computeIfAbsent(request.getNodeId(), id -> new ArrayList<>()).add(wanted);
        loop.schedule(limits.connecting(), () -> timeOut(request.getNodeId(), wanted));
      }
    });
    return wanted.sent();
  }

  private void timeOut(String nodeId, Waiting wanted) {
    wanted.sent().completeExceptionally(ABSENT.asRuntimeException());
    Multimaps.remove(waiting, nodeId, wanted);
  }

  /** Ends all streams and waiting requests; nodes and callers turn to the next leader. */
  @Override
  public void close() {
    loop.execute(() -> {
      listening.values().forEach(Outlet::complete);
      waiting.values().forEach(all -> all.forEach(each -> each.sent().completeExceptionally(REPLACED.asRuntimeException())));
      loop.close();
    });
  }
}
