package io.swarmd.gossip.member;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Envelopes;
import io.swarmd.gossip.wire.Message;
import io.swarmd.gossip.wire.Message.Ack;
import io.swarmd.gossip.wire.Message.Alive;
import io.swarmd.gossip.wire.Message.Dead;
import io.swarmd.gossip.wire.Message.ErrorResponse;
import io.swarmd.gossip.wire.Message.Health;
import io.swarmd.gossip.wire.Message.IndirectPing;
import io.swarmd.gossip.wire.Message.KnownMember;
import io.swarmd.gossip.wire.Message.Nack;
import io.swarmd.gossip.wire.Message.Ping;
import io.swarmd.gossip.wire.Message.PushPull;
import io.swarmd.gossip.wire.Message.Suspect;
import io.swarmd.gossip.wire.Message.User;
import io.swarmd.gossip.wire.MessageWriter;
import io.swarmd.loop.Backoff;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The membership protocol: responds to other members, probes them, and gossips changes. All methods must be called on the event
 * loop.
 */
public final class Membership {

  private static final Duration PUSH_PULL_INTERVAL = Duration.ofSeconds(30);
  /** In clusters larger than this, full exchanges are less frequent because they are larger. */
  private static final int PUSH_PULL_SCALE_THRESHOLD = 32;

  private final Environment environment;
  private final EventLoop loop;
  private final Transport transport;
  private final Delegate delegate;
  private final OwnState ownState;
  private final Roster roster;
  private final GossipQueue gossipQueue;
  private final Pings pings;
  private final MemberStates memberStates;
  private final Prober prober;
  private final Joins joins;

  /** @param name must not have been used before */
  public Membership(Environment environment, EventLoop loop, String name, Address address, Transport transport,
      Delegate delegate) {
    this.environment = environment;
    this.loop = loop;
    this.transport = transport;
    this.delegate = delegate;
    this.ownState = new OwnState(name, address);
    this.roster = new Roster(environment.random());
    this.gossipQueue = new GossipQueue(environment, loop, roster, transport);
    this.pings = new Pings(loop);
    this.memberStates = new MemberStates(environment, loop, ownState, roster, gossipQueue, delegate, this::pushPull,
        this::checkFormer);
    this.prober = new Prober();
    this.joins = new Joins();
  }

  public void start() {
    prober.start();
    loop.schedule(PUSH_PULL_INTERVAL, this::exchangeWithRandomMember);
  }

  private void checkFormer(Contact former) {
    prober.probe(former, () -> memberStates.replaced(former));
  }

  /** Sets the addresses of the members to join. */
  public void join(Set<Address> addresses) {
    joins.want(addresses.stream().filter(address -> !address.equals(ownState.address())).collect(Collectors.toSet()));
  }

  /** Exchanges the full state with a member. Returns its name. */
  public CompletableFuture<String> pushPull(Address other) {
    return exchange(other, true);
  }

  /** Gossips a message to all members. It replaces an older one with the same subject. */
  public void broadcast(String subject, ByteString content) {
    gossipQueue.add(subject, new User(content));
  }

  /** Sends a datagram to one member. */
  public void sendTo(String name, ByteString content) {
    find(name).ifPresent(address -> send(address, new User(content)));
  }

