package io.swarmd.identity.authorization;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.swarmd.api.v1.RaftTransportGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.identity.Caller;
import io.swarmd.identity.certificate.CertificateSubject;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.proto.CallingUser;
import io.swarmd.proto.ReasonTrailer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Checks every call to a server: admits it with its {@link Caller} in the gRPC context, or ends it with {@code
 * PERMISSION_DENIED}. Nobody may call a method without an {@link AccessRule}. Thread-safe.
 */
public final class Authorization {

  /** Decides one call. */
  private interface Gate {
    Caller admit(String service, AccessRule rule, Peer peer, Metadata headers) throws CallerCheck.Refused;
  }

  private final Gate gate;

  private Authorization(Gate gate) {
    this.gate = gate;
  }

  /**
   * For the remote API: uses the client's certificate, or the identity that a forwarding manager sends.
   *
   * @param organization this cluster's id
   * @param removed whether a node was removed from the cluster, checked for every call; removed nodes are refused
   */
  public static Authorization remote(Supplier<String> organization, Predicate<String> removed) {
    return remote(organization, removed, _ -> false);
  }

  /** @param isManager whether a node with a self-issued certificate is still a manager, checked for each of its calls */
  public static Authorization remote(Supplier<String> organization, Predicate<String> removed, Predicate<String> isManager) {
    return new Authorization((service, rule, presented, headers) -> {
      // Raft has its own list of members. A follower that is behind learns only through Raft that its leader is a manager.
      Peer peer = RaftTransportGrpc.SERVICE_NAME.equals(service) ? presented : presented.confirmedBy(isManager);
      CallerCheck check = new CallerCheck(organization.get(), removed);
      Optional<ForwardedIdentity> forwarded = ForwardedIdentity.read(headers);
      return rule.open() ? check.admit(peer, forwarded) : check.authorize(rule.roles(), peer, forwarded);
    });
  }

  /**
   * For the control socket, which is protected by its file permissions: every call counts as this node's own.
   *
   * @param self this node as a caller, without a remote address
   */
  public static Authorization controlSocket(Supplier<Caller> self) {
    return new Authorization((service, rule, peer, headers) -> self.get());
  }

  /** Adds the check to all methods of the server that is being built. */
  public void addTo(ServerBuilder<?> server) {
    server.addTransportFilter(new PeerReader()).intercept(new Interceptor(gate));
  }

  /** Reads the client's certificate once per connection instead of once per call. */
  private static final class PeerReader extends ServerTransportFilter {
    @Override
    public Attributes transportReady(Attributes transport) {
      return Peer.noted(transport);
    }
  }

  private static final class Interceptor implements ServerInterceptor {

    private final Gate gate;
    /** Cached rules by method name. */
    private final Map<String, Optional<AccessRule>> rules = new ConcurrentHashMap<>();

    Interceptor(Gate gate) {
      this.gate = gate;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      var method = call.getMethodDescriptor();
      Optional<AccessRule> rule = rules.computeIfAbsent(method.getFullMethodName(), name -> AccessRule.of(method));
      if (rule.isEmpty()) {
        return refuse(call, ReasonCode.NODE_UNAUTHORIZED,
            ReasonCode.NODE_UNAUTHORIZED + ": method " + method.getFullMethodName() + " is open to nobody");
      }
      try {
        Caller caller = gate.admit(method.getServiceName(), rule.get(), call.getAttributes().get(Peer.KEY), headers);
        // Only managers act for users. Naming one never adds to what a manager may do.
        User user = caller.isManager() ? CallingUser.of(headers).orElse(null) : null;
        return Contexts.interceptCall(
            Context.current().withValues(Caller.KEY, caller, CallingUser.KEY, user), call, headers, next);
      } catch (CallerCheck.Refused refused) {
        return refuse(call, refused.reason, refused.getMessage());
      }
    }

    private static <Q, A> ServerCall.Listener<Q> refuse(ServerCall<Q, A> call, ReasonCode reason, String text) {
      call.close(Status.PERMISSION_DENIED.withDescription(text), ReasonTrailer.of(reason.name()));
      return new ServerCall.Listener<>() {};
    }
  }

