package io.swarmd.raftstore.transport;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The other managers' addresses and the connections to them. An address comes from the group's configuration, or from the peer
 * itself when it calls, which is more recent. So an address from a configuration is used only if that configuration changed it;
 * otherwise an old one would replace what the peer sent. Any thread may call.
 */
final class Peers implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Peers.class);

  private final PeerChannels channels;
  private final Sender self;
  private final Map<RaftPeerId, String> configured = new HashMap<>();
  private final Map<RaftPeerId, String> addresses = new HashMap<>();
  private final Map<RaftPeerId, PeerConnection> connections = new HashMap<>();
  /** Peers that did not answer the last vote request and have not called since. */
  private final Set<RaftPeerId> silent = new HashSet<>();
  private boolean closed;
  private boolean suspended;

  Peers(PeerChannels channels, Sender self) {
    this.channels = channels;
    this.self = self;
  }

  Sender self() {
    return self;
  }

  synchronized void configured(Collection<RaftPeer> peers) {
    for (RaftPeer peer : peers) {
      String before = configured.put(peer.getId(), peer.getAddress());
      if (!peer.getAddress().equals(before)) {
        move(peer.getId(), peer.getAddress());
      }
    }
  }

  /** The peer itself has called from this address. */
  synchronized void heardFrom(PeerId peer, String address) {
    RaftPeerId id = peer.toRatis();
    silent.remove(id);
    if (!address.isEmpty() && !address.equals(addresses.get(id))) {
      move(id, address);
    }
  }

  synchronized void answered(RaftPeerId id) {
    silent.remove(id);
  }

  synchronized void didNotAnswer(RaftPeerId id) {
    silent.add(id);
  }

  synchronized boolean isSilent(RaftPeerId id) {
    return silent.contains(id);
  }

  /** Clears the set of silent peers, which is outdated. */
  synchronized void clearSilent() {
    silent.clear();
  }

  private void move(RaftPeerId id, String address) {
    String before = addresses.put(id, address);
    if (!Objects.equals(before, address)) {
      Optional.ofNullable(connections.remove(id)).ifPresent(PeerConnection::close);
      log.debug("raft peer {} is at {}", id, address);
    }
  }

  synchronized void suspend(boolean wanted) {
    suspended = wanted;
    if (wanted) {
      connections.values().forEach(PeerConnection::close);
      connections.clear();
    }
  }

  synchronized Optional<String> address(RaftPeerId id) {
    return Optional.ofNullable(addresses.get(id));
  }

  /**
   * The connection to a peer; opens one if necessary.
   *
   * @throws IOException when its address is not known, or this manager stops
   */
  synchronized PeerConnection connection(RaftPeerId id) throws IOException {
    if (closed || suspended) {
      throw new IOException("this manager's Raft transport is closed");
    }
    PeerConnection connection = connections.get(id);
    if (connection == null) {
      String address = address(id).orElseThrow(() -> new IOException("no address known for raft peer " + id));
      connection = new PeerConnection(channels, PeerId.of(id).nodeId(), address, self);
      connections.put(id, connection);
    }
    return connection;
  }

  @Override
  public synchronized void close() {
    closed = true;
    suspend(true);
  }
}
