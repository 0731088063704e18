package io.swarmd.network.tunnel;

import java.util.Map;

/**
 * How this node sends task traffic to the nodes that it reaches over the internet. Nodes that never encrypt are not listed.
 *
 * @param modes by node id
 */
public record PublicPeers(Map<String, Mode> modes) {

  public static final PublicPeers NONE = new PublicPeers(Map.of());

  /** In each mode but the last, the node accepts the peer's traffic both through the tunnel and in clear text. */
  public enum Mode {
    /** A new peer: traffic goes through the tunnel, which has not passed its test yet. */
    TRIAL,
    /** Traffic goes in clear text until the tunnel passes its test. */
    CLEAR,
    /** Traffic goes through the tunnel, and is dropped while that does not work. */
    ENCRYPTED,
    /** The peer has said that it sends the same way, so clear text from its address is forged. */
    BOTH_ENCRYPTED;

    boolean isEncrypted() {
      return this == ENCRYPTED || this == BOTH_ENCRYPTED;
    }
  }

  public PublicPeers {
    modes = Map.copyOf(modes);
  }

  boolean contains(String nodeId) {
    return modes.containsKey(nodeId);
  }

  boolean isEncrypted(String nodeId) {
    return modes.getOrDefault(nodeId, Mode.CLEAR).isEncrypted();
  }

  /** Returns whether the node may send in clear text. */
  public boolean acceptsClearText(String nodeId) {
    return modes.get(nodeId) != Mode.BOTH_ENCRYPTED;
  }

  /** Returns whether no traffic may go to the node in clear text. */
  public boolean requiresTunnel(String nodeId) {
    return modes.getOrDefault(nodeId, Mode.CLEAR) != Mode.CLEAR;
  }
}
