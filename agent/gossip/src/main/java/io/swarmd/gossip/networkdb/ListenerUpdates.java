package io.swarmd.gossip.networkdb;

import io.swarmd.gossip.Endpoint;
import io.swarmd.gossip.EngineEndpoint;
import io.swarmd.gossip.GossipListener;
import io.swarmd.gossip.Member;
import io.swarmd.gossip.Member.State;
import io.swarmd.gossip.ServiceRecord;
import io.swarmd.gossip.wire.Address;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reports the members and the Engines' endpoints to the listener: at once after a pause, otherwise at most ten times a second.
 * Endpoints of a failed Engine stay until it has sent its rows again or is known to be gone.
 */
final class ListenerUpdates {

  private static final Duration MIN_INTERVAL = Duration.ofMillis(100);
  /** The pause is at least this many times as long as the last report took, so that large networks are read less often. */
  private static final int INTERVAL_FACTOR = 20;

  private final Environment environment;
  private final EventLoop loop;
  private final NetworkView view;
  private final GossipListener listener;
  private final Map<String, Member> members = new HashMap<>();
  /** Addresses by name. One machine may have an Engine and a {@code swarmd} member on two ports. */
  private final Map<String, Address> addresses = new HashMap<>();
  /** The endpoints of failed members, by name and network. */
  private final Map<String, Map<String, List<Endpoint>>> lost = new HashMap<>();
  private final Map<String, Set<EngineEndpoint>> reported = new HashMap<>();
  private final Set<String> changed = new HashSet<>();
  private boolean membersChanged;
  private boolean pausing;

  ListenerUpdates(Environment environment, EventLoop loop, NetworkView view, GossipListener listener) {
    this.environment = environment;
    this.loop = loop;
    this.view = view;
    this.listener = listener;
  }

  /** Removes a failed member that had the same address: it has been replaced. */
  void joined(String name, Address address) {
    members.values().stream().filter(member -> member.state() == State.FAILED && addresses.get(member.name()).equals(address))
        .map(Member::name).filter(former -> !former.equals(name)).toList().forEach(this::left);
    addresses.put(name, address);
    set(name, new Member(name, address.ip(), Names.isEngine(name), State.ALIVE));
  }

  /** Must be called before the rows of the member are removed. */
  void failed(String name) {
    Member member = members.get(name);
    if (member != null) {
      if (member.engine()) {
        Map<String, List<Endpoint>> own = lost.computeIfAbsent(name, added -> new HashMap<>());
        view.joinedNetworks().forEach(network -> own.putIfAbsent(network, view.rows().in(network).stream()
            .filter(row -> row.owner().equals(name)).flatMap(row -> endpoint(network, row).stream()).toList()));
      }
      set(name, new Member(name, member.address(), member.engine(), State.FAILED));
    }
  }

  void left(String name) {
    Map<String, List<Endpoint>> own = lost.remove(name);
    if (own != null) {
      own.keySet().forEach(this::changed);
    }
    addresses.remove(name);
    if (members.remove(name) != null) {
      membersChanged = true;
      schedule();
    }
  }

  /** A member sent its rows, so its saved endpoints in these networks are no longer needed. */
  void synced(String name, Collection<String> networks) {
    Map<String, List<Endpoint>> own = lost.get(name);
    if (own != null && own.keySet().removeAll(networks)) {
      networks.forEach(this::changed);
    }
  }

  private void set(String name, Member member) {
    members.put(name, member);
    membersChanged = true;
    view.attachments().of(name).forEach(this::changed);
    lost.getOrDefault(name, Map.of()).keySet().forEach(this::changed);
    schedule();
  }

  void changed(String network) {
    changed.add(network);
    schedule();
  }

  private void schedule() {
    if (!pausing) {
      pausing = true;
      loop.execute(this::report);
    }
  }

  private void report() {
    long began = environment.monotonicNanos();
    if (membersChanged) {
      membersChanged = false;
      listener.members(List.copyOf(members.values()));
    }
    reported.keySet().removeIf(network -> !view.hasJoined(network));
    Set<String> networks = Set.copyOf(changed);
    changed.clear();
    networks.stream().filter(view::hasJoined).forEach(this::report);
    long pause = Math.max(MIN_INTERVAL.toNanos(), INTERVAL_FACTOR * (environment.monotonicNanos() - began));
    loop.schedule(Duration.ofNanos(pause), () -> {
      pausing = false;
      if (membersChanged || !changed.isEmpty()) {
        schedule();
      }
    });
  }

  private void report(String network) {
    Set<EngineEndpoint> endpoints = endpoints(network);
    if (!endpoints.equals(reported.put(network, endpoints))) {
      listener.endpoints(network, List.copyOf(endpoints));
    }
  }

  private Set<EngineEndpoint> endpoints(String network) {
    Set<EngineEndpoint> all = new HashSet<>();
    for (Row row : view.rows().in(network)) {
      Member owner = members.get(row.owner());
      if (owner != null && owner.engine()) {
        endpoint(network, row).ifPresent(endpoint -> all.add(new EngineEndpoint(owner, endpoint)));
      }
    }
    lost.forEach((name, byNetwork) -> byNetwork.getOrDefault(network, List.of())
        .forEach(endpoint -> all.add(new EngineEndpoint(members.get(name), endpoint))));
    return all;
  }

  /** Returns empty if the row belongs to the other table, is deleted or invalid. */
  private Optional<Endpoint> endpoint(String network, Row row) {
    return row.isDeleted() || !row.id().table().equals(Records.PEERS) ? Optional.empty()
        : Records.readPeer(row.value()).map(peer -> new Endpoint(peer, record(network, row)));
  }

  private Optional<ServiceRecord> record(String network, Row peer) {
    return view.rows().find(network, new RowId(Records.ENDPOINTS, peer.id().key())).filter(row -> !row.isDeleted())
        .flatMap(row -> Records.readRecord(row.value()));
  }
}
