package io.swarmd.gossip.networkdb;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.swarmd.gossip.wire.proto.CompoundMessage;
import io.swarmd.gossip.wire.proto.CompoundMessage.SimpleMessage;
import io.swarmd.gossip.wire.proto.GossipMessage;
import java.util.List;

/** Wraps a message together with its type. */
final class Envelope {

  private Envelope() {}

  static ByteString of(GossipMessage.Type type, MessageLite message) {
    return GossipMessage.newBuilder().setType(type).setData(message.toByteString()).build().toByteString();
  }

  /** @param messages each already wrapped with its type */
  static ByteString compoundOf(List<ByteString> messages) {
    CompoundMessage.Builder compound = CompoundMessage.newBuilder();
    messages.forEach(message -> compound.addMessages(SimpleMessage.newBuilder().setPayload(message)));
    return of(GossipMessage.Type.COMPOUND, compound.build());
  }
}
