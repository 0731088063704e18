package io.swarmd.network.tunnel;

import com.google.protobuf.ByteString;
import io.swarmd.network.kernel.KernelException;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.NetworkNamespace;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** WireGuard in memory: interfaces with keys and peers, but without packets. */
public final class FakeWireGuard implements WireGuard {

  private final Map<Path, Device> devices = new HashMap<>();
  private int keys;
  private String refusal = "";

  /** Returns a key whose bytes are all this number. */
  static PublicKey key(int number) {
    byte[] bytes = new byte[PublicKey.LENGTH];
    Arrays.fill(bytes, (byte) number);
    return new PublicKey(ByteString.copyFrom(bytes));
  }

  /** Returns the settings of a node with a tunnel. */
  public TunnelSettings settings(Path lastReport) {
    return new TunnelSettings(this, TunnelSettings.DEFAULT_PORT, () -> "", lastReport);
  }

  /** Rejects new interfaces with this message; an empty string allows them again. */
  void reject(String message) {
    refusal = message;
  }

  /** Returns the only interface. */
  Device device() {
    return devices.values().iterator().next();
  }

  @Override
  public String name() {
    return "memory";
  }

  @Override
  public TunnelDevice open(NetworkNamespace own, NetworkNamespace inside, String link, int port) {
    if (!refusal.isEmpty()) {
      throw new KernelException(refusal, 0);
    }
    if (inside.links().stream().noneMatch(there -> there.name().equals(link))) {
      devices.put(inside.path(), new Device(inside, link, key(++keys), port));
      inside.addBridge(link);
      inside.change(List.of(), List.of(new Link(link, 0, Optional.empty(), Optional.empty())));
    }
    return devices.get(inside.path());
  }

  @Override
  public void remove(NetworkNamespace inside, String link) {
    inside.change(List.of(new Link(link, 0, Optional.empty(), Optional.empty())), List.of());
    devices.remove(inside.path());
  }

  /** An interface in memory. */
  static final class Device implements TunnelDevice {

    private final NetworkNamespace inside;
    private final String link;
    private final int port;
    private final Map<PublicKey, PeerStatus> peers = new LinkedHashMap<>();
    private PublicKey publicKey;
    private int changes;

    private Device(NetworkNamespace inside, String link, PublicKey publicKey, int port) {
      this.inside = inside;
      this.link = link;
      this.publicKey = publicKey;
      this.port = port;
    }

    @Override
    public PublicKey publicKey() {
      return publicKey;
    }

    /** Both keys are the same here. */
    @Override
    public byte[] privateKey() {
      return publicKey.bytes().toByteArray();
    }

    @Override
    public void setPrivateKey(byte[] key) {
      publicKey = new PublicKey(ByteString.copyFrom(key));
    }

    @Override
    public int port() {
      return port;
    }

    @Override
    public List<PeerStatus> peers() {
      if (inside.links().stream().noneMatch(there -> there.name().equals(link))) {
        throw new KernelException("there is no interface " + link, 19);
      }
      return List.copyOf(peers.values());
    }

    @Override
    public void change(Collection<PublicKey> removed, Collection<TunnelPeer> put) {
      changes++;
      peers.keySet().removeAll(removed);
      put.forEach(peer -> {
        PeerStatus before = peers.getOrDefault(peer.key(), new PeerStatus(peer, Optional.empty(), 0, 0));
        peers.put(peer.key(), new PeerStatus(new TunnelPeer(peer.key(), peer.endpoint().or(before::endpoint), peer.keepAlive(),
            peer.addresses()), before.lastHandshake(), before.receivedBytes(), before.sentBytes()));
      });
    }

    /** Returns how often the peers were changed. */
    int changes() {
      return changes;
    }

    /** Returns the settings of all peers. */
    List<TunnelPeer> settings() {
      return peers.values().stream().map(PeerStatus::settings).toList();
    }

    /** Simulates traffic with a peer. */
    void exchange(PublicKey key, long received, long sent) {
      peers.computeIfPresent(key, (same, peer) -> new PeerStatus(peer.settings(),
          received > 0 ? Optional.of(Instant.EPOCH) : peer.lastHandshake(),
          peer.receivedBytes() + received, peer.sentBytes() + sent));
    }

    @Override
    public void close() {}
  }
}
