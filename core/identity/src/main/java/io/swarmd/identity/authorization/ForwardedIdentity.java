package io.swarmd.identity.authorization;

import io.grpc.Metadata;
import io.grpc.Status;
import io.swarmd.identity.Caller;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.StreamSupport;

/**
 * The metadata with which a manager forwards a call to the leader and names the original caller (identity sheet, 7.2 and 7.3;
 * control sheet, 1.4). Trusted only when it comes from a manager.
 *
 * @param nodeId empty when the caller had no certificate, like the next two
 * @param organization the caller's cluster
 * @param roles the caller's organisational units
 * @param remoteAddress the caller's address
 */
public record ForwardedIdentity(String nodeId, String organization, List<String> roles, String remoteAddress) {

  private static final Metadata.Key<String> FORWARDED = key("forwarded_cert");
  private static final Metadata.Key<String> COMMON_NAME = key("forwarded_cert_cn");
  private static final Metadata.Key<String> ORGANIZATION = key("forwarded_cert_org");
  private static final Metadata.Key<String> UNIT = key("forwarded_cert_ou");
  private static final Metadata.Key<String> REMOTE_ADDRESS = key("remote_addr");
  private static final Metadata.Key<String> REDIRECT = key("redirect");
  private static final Set<Metadata.Key<String>> OURS =
      Set.of(FORWARDED, COMMON_NAME, ORGANIZATION, UNIT, REMOTE_ADDRESS, REDIRECT);
  private static final Set<String> RESERVED = Set.of("content-type", "te", "user-agent", "connection");
  /** The remote address of calls from the control socket. */
  private static final String LOCAL = "@";

  private static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  /** The original caller of a received call; empty when the call was not forwarded. */
  static Optional<ForwardedIdentity> read(Metadata headers) {
    if (!"true".equals(headers.get(FORWARDED))) {
      return Optional.empty();
    }
    Iterable<String> units = headers.getAll(UNIT);
    List<String> roles = units == null ? List.of()
        : StreamSupport.stream(units.spliterator(), false).filter(unit -> !unit.isEmpty()).toList();
    return Optional.of(new ForwardedIdentity(orEmpty(headers.get(COMMON_NAME)), orEmpty(headers.get(ORGANIZATION)),
        roles, orEmpty(headers.get(REMOTE_ADDRESS))));
  }

  private static String orEmpty(String value) {
    return value == null ? "" : value;
  }

  /**
   * The metadata for forwarding a call to the leader. A call from the control socket is forwarded as this manager's own.
   *
   * @param caller the original caller
   * @param received the metadata of the received call; headers reserved for HTTP/2 and gRPC are left out
   * @throws io.grpc.StatusRuntimeException {@code RESOURCE_EXHAUSTED} when it has been forwarded before
   */
  public static Metadata forward(Caller caller, Metadata received) {
    String hop = received.get(REDIRECT);
    if (hop != null) {
      throw Status.RESOURCE_EXHAUSTED.withDescription("more than one redirect to leader from: [" + hop + "]")
          .asRuntimeException();
    }
    Metadata sent = new Metadata();
    sent.merge(received);
    received.keys().stream().filter(ForwardedIdentity::isReserved).forEach(name -> discard(sent, name));
    OURS.forEach(sent::discardAll);
    if (caller.isLocal()) {
      sent.put(REDIRECT, LOCAL);
      return sent;
    }
    sent.put(FORWARDED, "true");
    sent.put(COMMON_NAME, caller.nodeId());
    sent.put(ORGANIZATION, caller.organization());
    caller.roles().forEach(role -> sent.put(UNIT, role));
    sent.put(REMOTE_ADDRESS, caller.remoteAddress());
    sent.put(REDIRECT, caller.remoteAddress());
    return sent;
  }

  private static boolean isReserved(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    return lower.startsWith(":") || lower.startsWith("grpc-") || RESERVED.contains(lower);
  }

  private static void discard(Metadata from, String name) {
    if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
      from.discardAll(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER));
    } else if (!name.startsWith(":")) {
      from.discardAll(key(name));
    }
  }
}
