package io.swarmd.gossip.member;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.wire.Address;
import java.util.Optional;

/** Callbacks of the layer above the membership protocol. Its messages are piggybacked on the protocol's. */
public interface Delegate {

  /** A member has joined, or is back. */
  void joined(String name, Address address);

  /** A member stopped responding. */
  void failed(String name);

  /** A member has left, or another has replaced it. */
  void left(String name);

  /** Others declared this member dead and dropped its state. */
  void declaredDead();

  /** A message that does not concern membership. */
  void received(ByteString content);

  /** The state to send to another member in a full exchange. */
  ByteString state(boolean join);

  /** Merges the state received in a full exchange. Returns the name of the sender. */
  Optional<String> merge(ByteString state);
}
