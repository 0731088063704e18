package io.swarmd.network.tunnel;

import java.util.Collection;
import java.util.List;

/**
 * The WireGuard interface of this node. Its packets to other nodes leave through the node's own network namespace, while the
 * interface itself is in another. Methods block and throw
 * {@link io.swarmd.network.kernel.KernelException}. Not thread-safe.
 */
public interface TunnelDevice extends AutoCloseable {

  PublicKey publicKey();

  byte[] privateKey();

  /** Replaces the key pair. A different one ends all sessions. */
  void setPrivateKey(byte[] key);

  /** Returns the UDP port on which the interface receives. */
  int port();

  List<PeerStatus> peers();

  /** Removes peers, then adds or replaces others. Sessions of replaced peers continue. Missing peers are ignored. */
  void change(Collection<PublicKey> removed, Collection<TunnelPeer> put);

  /** Closes this handle. The interface and its traffic continue. */
  @Override
  void close();
}
