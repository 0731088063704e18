package io.swarmd.dispatcher.image;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.swarmd.api.Node;
import io.swarmd.api.NodeStatus;
import io.swarmd.api.v1.ImageCall;
import io.swarmd.dispatcher.connection.NodeRpc;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends one call about images to one or many nodes.
 *
 * @param <T> the type of the answer
 */
record NodeQuery<T extends Message>(ImageCall call, Parser<T> answers, Duration limit) {

  /** A manager has a thousand calls to nodes open at most. */
  private static final int AT_ONCE = 100;

  /** The ready nodes that run containers, without Docker Engines, which do not know the call. */
  static List<Node> askable(StoreView view) {
    return view.all(Table.NODE).stream().filter(NodeQuery::isAskable).toList();
  }

  static boolean isAskable(Node node) {
    return node.getStatus().getState() == NodeStatus.State.READY && NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE
        && !NetworkCarrier.runsProcesses(node.getDescription());
  }

  CompletableFuture<T> ask(String nodeId, ImageCalls nodes) {
    return nodes.ask(nodeId, call, limit).thenApply(answer -> NodeRpc.parse(answers, answer));
  }

  /** What a node answered, or why it did not. */
  record Outcome<T>(T answer, Throwable failure) {

    boolean isAnswer() {
      return failure == null;
    }
  }

  /** Asks many nodes; completes when each has answered or failed. */
  CompletableFuture<Map<String, Outcome<T>>> askAll(Collection<String> nodeIds, ImageCalls nodes) {
    Round<T> round = new Round<>(this, nodes, nodeIds);
    for (int begun = 0; begun < Math.min(AT_ONCE, nodeIds.size()); begun++) {
      round.askNext();
    }
    return round.all;
  }

  private static final class Round<T extends Message> {

    private final NodeQuery<T> query;
    private final ImageCalls nodes;
    private final Queue<String> waiting;
    private final AtomicInteger outstanding;
    private final Map<String, Outcome<T>> outcomes = new LinkedHashMap<>();
    private final CompletableFuture<Map<String, Outcome<T>>> all = new CompletableFuture<>();

    Round(NodeQuery<T> query, ImageCalls nodes, Collection<String> nodeIds) {
      this.query = query;
      this.nodes = nodes;
      this.waiting = new ArrayDeque<>(nodeIds);
      this.outstanding = new AtomicInteger(nodeIds.size());
      if (nodeIds.isEmpty()) {
        all.complete(Map.of());
      }
    }

    void askNext() {
      String nodeId;
      synchronized (this) {
        nodeId = waiting.poll();
      }
      if (nodeId != null) {
        query.ask(nodeId, nodes).whenComplete((answer, failure) -> answered(nodeId, new Outcome<>(answer, failure)));
      }
    }

    private void answered(String nodeId, Outcome<T> outcome) {
      synchronized (this) {
        outcomes.put(nodeId, outcome);
      }
      if (outstanding.decrementAndGet() == 0) {
        all.complete(outcomes);
      } else {
        askNext();
      }
    }
  }
}
