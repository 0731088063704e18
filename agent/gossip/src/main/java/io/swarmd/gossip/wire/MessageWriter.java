package io.swarmd.gossip.wire;

import io.swarmd.gossip.wire.Message.Ack;
import io.swarmd.gossip.wire.Message.Alive;
import io.swarmd.gossip.wire.Message.Dead;
import io.swarmd.gossip.wire.Message.ErrorResponse;
import io.swarmd.gossip.wire.Message.IndirectPing;
import io.swarmd.gossip.wire.Message.KnownMember;
import io.swarmd.gossip.wire.Message.Nack;
import io.swarmd.gossip.wire.Message.Ping;
import io.swarmd.gossip.wire.Message.PushPull;
import io.swarmd.gossip.wire.Message.Suspect;
import io.swarmd.gossip.wire.Message.User;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Encodes messages. Fields are sorted by name, as in messages from Engines. */
public final class MessageWriter {

  private MessageWriter() {}

  /** Returns the UDP format. */
  public static byte[] datagram(Message message) {
    return message instanceof User user ? new Packer(Type.USER).raw(user.content().toByteArray()).toBytes() : write(message);
  }

  /** Returns the TCP format. */
  public static byte[] stream(Message message) {
    return message instanceof User user ? new Packer(Type.USER).map(1).put("UserMsgLen", user.content().size())
        .raw(user.content().toByteArray()).toBytes() : write(message);
  }

  private static byte[] write(Message message) {
    return (switch (message) {
      case Ping ping -> source(new Packer(Type.PING).map(5).put("Node", ping.target()).put("SeqNo", ping.number()),
          ping.sourceName(), ping.source());
      case IndirectPing ping -> source(new Packer(Type.INDIRECT_PING).map(8).put("Nack", ping.nack()).put("Node", ping.target())
          .put("Port", ping.targetAddress().port()).put("SeqNo", ping.number()), ping.sourceName(), ping.source())
          .put("Target", ping.targetAddress().ip().bytes());
      case Ack ack -> new Packer(Type.ACK).map(2).putNil("Payload").put("SeqNo", ack.number());
      case Nack nack -> new Packer(Type.NACK).map(1).put("SeqNo", nack.number());
      case Alive alive -> member(new Packer(Type.ALIVE).map(6), "Node", alive, Optional.empty());
      case Suspect suspect -> accusation(Type.SUSPECT, suspect.from(), suspect.incarnation(), suspect.name());
      case Dead dead -> accusation(Type.DEAD, dead.from(), dead.incarnation(), dead.name());
      case PushPull state -> pushPull(state);
      case ErrorResponse refusal -> new Packer(Type.ERROR).map(1).put("Error", refusal.reason());
      case User user -> throw new IllegalArgumentException("user messages are encoded per transport");
    }).toBytes();
  }

  private static Packer source(Packer packer, String name, Optional<Address> source) {
    return packer.put("SourceAddr", source.map(address -> address.ip().bytes()).orElse(new byte[0]))
        .put("SourceNode", name).put("SourcePort", source.map(Address::port).orElse(0));
  }

  private static Packer accusation(int type, String from, long incarnation, String name) {
    return new Packer(type).map(3).put("From", from).put("Incarnation", incarnation).put("Node", name);
  }

  private static Packer member(Packer packer, String nameField, Alive member, Optional<Message.Health> health) {
    packer.put("Addr", member.address().ip().bytes()).put("Incarnation", member.incarnation())
        .put("Meta", member.meta().toByteArray()).put(nameField, member.name()).put("Port", member.address().port());
    health.ifPresent(state -> packer.put("State", state.number));
    return packer.put("Vsn", member.versions().toByteArray());
  }

  private static Packer pushPull(PushPull state) {
    Packer packer = new Packer(Type.PUSH_PULL).map(3).put("Join", state.join()).put("Nodes", state.members().size())
        .put("UserStateLen", state.networks().size());
    for (KnownMember known : state.members()) {
      member(packer.map(7), "Name", known.member(), Optional.of(known.health()));
    }
    return packer.raw(state.networks().toByteArray());
  }

  /** Writes MessagePack as specified before 2013, when strings and bytes had the same format (docs/reference/gossip.md, 2.3). */
  static final class Packer {

    private static final int FIXMAP = 0x80;
    private static final int FIXSTR = 0xA0;
    private static final int MAX_FIXSTR_LENGTH = 31;
    private static final int MAX_FIXINT = 0x7F;
    private static final int NIL = 0xC0;
    private static final int FALSE = 0xC2;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Starts a message of this type. */
    Packer(int type) {
      out.write(type);
    }

    /** @param entries at most 15 */
    Packer map(int entries) {
      out.write(FIXMAP | entries);
      return this;
    }

    Packer put(String key, byte[] value) {
      return bytes(key.getBytes(StandardCharsets.US_ASCII)).bytes(value);
    }

    Packer put(String key, String value) {
      return put(key, value.getBytes(StandardCharsets.UTF_8));
    }

    Packer put(String key, boolean value) {
      bytes(key.getBytes(StandardCharsets.US_ASCII));
      out.write(value ? FALSE + 1 : FALSE);
      return this;
    }

    Packer putNil(String key) {
      bytes(key.getBytes(StandardCharsets.US_ASCII));
      out.write(NIL);
      return this;
    }

    /** @param value from 0 to 2^32 - 1 */
    Packer put(String key, long value) {
      bytes(key.getBytes(StandardCharsets.US_ASCII));
      if (value <= MAX_FIXINT) {
        out.write((int) value);
      } else {
        sized(0xCC, value);
      }
      return this;
    }

    private Packer bytes(byte[] value) {
      if (value.length <= MAX_FIXSTR_LENGTH) {
        out.write(FIXSTR | value.length);
      } else if (value.length <= 0xFFFF) {
        number(0xDA, value.length, 2);
      } else {
        number(0xDB, value.length, 4);
      }
      return raw(value);
    }

    /** Writes the number in 1, 2 or 4 bytes, whichever is shortest. The three format codes follow each other. */
    private void sized(int firstForm, long value) {
      if (value <= 0xFF) {
        number(firstForm, value, 1);
      } else if (value <= 0xFFFF) {
        number(firstForm + 1, value, 2);
      } else {
        number(firstForm + 2, value, 4);
      }
    }

    private void number(int form, long value, int bytes) {
      out.write(form);
      for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
        out.write((int) (value >> shift));
      }
    }

    /** Appends bytes without a format code. */
    Packer raw(byte[] value) {
      out.writeBytes(value);
      return this;
    }

    byte[] toBytes() {
      return out.toByteArray();
    }
  }
}
