package io.swarmd.gossip.wire;

/** The first byte of each message (docs/reference/gossip.md, 2.3). */
final class Type {

  static final int PING = 0;
  static final int INDIRECT_PING = 1;
  static final int ACK = 2;
  static final int SUSPECT = 3;
  static final int ALIVE = 4;
  static final int DEAD = 5;
  static final int PUSH_PULL = 6;
  static final int COMPOUND = 7;
  static final int USER = 8;
  static final int COMPRESSED = 9;
  static final int ENCRYPTED = 10;
  static final int NACK = 11;
  static final int CHECKED = 12;
  static final int ERROR = 13;

  private Type() {}
}