  /** Sends a message to one member by TCP. Completes when it is sent, or fails. */
  public CompletableFuture<Void> sendByTcp(String name, ByteString content) {
    return find(name).map(address -> transport.sendByTcp(address, new User(content)))
        .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException(name + " is gone")));
  }

  /** The address of a current member. */
  public Optional<Address> find(String name) {
    return roster.find(name).filter(Contact::present).map(Contact::address);
  }

  /** Announces that this member leaves. */
  public void leave() {
    ownState.leave();
    gossipQueue.add(ownState.name(), new Dead(ownState.name(), ownState.alive().incarnation(), ownState.name()));
  }

  /** Handles the messages of a datagram. */
  public void received(Address from, List<Message> messages) {
    for (Message message : messages) {
      switch (message) {
        case Ping ping -> {
          if (ping.target().equals(ownState.name())) {
            send(ping.source().orElse(from), new Ack(ping.number()));
          }
        }
        case IndirectPing ping -> pingFor(ping, ping.source().orElse(from));
        case Ack ack -> pings.acknowledged(ack.number());
        case Alive alive -> memberStates.alive(alive);
        case Suspect suspect -> memberStates.suspect(suspect);
        case Dead dead -> memberStates.dead(dead);
        case User user -> delegate.received(user.content());
        // Only Engines use NACKs, to check their own health. The other types come by TCP.
        case Nack nack -> { }
        case PushPull state -> { }
        case ErrorResponse refusal -> { }
      }
    }
  }

  private void send(Address to, Message message) {
    transport.send(to, MessageWriter.datagram(message));
  }

  private void pingFor(IndirectPing request, Address requester) {
    long number = pings.expect(Prober.TIMEOUT, answered -> {
      if (answered) {
        send(requester, new Ack(request.number()));
      } else if (request.nack()) {
        send(requester, new Nack(request.number()));
      }
    });
    send(request.targetAddress(), new Ping(number, request.target(), ownState.name(), Optional.of(ownState.address())));
  }

  /** Handles a TCP message. Returns the response for the same connection. */
  public Optional<Message> respond(Message message) {
    return switch (message) {
      case Ping ping when ping.target().equals(ownState.name()) -> Optional.of(new Ack(ping.number()));
      case PushPull theirs -> {
        Message ours = state(theirs.join());
        merge(theirs);
        yield Optional.of(ours);
      }
      case User user -> {
        delegate.received(user.content());
        yield Optional.empty();
      }
      default -> Optional.empty();
    };
  }

  private PushPull state(boolean join) {
    Stream<KnownMember> members = Stream.concat(Stream.of(new KnownMember(ownState.alive(), Health.ALIVE)),
        roster.all().stream().map(Contact::known));
    return new PushPull(join, members.toList(), delegate.state(join));
  }

  /** Merges the member list first: the sender is alive, whatever others reported. */
  private String merge(PushPull theirs) {
    memberStates.merge(theirs.members());
    return delegate.merge(theirs.networks()).orElse("");
  }

  private void exchangeWithRandomMember() {
    int doublings = (int) Math.ceil(Math.log((double) roster.size() / PUSH_PULL_SCALE_THRESHOLD) / Math.log(2));
    loop.schedule(PUSH_PULL_INTERVAL.multipliedBy(1 + Math.max(0, doublings)), this::exchangeWithRandomMember);
    roster.sample(1, contact -> contact.health() == Health.ALIVE).forEach(contact -> exchange(contact.address(), false));
  }

  private CompletableFuture<String> exchange(Address other, boolean join) {
    return transport.request(other, state(join)).thenApply(answer -> {
      if (answer instanceof PushPull theirs) {
        return merge(theirs);
      }
      throw new IllegalStateException("no state in response");
    });
  }

  /** Checks one member after the other: first directly, then through other members and by TCP. */
  private final class Prober {

    static final Duration TIMEOUT = Duration.ofMillis(500);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int INDIRECT_PROBES = 3;
    /** If the timeout fires later than this, this process was stalled, and the missing ack is ignored. */
    private static final Duration MAX_TIMER_DELAY = Duration.ofMillis(250);

    void start() {
      loop.schedule(INTERVAL, this::round);
    }

    private void round() {
      loop.schedule(INTERVAL, this::round);
      long now = environment.monotonicNanos();
      roster.next(contact -> MemberStates.isExpired(contact, now)).ifPresent(contact -> probe(contact,
          () -> memberStates.suspect(new Suspect(contact.name(), contact.incarnation(), ownState.name()))));
    }

    /** @param onFailure runs if all probes fail */
    void probe(Contact contact, Runnable onFailure) {
      byte[] ping = MessageWriter.datagram(ping(expect(() -> probeIndirectly(contact, onFailure)), contact));
      if (contact.health() == Health.SUSPECT) {
        Message suspicion = new Suspect(contact.name(), contact.incarnation(), ownState.name());
        transport.send(contact.address(), Envelopes.compound(List.of(ping, MessageWriter.datagram(suspicion))));
      } else {
        transport.send(contact.address(), ping);
      }
    }

    private void probeIndirectly(Contact contact, Runnable onFailure) {
      long number = expect(onFailure);
      Message request = new IndirectPing(number, contact.name(), contact.address(), false, ownState.name(),
          Optional.of(ownState.address()));
      roster.sample(INDIRECT_PROBES, helper -> helper.health() == Health.ALIVE && !helper.name().equals(contact.name()))
          .forEach(helper -> transport.send(helper.address(), MessageWriter.datagram(request)));
      transport.request(contact.address(), ping(number, contact)).thenAccept(answer -> {
        if (answer instanceof Ack) {
          pings.acknowledged(number);
        }
      });
    }

    private Ping ping(long number, Contact contact) {
      return new Ping(number, contact.name(), ownState.name(), Optional.of(ownState.address()));
    }

    private long expect(Runnable onTimeout) {
      long asked = environment.monotonicNanos();
      return pings.expect(TIMEOUT, answered -> {
        boolean inTime = environment.monotonicNanos() - asked < TIMEOUT.plus(MAX_TIMER_DELAY).toNanos();
        if (!answered && inTime) {
          onTimeout.run();
        }
      });
    }
  }

  /**
   * Joins the members at the given addresses and rejoins lost ones, with backoff. Only a few are contacted at a time, because
   * they report the others.
   */
  private final class Joins {

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5));
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final int MAX_CONCURRENT_JOINS = 8;

    /** A member to join. Its name identifies it if it advertises another address. */
    private static final class JoinTarget {

      String name = "";
      boolean asked;
      long notBeforeNanos = Long.MIN_VALUE;
      Duration pause = BACKOFF.initial();
    }

    private final Map<Address, JoinTarget> all = new HashMap<>();
    private Timer next = () -> {};

    void want(Set<Address> addresses) {
      all.keySet().retainAll(addresses);
      addresses.forEach(address -> all.computeIfAbsent(address, added -> new JoinTarget()));
      check();
    }

    private void check() {
      next.cancel();
      Set<Address> present = roster.all().stream().filter(Contact::present).map(Contact::address).collect(Collectors.toSet());
      long now = environment.monotonicNanos();
      long asked = all.values().stream().filter(wanted -> wanted.asked).count();
      boolean missing = false;
      for (Map.Entry<Address, JoinTarget> entry : all.entrySet()) {
        JoinTarget wanted = entry.getValue();
        if (present.contains(entry.getKey()) || roster.find(wanted.name).filter(Contact::present).isPresent()) {
          wanted.pause = BACKOFF.initial();
          continue;
        }
        missing = true;
        if (!wanted.asked && asked < MAX_CONCURRENT_JOINS && wanted.notBeforeNanos <= now) {
          asked++;
          wanted.asked = true;
          pushPull(entry.getKey()).whenComplete((name, failure) -> exchanged(wanted, name));
        }
      }
      if (!all.isEmpty()) {
        next = loop.schedule(missing ? BACKOFF.initial() : CHECK_INTERVAL, this::check);
      }
    }

    private void exchanged(JoinTarget wanted, String name) {
      wanted.asked = false;
      if (name != null) {
        wanted.name = name;
      }
      long pause = wanted.pause.toNanos();
      wanted.notBeforeNanos = environment.monotonicNanos() + pause + environment.random().nextLong(pause / 2);
      wanted.pause = BACKOFF.next(wanted.pause);
    }
  }
}
