package io.swarmd.raftstore.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.raftstore.election.EarlyElection.Contacts;
import io.swarmd.raftstore.transport.Lease;
import io.swarmd.raftstore.transport.PeerId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ContactsTest {

  private static final PeerId LEADER = PeerId.parse("a1.node1");
  private static final Lease MAX_LEASE = new Lease(Duration.ofSeconds(1));

  private final Contacts contacts = new Contacts(MAX_LEASE);

  private Duration leaseLeft() {
    Contacts.Contact last = contacts.with(LEADER).orElseThrow();
    return Duration.ofNanos(last.leaseEndNanos() - last.lastContactNanos());
  }

  @Test
  void unreportedLeaseDefaultsToMaximum() {
    contacts.recordContact(LEADER);
    assertThat(leaseLeft()).isEqualTo(MAX_LEASE.expiry());
  }

  /** The lease may change when a manager is upgraded. */
  @Test
  void lastReportedLeaseApplies() {
    contacts.streamOpened(LEADER, MAX_LEASE);
    contacts.recordContact(LEADER);
    Lease own = new Lease(Duration.ofMillis(500));
    contacts.streamOpened(LEADER, own);
    contacts.recordContact(LEADER);
    assertThat(leaseLeft()).isEqualTo(own.expiry());
  }
}
