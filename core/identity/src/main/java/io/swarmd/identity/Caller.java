package io.swarmd.identity;

import io.grpc.Context;
import java.util.Optional;
import java.util.Set;

/**
 * The caller of a method, according to its certificate or to a manager that forwarded the call. The server's authorisation puts
 * it into the gRPC context before a method runs.
 *
 * @param nodeId the certificate's common name; empty for a caller without certificate
 * @param roles its organisational units: {@code swarm-worker} or {@code swarm-manager}
 * @param organization the cluster's id
 * @param remoteAddress host:port of the original caller, also when forwarded; empty on the control socket
 * @param forwardedBy the manager that forwarded the call
 */
public record Caller(
    String nodeId, Set<String> roles, String organization, String remoteAddress, Optional<String> forwardedBy) {

  public static final String WORKER = "swarm-worker";
  public static final String MANAGER = "swarm-manager";

  /** The context key for the caller of the current call. */
  public static final Context.Key<Caller> KEY = Context.key("caller");

  /** The caller of the current call; one without a certificate when none was set. */
  public static Caller current() {
    Caller caller = KEY.get();
    return caller != null ? caller : new Caller("", Set.of(), "", "", Optional.empty());
  }

  public boolean hasCertificate() {
    return !nodeId.isEmpty();
  }

  /** Whether the call came over this manager's own control socket. */
  public boolean isLocal() {
    return hasCertificate() && remoteAddress.isEmpty();
  }

  public boolean isManager() {
    return roles.contains(MANAGER);
  }
}
