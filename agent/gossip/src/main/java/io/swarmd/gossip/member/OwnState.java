package io.swarmd.gossip.member;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Message.Alive;

/** What this member reports about itself. */
final class OwnState {

  /** Minimum, maximum and current version of the protocol and of the delegate's protocol. */
  private static final ByteString VERSIONS = ByteString.copyFrom(new byte[] {1, 5, 2, 0, 0, 0});

  private final String name;
  private final Address address;
  private long incarnation = 1;
  private boolean leaving;

  OwnState(String name, Address address) {
    this.name = name;
    this.address = address;
  }

  String name() {
    return name;
  }

  Address address() {
    return address;
  }

  Alive alive() {
    return new Alive(name, address, incarnation, ByteString.EMPTY, VERSIONS);
  }

  /** Chooses an incarnation newer than the reported one, to refute it. */
  void refute(long reported) {
    incarnation = Math.max(incarnation, reported) + 1;
  }

  void leave() {
    leaving = true;
  }

  boolean isLeaving() {
    return leaving;
  }
}
