package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.wire.proto.GossipMessage;
import io.swarmd.gossip.wire.proto.NetworkEvent;
import java.util.Set;

/**
 * A member's view of the networks.
 *
 * @param localName its name
 * @param networkClock for joins and leaves
 * @param tableClock for rows
 */
record NetworkView(String localName, LamportClock networkClock, LamportClock tableClock, Attachments attachments, Rows rows) {

  NetworkView(String localName) {
    this(localName, new LamportClock(), new LamportClock(), new Attachments(), new Rows());
  }

  boolean hasJoined(String network) {
    return attachments.has(network, localName);
  }

  /** The networks this member takes part in. */
  Set<String> joinedNetworks() {
    return attachments.of(localName);
  }

  /** Creates the message that a member is on a network, or has left it. */
  ByteString attachment(String network, String member) {
    NetworkEvent.Type type = attachments.has(network, member) ? NetworkEvent.Type.JOIN : NetworkEvent.Type.LEAVE;
    return Envelope.of(GossipMessage.Type.NETWORK_EVENT, NetworkEvent.newBuilder().setType(type)
        .setLTime(attachments.time(network, member)).setNodeName(member).setNetworkId(network).build());
  }
}
