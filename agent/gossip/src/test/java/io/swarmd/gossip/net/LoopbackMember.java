package io.swarmd.gossip.net;

import com.google.protobuf.ByteString;
import io.swarmd.gossip.EngineEndpoint;
import io.swarmd.gossip.Gossip;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.GossipSettings;
import io.swarmd.gossip.Member;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.model.address.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A member with real sockets on its own loopback address. */
final class LoopbackMember implements GossipListener, AutoCloseable {

  private static final long NETWORK = 0x7F4D0000L + (ProcessHandle.current().pid() & 0xFF) * 256;
  private static final AtomicInteger CREATED = new AtomicInteger();

  final IpAddress address;
  final Gossip gossip;
  final Set<IpAddress> unreadable = ConcurrentHashMap.newKeySet();
  volatile List<Member> members = List.of();

  LoopbackMember(String key) throws IOException {
    this(IpAddress.ofIpv4(NETWORK + CREATED.incrementAndGet()), key);
  }

  LoopbackMember(IpAddress address, String key) throws IOException {
    this.address = address;
    this.gossip = GossipMember.start(new GossipSettings(address, address), new RealEnvironment(), this);
    gossip.keys(new GossipKeys(List.of(ByteString.copyFromUtf8(key))));
  }

  @Override
  public void endpoints(String network, List<EngineEndpoint> endpoints) {}

  @Override
  public void members(List<Member> all) {
    members = all;
  }

  @Override
  public void unreadable(IpAddress from) {
    unreadable.add(from);
  }

  @Override
  public void close() {
    gossip.close();
  }
}
