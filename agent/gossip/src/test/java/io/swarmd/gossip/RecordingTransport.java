package io.swarmd.gossip;

import io.swarmd.gossip.member.Transport;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Envelopes;
import io.swarmd.gossip.wire.Malformed;
import io.swarmd.gossip.wire.Message;
import io.swarmd.model.address.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Records sent messages and never responds. */
public final class RecordingTransport implements Transport {

  /** A sent message and its receiver. */
  public record Sent(Address to, Message message) {}

  public final List<Sent> datagrams = new ArrayList<>();
  public final List<Sent> streams = new ArrayList<>();

  /** Returns the address of a member by its number. */
  public static Address address(int number) {
    return new Address(IpAddress.ofIpv4(0x0A000000L + number), GossipSettings.DOCKER_PORT);
  }

  @Override
  public void send(Address to, byte[] datagram) {
    try {
      Envelopes.datagram(datagram).forEach(message -> datagrams.add(new Sent(to, message)));
    } catch (Malformed impossible) {
      throw new AssertionError(impossible);
    }
  }

  @Override
  public CompletableFuture<Message> request(Address to, Message question) {
    streams.add(new Sent(to, question));
    return new CompletableFuture<>();
  }

  @Override
  public CompletableFuture<Void> sendByTcp(Address to, Message message) {
    streams.add(new Sent(to, message));
    return CompletableFuture.completedFuture(null);
  }
}
