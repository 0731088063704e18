package io.swarmd.gossip.member;

import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Message.Alive;
import io.swarmd.gossip.wire.Message.Dead;
import io.swarmd.gossip.wire.Message.Health;
import io.swarmd.gossip.wire.Message.KnownMember;
import io.swarmd.gossip.wire.Message.Suspect;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which members are alive, suspect, dead or gone, and applies received changes (docs/reference/gossip.md, 2.4). */
final class MemberStates {

  private static final Logger log = LoggerFactory.getLogger(MemberStates.class);
  private static final Duration GOSSIP_TO_DEAD = Duration.ofSeconds(30);

  /** A suspected member, with the timer that declares it dead. */
  private static final class SuspectedMember {

    final Suspicion suspicion;
    final long beganNanos;
    Timer deathTimer = () -> {};

    SuspectedMember(Suspicion suspicion, long beganNanos) {
      this.suspicion = suspicion;
      this.beganNanos = beganNanos;
    }
  }

  private final Environment environment;
  private final EventLoop loop;
  private final OwnState ownState;
  private final Roster roster;
  private final GossipQueue gossipQueue;
  private final Delegate delegate;
  private final Consumer<Address> onReturn;
  private final Consumer<Contact> onAddressConflict;
  private final Map<String, SuspectedMember> suspects = new HashMap<>();

  /**
   * @param onReturn called for failed members that are back, to exchange state
   * @param onAddressConflict called for a member when another reports the same address: one of the two is outdated
   */
  MemberStates(Environment environment, EventLoop loop, OwnState ownState, Roster roster, GossipQueue gossipQueue,
      Delegate delegate,
      Consumer<Address> onReturn, Consumer<Contact> onAddressConflict) {
    this.environment = environment;
    this.loop = loop;
    this.ownState = ownState;
    this.roster = roster;
    this.gossipQueue = gossipQueue;
    this.delegate = delegate;
    this.onReturn = onReturn;
    this.onAddressConflict = onAddressConflict;
  }

  static boolean isExpired(Contact contact, long nowNanos) {
    return !contact.present() && nowNanos - contact.sinceNanos() > GOSSIP_TO_DEAD.toNanos();
  }

  void alive(Alive update) {
    if (update.name().equals(ownState.name())) {
      if (mustRefute(update.incarnation()) && !update.equals(ownState.alive())) {
        refute(update.incarnation());
      }
      return;
    }
    Optional<Contact> known = roster.find(update.name());
    boolean moved = known.isPresent() && !known.get().address().equals(update.address());
    if (moved && known.get().health() != Health.LEFT) {
      log.warn("{} is reported at {} but known at {}: another cluster's member, or a wrong --advertise-addr", update.name(),
          update.address(), known.get().address());
    } else if (known.isEmpty() || moved || update.incarnation() > known.get().incarnation()) {
      Optional<Contact> former = roster.present(update.address()).filter(other -> !other.name().equals(update.name()));
      cancelSuspicion(update.name());
      set(update, Health.ALIVE);
      gossipQueue.add(update.name(), update);
      if (known.isEmpty() || !known.get().present()) {
        log.info("{} at {} joined", update.name(), update.address());
        delegate.joined(update.name(), update.address());
        known.ifPresent(lost -> onReturn.accept(update.address()));
      }
      former.ifPresent(onAddressConflict);
    }
  }

  /** Marks a member as left. A restarted process has a new name, so the old one never responds again. */
  void replaced(Contact former) {
    if (roster.find(former.name()).filter(Contact::present).isPresent()) {
      cancelSuspicion(former.name());
      set(former.alive(), Health.LEFT);
      delegate.left(former.name());
    }
  }

  void suspect(Suspect update) {
    if (update.name().equals(ownState.name())) {
      if (mustRefute(update.incarnation())) {
        refute(update.incarnation());
      }
      return;
    }
    Contact contact = roster.find(update.name()).orElse(null);
    if (contact == null || !contact.present() || update.incarnation() < contact.incarnation()) {
      return;
    }
    SuspectedMember suspected = suspects.get(update.name());
    if (suspected == null) {
      suspected = new SuspectedMember(new Suspicion(update.from(), roster.size()), environment.monotonicNanos());
      suspects.put(update.name(), suspected);
      set(contact.alive(), Health.SUSPECT);
    } else if (!suspected.suspicion.confirm(update.from())) {
      return;
    }
    gossipQueue.add(update.name(), update);
    suspected.deathTimer.cancel();
    Duration passed = Duration.ofNanos(environment.monotonicNanos() - suspected.beganNanos);
    suspected.deathTimer = loop.schedule(suspected.suspicion.timeout().minus(passed),
        () -> dead(new Dead(update.name(), contact.incarnation(), ownState.name())));
  }

