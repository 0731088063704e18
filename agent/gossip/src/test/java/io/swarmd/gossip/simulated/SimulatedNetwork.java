package io.swarmd.gossip.simulated;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.gossip.member.Transport;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Envelopes;
import io.swarmd.gossip.wire.Keyring;
import io.swarmd.gossip.wire.Malformed;
import io.swarmd.gossip.wire.Message;
import io.swarmd.gossip.wire.MessageWriter;
import io.swarmd.gossip.wire.proto.BulkSyncMessage;
import io.swarmd.gossip.wire.proto.GossipMessage;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.model.address.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The simulated network between members. It encrypts messages like the real one, delays them, and injects faults. */
final class SimulatedNetwork {

  static final GossipKeys KEYS = new GossipKeys(List.of(ByteString.copyFromUtf8("0123456789abcdef")));
  private static final Duration LATENCY = Duration.ofMillis(1);
  private static final Duration CONNECTING = Duration.ofSeconds(10);

  /** Two machines that cannot reach each other. */
  private record Partition(Address one, Address other) {}

  final SimulatedEnvironment environment;
  private final EventLoop wire;
  private final Map<Address, SimulatedMember> parties = new LinkedHashMap<>();
  private final Set<Partition> cuts = new HashSet<>();
  private final Set<Address> withoutUdp = new HashSet<>();
  /** One of this many datagrams is lost; 0 for none. */
  int loseOneOf;
  long datagrams;
  /** The sender and receiver of each request for all rows. */
  final List<String> syncRequests = new ArrayList<>();

  SimulatedNetwork(long seed) {
    environment = new SimulatedEnvironment(seed);
    wire = environment.newLoop("wire");
  }

  /** Starts a {@code swarmd} member. */
  SimulatedMember node(int number) {
    return start("swarmd-" + number, number);
  }

  /** Starts a member that the others treat as an Engine. */
  SimulatedMember engine(int number) {
    return start("engine" + number, number);
  }

  /** @param number of its address; an earlier member at this address has ended */
  SimulatedMember start(String name, int number) {
    Address address = new Address(IpAddress.ofIpv4(0x0A000000L + number), 7946);
    SimulatedMember party = new SimulatedMember(this, name, address, KEYS);
    parties.put(address, party);
    party.loop.execute(party.member::start);
    return party;
  }

  void kill(SimulatedMember party) {
    party.loop.close();
    parties.remove(party.address, party);
  }

  void cut(SimulatedMember one, SimulatedMember other) {
    cuts.add(new Partition(one.address, other.address));
    cuts.add(new Partition(other.address, one.address));
  }

  void heal(SimulatedMember one, SimulatedMember other) {
    cuts.remove(new Partition(one.address, other.address));
    cuts.remove(new Partition(other.address, one.address));
  }

  void heal() {
    cuts.clear();
    withoutUdp.clear();
  }

  void blockUdp(SimulatedMember party) {
    withoutUdp.add(party.address);
  }

  void run(Duration span) {
    environment.runFor(span);
  }

  /** Advances the time until the condition holds, and returns how long that took. Fails after the maximum time. */
  Duration until(Duration most, BooleanSupplier condition) {
    long began = environment.monotonicNanos();
    while (!condition.getAsBoolean()) {
      if (environment.monotonicNanos() - began > most.toNanos()) {
        throw new AssertionError("not within " + most);
      }
      environment.runFor(Duration.ofMillis(10));
    }
    return Duration.ofNanos(environment.monotonicNanos() - began);
  }

  private Optional<SimulatedMember> reach(SimulatedMember from, Address to) {
    return cuts.contains(new Partition(from.address, to)) ? Optional.empty() : Optional.ofNullable(parties.get(to));
  }

  private void deliver(SimulatedMember from, Address to, byte[] sealed) {
    datagrams++;
    boolean lost = loseOneOf > 0 && environment.random().nextInt(loseOneOf) == 0 || withoutUdp.contains(from.address)
        || withoutUdp.contains(to);
    if (!lost) {
      wire.schedule(LATENCY.plusNanos(environment.random().nextInt(1_000_000)), () -> reach(from, to).ifPresent(party -> {
        try {
          Optional<byte[]> plain = party.keyring.openDatagram(sealed);
          if (plain.isEmpty()) {
            party.unreadable++;
          } else {
            List<Message> messages = Envelopes.datagram(plain.get());
            party.loop.execute(() -> party.member.membership().received(from.address, messages));
          }
        } catch (Malformed impossible) {
          throw new AssertionError(impossible);
        }
      }));
    }
  }

  private static Optional<Message> read(Keyring keyring, byte[] frame) {
    try {
      byte[] header = Arrays.copyOf(frame, Keyring.STREAM_HEADER);
      Optional<byte[]> plain = keyring.openStream(header, Arrays.copyOfRange(frame, header.length, frame.length));
      return plain.isEmpty() ? Optional.empty() : Optional.of(Envelopes.stream(plain.get()));
    } catch (Malformed impossible) {
      throw new AssertionError(impossible);
    }
  }

  private static boolean isSyncRequest(ByteString content) {
    try {
      GossipMessage message = GossipMessage.parseFrom(content);
      return message.getType() == GossipMessage.Type.BULK_SYNC && BulkSyncMessage.parseFrom(message.getData()).getUnsolicited();
    } catch (InvalidProtocolBufferException impossible) {
      throw new AssertionError(impossible);
    }
  }

  /** @param response receives the response, or null for one-way messages */
  private <T> CompletableFuture<T> connect(SimulatedMember from, Address to, Message message,
      java.util.function.Function<Optional<Message>, Optional<T>> response) {
    CompletableFuture<T> outcome = new CompletableFuture<>();
    if (message instanceof Message.User user && isSyncRequest(user.content())) {
      syncRequests.add(from.name + " " + Optional.ofNullable(parties.get(to)).map(party -> party.name).orElse(""));
    }
    byte[] sealed = from.keyring.sealStream(MessageWriter.stream(message));
    Consumer<Duration> fail = after -> from.loop.schedule(after, () -> outcome.completeExceptionally(new IOException("lost")));
    wire.schedule(LATENCY.multipliedBy(2), () -> {
      Optional<SimulatedMember> reached = reach(from, to);
      Optional<Message> read = reached.flatMap(party -> read(party.keyring, sealed));
      if (read.isEmpty()) {
        fail.accept(reached.isPresent() || !parties.containsKey(to) ? LATENCY : CONNECTING);
        return;
      }
      SimulatedMember party = reached.get();
      party.loop.execute(() -> {
        Optional<T> result = response.apply(party.member.membership().respond(read.get())
            .flatMap(reply -> read(from.keyring, party.keyring.sealStream(MessageWriter.stream(reply)))));
        from.loop.schedule(LATENCY, () -> result.ifPresentOrElse(outcome::complete,
            () -> outcome.completeExceptionally(new IOException("no answer"))));
      });
    });
    return outcome;
  }

  Transport transport(SimulatedMember party) {
    return new Transport() {
      @Override
      public void send(Address to, byte[] datagram) {
        deliver(party, to, party.keyring.sealDatagram(datagram));
      }

      @Override
      public CompletableFuture<Message> request(Address to, Message question) {
        return connect(party, to, question, response -> response);
      }

      @Override
      public CompletableFuture<Void> sendByTcp(Address to, Message message) {
        return connect(party, to, message, response -> Optional.of(message)).thenApply(done -> null);
      }
    };
  }
}
