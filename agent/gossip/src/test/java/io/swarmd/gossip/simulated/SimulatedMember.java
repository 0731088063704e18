package io.swarmd.gossip.simulated;

import io.swarmd.gossip.AnnouncedNetwork;
import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.EngineEndpoint;
import io.swarmd.gossip.GossipKeys;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.Member;
import io.swarmd.gossip.networkdb.NetworkDb;
import io.swarmd.gossip.wire.Address;
import io.swarmd.gossip.wire.Keyring;
import io.swarmd.loop.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A member of the simulated cluster, with what its listener received. */
final class SimulatedMember implements GossipListener {

  final String name;
  final Address address;
  final PausableMachine machine;
  final EventLoop loop;
  final NetworkDb member;
  final Map<String, List<EngineEndpoint>> endpoints = new HashMap<>();
  List<Member> members = List.of();
  Keyring keyring;
  int calls;
  int unreadable;

  SimulatedMember(SimulatedNetwork lan, String name, Address address, GossipKeys keys) {
    this.name = name;
    this.address = address;
    this.machine = new PausableMachine(lan.environment);
    this.loop = machine.newLoop(name);
    this.member = new NetworkDb(machine, loop, name, address, lan.transport(this), this);
    keys(lan, keys);
  }

  void keys(SimulatedNetwork lan, GossipKeys keys) {
    keyring = Keyring.of(keys, lan.environment.random());
  }

  void join(SimulatedMember... others) {
    Set<Address> addresses = List.of(others).stream().map(other -> other.address).collect(Collectors.toSet());
    loop.execute(() -> member.membership().join(addresses));
  }

  void announce(String network, Map<String, Endpoint> wanted) {
    announce(Map.of(network, new AnnouncedNetwork(wanted)));
  }

  void announce(Map<String, AnnouncedNetwork> networks) {
    loop.execute(() -> member.announce(networks));
  }

  /** The names of members that it considers alive. */
  Set<String> alive() {
    return members.stream().filter(other -> other.state() == Member.State.ALIVE).map(Member::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The names of Engine tasks that it knows in a network, without disabled ones. */
  Set<String> tasks(String network) {
    return endpoints.getOrDefault(network, List.of()).stream().flatMap(known -> known.endpoint().record().stream())
        .filter(record -> !record.disabled()).map(record -> record.name()).collect(Collectors.toCollection(TreeSet::new));
  }

  @Override
  public void endpoints(String network, List<EngineEndpoint> all) {
    calls++;
    endpoints.put(network, all);
  }

  @Override
  public void members(List<Member> all) {
    calls++;
    members = all;
  }
}
