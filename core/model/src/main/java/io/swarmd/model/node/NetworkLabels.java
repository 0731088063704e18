package io.swarmd.model.node;

/** Labels of a node's engine description that report its network capabilities. Docker Engines have none of them. */
public final class NetworkLabels {

  /** Whether the node supports overlay networks, published ports and DNS names: {@link #OVERLAY} or {@link #NONE}. */
  public static final String CARRIES = "swarmd.network";

  /** The reason why it does not. */
  public static final String MISSING = "swarmd.network.missing";

  /** Why published ports may be unreachable on the node; absent otherwise. */
  public static final String PORTS_MISSING = "swarmd.network.ports.missing";

  /** The published ports that other programs of the machine use, such as {@code 80/tcp,443/tcp}. */
  public static final String PORTS_BUSY = "swarmd.network.ports.busy";

  /** The ready nodes that its probes do not reach, as written by {@link PathFault#toLabel}; absent if there are none. */
  public static final String BROKEN_PATHS = "swarmd.network.broken-paths";

  /** How it encrypts overlay networks on request: {@link #WIREGUARD} or {@link #NONE}. */
  public static final String ENCRYPTS = "swarmd.network.encrypted";

  /** The reason why it cannot encrypt. */
  public static final String ENCRYPTS_MISSING = "swarmd.network.encrypted.missing";

  /** {@link #NONE} when the machine's kernel does not support IPv6; absent otherwise. */
  public static final String IPV6 = "swarmd.network.ipv6";

  /** The address to which other nodes send traffic for its tasks, without a port. */
  public static final String ADDRESS = "swarmd.network.address";

  public static final String OVERLAY = "overlay";
  public static final String ESP = "esp";
  public static final String WIREGUARD = "wireguard";
  public static final String NONE = "none";

  private NetworkLabels() {}
}