  /**
   * Determines the caller and whether it may call; a pure function, with the texts that clients match on (identity sheet, 7.1 to
   * 7.4).
   *
   * @param organization the id of this cluster
   * @param removed whether a node was removed from the cluster
   */
  record CallerCheck(String organization, Predicate<String> removed) {
    private static final String DENIED = ReasonCode.NODE_UNAUTHORIZED + ": ";
    /** The prefix of a status inside the text of another. */
    private static final String INNER = "rpc error: code = PermissionDenied desc = ";
    private static final List<String> FORWARDERS = List.of(Caller.MANAGER);

    /** A refused call; the message is the complete description for the client. */
    static final class Refused extends Exception {
      final ReasonCode reason;

      Refused(String message) {
        this(ReasonCode.NODE_UNAUTHORIZED, message);
      }

      Refused(ReasonCode reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
      }
    }

    /** The caller, if it has one of the roles. */
    Caller authorize(List<String> roles, Peer peer, Optional<ForwardedIdentity> forwarded) throws Refused {
      if (forwarded.isPresent()) {
        CertificateSubject forwarder = verified(peer, FORWARDERS, "unauthorized forwarder role: ", forwarded);
        return authorizeForwarded(roles, forwarded.get(), forwarder.commonName());
      }
      CertificateSubject subject = verified(peer, roles, "unauthorized peer role: ", forwarded);
      return new Caller(subject.commonName(), subject.units(), subject.organization(), peer.address(), Optional.empty());
    }

    /** The caller of a method that is open to all: as {@link #authorize}, or else a caller without a certificate. */
    Caller admit(Peer peer, Optional<ForwardedIdentity> forwarded) {
      try {
        return authorize(List.of(Caller.WORKER, Caller.MANAGER), peer, forwarded);
      } catch (Refused anonymous) {
        return new Caller("", Set.of(), "", firstAddress(peer, forwarded), Optional.empty());
      }
    }

    private String firstAddress(Peer peer, Optional<ForwardedIdentity> forwarded) {
      try {
        verified(peer, FORWARDERS, "", forwarded);
        return forwarded.map(ForwardedIdentity::remoteAddress).filter(address -> !address.isEmpty())
            .orElse(peer.address());
      } catch (Refused notAManager) {
        return peer.address();
      }
    }

    private CertificateSubject verified(Peer peer, List<String> roles, String who, Optional<ForwardedIdentity> forwarded)
        throws Refused {
      if (!peer.tls()) {
        throw new Refused(DENIED + who + INNER + "request is not using TLS");
      }
      CertificateSubject subject = peer.certificate()
          .orElseThrow(() -> new Refused(DENIED + who + INNER + "no client certificates in request"));
      if (subject.units().stream().noneMatch(roles::contains)) {
        throw refusedInside(who, "remote certificate not part of OUs: " + list(roles));
      }
      if (!subject.organization().equals(organization)) {
        throw refusedInside(who, "remote certificate not part of organization: " + organization);
      }
      if (removed.test(subject.commonName())) {
        boolean isCaller = forwarded.isEmpty() || forwarded.get().nodeId().equals(subject.commonName());
        throw new Refused(isCaller ? ReasonCode.NODE_REMOVED : ReasonCode.NODE_UNAUTHORIZED,
            DENIED + who + INNER + DENIED + removedText(subject.commonName()));
      }
      return subject;
    }

    private static Refused refusedInside(String who, String text) {
      return new Refused(DENIED + who + INNER + DENIED + text);
    }

    private Caller authorizeForwarded(List<String> roles, ForwardedIdentity first, String forwarder) throws Refused {
      if (first.nodeId().isEmpty() || first.organization().isEmpty() || first.roles().isEmpty()) {
        throw new Refused(DENIED + "missing information in forwarded request");
      }
      if (first.roles().stream().noneMatch(roles::contains)) {
        throw new Refused(DENIED + "unauthorized forwarded role, expecting: " + list(roles));
      }
      if (!first.organization().equals(organization)) {
        throw new Refused(DENIED + "organization mismatch, expecting: " + organization);
      }
      if (removed.test(first.nodeId())) {
        throw new Refused(ReasonCode.NODE_REMOVED, DENIED + removedText(first.nodeId()));
      }
      return new Caller(first.nodeId(), Set.copyOf(first.roles()), first.organization(), first.remoteAddress(),
          Optional.of(forwarder));
    }

    private static String removedText(String nodeId) {
      return "node " + nodeId + ReasonCode.NODE_REMOVED;
    }

    private static String list(List<String> roles) {
      return "[" + String.join(" ", roles) + "]";
    }
  }
}
