package io.swarmd.gossip.member;

import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Message.Alive;
import io.swarmd.gossip.wire.Message.Health;
import io.swarmd.gossip.wire.Message.KnownMember;

/**
 * The last known state of another member.
 *
 * @param sinceNanos when its health last changed
 */
record Contact(Alive alive, Health health, long sinceNanos) {

  String name() {
    return alive.name();
  }

  Address address() {
    return alive.address();
  }

  long incarnation() {
    return alive.incarnation();
  }

  /** Whether it counts as a member: alive, or only suspected to have failed. */
  boolean present() {
    return health == Health.ALIVE || health == Health.SUSPECT;
  }

  KnownMember known() {
    return new KnownMember(alive, health);
  }
}
