package io.swarmd.network.tunnel;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of a node's tunnel.
 *
 * @param wireGuard empty on a node without a tunnel
 * @param missing why it has none, as a message for users
 * @param disabled whether a user chose that it has none. Its traffic is then never encrypted
 * @param port the UDP port on which it receives
 * @param outside ADDRESS:PORT where nodes of other sites reach this one; empty if it is not configured. Must not block
 * @param lastReport the file that keeps the last report for the next start of the daemon
 */
public record TunnelSettings(
    Optional<WireGuard> wireGuard, String missing, boolean disabled, int port, Supplier<String> outside, Path lastReport) {

  /** WireGuard's conventional port. */
  public static final int DEFAULT_PORT = 51_820;

  public TunnelSettings(WireGuard wireGuard, int port, Supplier<String> outside, Path lastReport) {
    this(Optional.of(wireGuard), "", false, port, outside, lastReport);
  }

  /** Returns the settings of a node without a tunnel. */
  public static TunnelSettings none(String reason) {
    return new TunnelSettings(Optional.empty(), reason, false, DEFAULT_PORT, () -> "", Path.of(""));
  }

  /** Returns the settings of a node whose tunnel a user has disabled. */
  public static TunnelSettings disabled(String reason) {
    return new TunnelSettings(Optional.empty(), reason, true, DEFAULT_PORT, () -> "", Path.of(""));
  }
}
