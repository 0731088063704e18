package io.swarmd.agent;

import io.swarmd.agent.session.SessionTimes;
import io.swarmd.api.GenericResource;
import io.swarmd.api.NodeTLSInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Configuration of an agent.
 *
 * @param hostname replaces the machine's own host name
 * @param genericResources reported with those of the executor, whose kinds they replace
 * @param tlsInfo returns the node's current trust root and issuer; called from any thread
 * @param joining whether the node was given an address to join. A TLS handshake that fails before the first session then ends the
 *     agent, because a wrong certificate or cluster does not fix itself.
 * @param retryPause delay before a controller call is repeated after a temporary failure
 */
public record AgentSettings(
    Optional<String> hostname,
    List<GenericResource> genericResources,
    Supplier<NodeTLSInfo> tlsInfo,
    boolean joining,
    SessionTimes times,
    Duration retryPause) {

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  /** The default times, the machine's host name, no TLS. */
  public static AgentSettings defaults() {
    return new AgentSettings(
        Optional.empty(), List.of(), NodeTLSInfo::getDefaultInstance, false, SessionTimes.DEFAULTS, RETRY_PAUSE);
  }

  public AgentSettings withHostname(String name) {
    return new AgentSettings(Optional.of(name), genericResources, tlsInfo, joining, times, retryPause);
  }

  public AgentSettings withTlsInfo(Supplier<NodeTLSInfo> info) {
    return new AgentSettings(hostname, genericResources, info, joining, times, retryPause);
  }

  public AgentSettings whenJoining(boolean given) {
    return new AgentSettings(hostname, genericResources, tlsInfo, given, times, retryPause);
  }

  public AgentSettings withGenericResources(List<GenericResource> resources) {
    return new AgentSettings(hostname, List.copyOf(resources), tlsInfo, joining, times, retryPause);
  }
}