  void dead(Dead update) {
    if (update.name().equals(ownState.name())) {
      if (mustRefute(update.incarnation())) {
        refute(update.incarnation());
        delegate.declaredDead();
      }
      return;
    }
    Contact contact = roster.find(update.name()).orElse(null);
    if (contact == null || !contact.present() || update.incarnation() < contact.incarnation()) {
      return;
    }
    cancelSuspicion(update.name());
    set(new Alive(update.name(), contact.address(), update.incarnation(), contact.alive().meta(), contact.alive().versions()),
        update.left() ? Health.LEFT : Health.DEAD);
    gossipQueue.add(update.name(), update);
    if (update.left()) {
      log.info("{} at {} left", update.name(), contact.address());
      delegate.left(update.name());
    } else {
      log.warn("{} at {} does not respond", update.name(), contact.address());
      delegate.failed(update.name());
    }
  }

  /** Whether the message concerns the current incarnation of this member, and has not been refuted yet. */
  private boolean mustRefute(long incarnation) {
    return incarnation >= ownState.alive().incarnation() && !ownState.isLeaving();
  }

  /**
   * Merges the member list of another member. Members that it declares dead are only suspected here, so that they can refute
   * it.
   */
  void merge(List<KnownMember> all) {
    for (KnownMember known : all) {
      Alive member = known.member();
      switch (known.health()) {
        case ALIVE -> alive(member);
        case LEFT -> dead(new Dead(member.name(), member.incarnation(), member.name()));
        case SUSPECT -> suspect(new Suspect(member.name(), member.incarnation(), ownState.name()));
        case DEAD -> {
          if (member.name().equals(ownState.name())) {
            dead(new Dead(member.name(), member.incarnation(), ""));
          } else {
            suspect(new Suspect(member.name(), member.incarnation(), ownState.name()));
          }
        }
      }
    }
  }

  private void refute(long reported) {
    ownState.refute(reported);
    gossipQueue.add(ownState.name(), ownState.alive());
  }

  private void cancelSuspicion(String name) {
    SuspectedMember suspected = suspects.remove(name);
    if (suspected != null) {
      suspected.deathTimer.cancel();
    }
  }

  private void set(Alive alive, Health health) {
    roster.put(new Contact(alive, health, environment.monotonicNanos()));
  }

  /**
   * A member that did not answer, with the members that reported it. It has time to refute the suspicion. Each further report
   * shortens that time, so that a member with a bad connection cannot remove others alone (docs/reference/gossip.md, 2.4).
   */
  static final class Suspicion {

    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(4);
    private static final int MAX_TIMEOUT_MULTIPLIER = 6;
    private static final int EXPECTED_CONFIRMATIONS = 2;
    private static final int MIN_MEMBERS = EXPECTED_CONFIRMATIONS + 2;

    private final Set<String> reporters = new HashSet<>();
    private final int expectedConfirmations;
    private final Duration minTimeout;

    /** @param members the size of the cluster, including this member */
    Suspicion(String accuser, int members) {
      reporters.add(accuser);
      expectedConfirmations = members < MIN_MEMBERS ? 0 : EXPECTED_CONFIRMATIONS;
      minTimeout = Duration.ofMillis((long) (MIN_TIMEOUT.toMillis() * Math.max(1, Math.log10(members))));
    }

    /** Adds a report. Returns whether it is new and counts. */
    boolean confirm(String accuser) {
      return reporters.size() <= expectedConfirmations && reporters.add(accuser);
    }

    /** The time to refute the suspicion, from its beginning. */
    Duration timeout() {
      if (expectedConfirmations == 0) {
        return minTimeout;
      }
      double doubt = 1 - Math.log(reporters.size()) / Math.log(expectedConfirmations + 1.0);
      return minTimeout.plusMillis((long) (minTimeout.toMillis() * (MAX_TIMEOUT_MULTIPLIER - 1) * doubt));
    }
  }
}
