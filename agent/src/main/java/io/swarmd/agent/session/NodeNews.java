package io.swarmd.agent.session;

import com.google.protobuf.ByteString;
import io.swarmd.api.Node;
import io.swarmd.api.SessionMessage;
import io.swarmd.api.WeightedPeer;
import java.util.List;
import java.util.Optional;

/**
 * The changes in a session message since the last one (dispatch sheet, 3.4).
 *
 * @param managers the managers that have an address; empty if the message names none
 * @param node present if it differs from the last one in more than its status
 * @param rootCa PEM; present if it has changed
 */
public record NodeNews(List<WeightedPeer> managers, Optional<Node> node, Optional<ByteString> rootCa) {

  /** What earlier messages contained. */
  record Known(Node node, ByteString rootCa) {

    static final Known NOTHING = new Known(Node.getDefaultInstance(), ByteString.EMPTY);

    NodeNews news(SessionMessage message) {
      List<WeightedPeer> managers =
          message.getManagersList().stream().filter(peer -> !peer.getPeer().getAddr().isEmpty()).toList();
      return new NodeNews(
          managers,
          Optional.of(message.getNode()).filter(received -> message.hasNode() && !bare(received).equals(bare(node))),
          Optional.of(message.getRootCA()).filter(received -> !received.isEmpty() && !received.equals(rootCa)));
    }

    Known with(NodeNews news) {
      return new Known(news.node.orElse(node), news.rootCa.orElse(rootCa));
    }

    private static Node bare(Node node) {
      return node.toBuilder().clearStatus().clearMeta().build();
    }
  }
}
