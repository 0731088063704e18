package io.swarmd.gossip.wire;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/** The messages of the membership protocol (docs/reference/gossip.md, 2.3). Sequence numbers match responses to requests. */
public sealed interface Message {

  /**
   * Checks whether a member is alive.
   *
   * @param target its name; other members at its address ignore the ping
   * @param source where to send the ack; empty for the sender's address
   */
  record Ping(long number, String target, String sourceName, Optional<Address> source) implements Message {}

  /**
   * Requests a ping of another member.
   *
   * @param nack whether to send a NACK if that member does not respond
   */
  record IndirectPing(long number, String target, Address targetAddress, boolean nack, String sourceName,
      Optional<Address> source) implements Message {}

  /** The response to a ping. */
  record Ack(long number) implements Message {}

  /** The target of an indirect ping did not respond. */
  record Nack(long number) implements Message {}

  /** The address of a live member. Only the member itself raises its incarnation; the highest is the latest. */
  record Alive(String name, Address address, long incarnation, ByteString meta, ByteString versions) implements Message {}

  /** A member failed another member's probe. */
  record Suspect(String name, long incarnation, String from) implements Message {}

  /** A member failed. If it is the sender itself, it left. */
  record Dead(String name, long incarnation, String from) implements Message {

    public boolean left() {
      return name.equals(from);
    }
  }

  /** A message of the layer above, about networks. */
  record User(ByteString content) implements Message {}

  /**
   * A member's full state, over TCP. The receiver responds with its own.
   *
   * @param join whether the members are joining each other
   * @param networks the members of each network
   */
  record PushPull(boolean join, List<KnownMember> members, ByteString networks) implements Message {}

  /** The other member could not process a TCP message. */
  record ErrorResponse(String reason) implements Message {}

  /** The state of a member as another one knows it. */
  record KnownMember(Alive member, Health health) {}

  /** The health of a member. */
  enum Health {
    ALIVE(0),
    SUSPECT(1),
    DEAD(2),
    LEFT(3);

    /** The number in messages. */
    final int number;

    Health(int number) {
      this.number = number;
    }
  }
}
