package io.swarmd.dispatcher;

import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.SessionMessage;
import io.swarmd.dispatcher.session.SessionContent;
import io.swarmd.dispatcher.session.SessionStream;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.model.access.Policy;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.group.ManagerGroup.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Sends session messages to the nodes: their node object, the managers, the network keys and the root certificates
 * (docs/reference/dispatch/sessions-and-assignments.md, 1.4). Runs on the dispatcher's loop.
 */
final class SessionUpdates {

  private static final Duration PORT_HANDOVER = Duration.ofSeconds(2);

  private final DispatcherContext context;
  private final NodeRegistry registry;
  private SessionContent content = SessionContent.NONE;

  SessionUpdates(DispatcherContext context, NodeRegistry registry) {
    this.context = context;
    this.registry = registry;
  }

  void clusterChanged(Cluster cluster) {
    content = content.withCluster(cluster);
    sendToAll();
  }

  void membersChanged(List<Member> members) {
    content = content.withMembers(members);
    sendToAll();
  }

  void sendToAll() {
    registry.all().forEach(this::send);
  }

  /** Sends the current state to all session streams of a node. */
  void send(NodeRecord record) {
    List<SessionStream> streams = record.sessionStreams();
    if (!streams.isEmpty()) {
      message(record).ifPresent(message -> streams.forEach(stream -> stream.offer(message)));
    }
  }

  /** Ends the node's streams; session streams get one last message. */
  void endStreams(NodeRecord record, Refusal why) {
    Optional<SessionMessage> last = record.sessionStreams().isEmpty() ? Optional.empty() : message(record);
    record.end(why, stream -> last.ifPresentOrElse(message -> stream.end(message, why), () -> stream.end(why)));
  }

  /** Creates a message from the latest committed state, so it is never older than an earlier message. */
  private Optional<SessionMessage> message(NodeRecord record) {
    StoreView view = context.store().view();
    Optional<Node> node = content.isSendable() ? view.get(Table.NODE, record.nodeId()) : Optional.empty();
    return node.map(found -> awaitsPort(record, found) ? content.withoutKeys().message(record.sessionId(), found)
        : content.message(record.sessionId(), found))
        .map(message -> message.toBuilder().setHasAccessPolicy(view.get(Table.RESOURCE, Policy.ID).isPresent())
            .setProbe(record.holder().probe()).build());
  }

  /**
   * Whether a Docker Engine must wait for its network keys. With the keys, it opens its gossip port, and does not try again if
   * the port is in use. On the machine of a manager, the manager uses the port, and releases it after it has seen the Engine's
   * node.
   */
  private boolean awaitsPort(NodeRecord record, Node node) {
    if (NetworkCarrier.of(node) != NetworkCarrier.DOCKER_ENGINE || !content.isManagers(node.getStatus().getAddr())) {
      return false;
    }
    if (record.gossipPortFree().isEmpty()) {
      record.gossipPortFree(false);
      context.loop().schedule(PORT_HANDOVER, () -> {
        record.gossipPortFree(true);
        send(record);
      });
    }
    return !record.gossipPortFree().orElseThrow();
  }
}
