package io.swarmd.dockerapi.access;

import io.swarmd.api.v1.AccessToken;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.dockerapi.http.MachineUsers;
import io.swarmd.dockerapi.http.RequestUser;
import io.swarmd.dockerapi.login.Logins;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.digest.Sha256;
import io.swarmd.proto.CallingUser;
import java.time.Instant;
import java.util.Optional;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.server.Request;

/** Authenticates the sender of a request, and finds its permissions (docs/reference/teams/docker-api.md, 4.1). Thread-safe. */
final class Callers {

  private static final String BEARER = "Bearer ";
  private static final String PEER = Callers.class.getName();

  record Caller(User user, Rights rights) {

    Caller(User user, Optional<Policy> policy) {
      this(user, Rights.of(Optional.of(user), policy));
    }
  }

  private final KnownPolicy policies;
  private final Logins logins;
  private final MachineUsers machine = new MachineUsers();

  Callers(KnownPolicy policies, Logins logins) {
    this.logins = logins;
    this.policies = policies;
  }

  /** @throws Failure when the client does not prove who it is */
  Caller of(Request request) {
    Listener listener = HttpEndpoint.listenerOf(request);
    if (listener instanceof Listener.Limited(Listener.Unix socket, User user)) {
      return new Caller(user, user.getWay() == User.Way.VIEWER_LISTENER ? Optional.empty() : policies.current());
    }
    Optional<User> peer = peer(request);
    Optional<String> token = token(request);
    boolean isOwner = peer.filter(User::getOwnsMachine).isPresent();
    Optional<Policy> policy = isOwner && token.isEmpty() ? Optional.empty() : policies.current();
    if (policy.isPresent() && token.isPresent()) {
      if (peer.isEmpty() && !request.getConnectionMetaData().isSecure()) {
        throw new Failure(401, "a token is accepted only over TLS or on a unix socket");
      }
      Optional<String> name = nameOf(token.get(), policy.get());
      if (name.isPresent()) {
        return new Caller(User.newBuilder().setWay(User.Way.TOKEN).setName(name.get()).setAddress(RequestUser.address(request))
            .build(), policy);
      }
      if (!isOwner) {
        throw new Failure(401, "the access policy has no such token");
      }
    }
    Optional<User> loggedIn = logins.userOf(request);
    if (loggedIn.isPresent()) {
      return new Caller(loggedIn.get(), policy);
    }
    // The policy that admitted the connection may have been removed since.
    if (peer.isEmpty() && listener instanceof Listener.TlsOrToken) {
      throw new Failure(401, "this address needs a client certificate, or a token of the access policy"
          + (policy.filter(rules -> rules.message().hasOidc()).isPresent() ? ": run 'swarmctl login'" : ""));
    }
    if (policy.isEmpty()) {
      return new Caller(peer.orElse(CallingUser.UNKNOWN), policy);
    }
    rejectExpired(request);
    return new Caller(peer.map(machine::withAllGroups).orElse(CallingUser.UNKNOWN), policy);
  }

  /** Cached per connection. */
  static Optional<User> peer(Request request) {
    if (request.getConnectionMetaData().getAttribute(PEER) instanceof User known) {
      return Optional.of(known);
    }
    Optional<User> peer = RequestUser.ofConnection(request);
    peer.ifPresent(user -> request.getConnectionMetaData().setAttribute(PEER, user));
    return peer;
  }

  /** TLS checks expiry only in a full handshake, and a connection or session may outlive a certificate. */
  private static void rejectExpired(Request request) {
    RequestUser.certificateExpiry(request).filter(Instant.now()::isAfter).ifPresent(end -> {
      throw new Failure(401, "the client certificate expired at " + end);
    });
  }

  private static Optional<String> token(Request request) {
    return Optional.ofNullable(request.getHeaders().get(HttpHeader.AUTHORIZATION))
        .filter(header -> header.regionMatches(true, 0, BEARER, 0, BEARER.length()))
        .map(header -> header.substring(BEARER.length()).strip());
  }

  /** Compares digests, so timing reveals nothing about a token. */
  private static Optional<String> nameOf(String token, Policy policy) {
    String digest = Sha256.hex(token);
    return policy.message().getTokensList().stream().filter(known -> known.getSha256().equalsIgnoreCase(digest))
        .map(AccessToken::getName).findFirst();
  }
}
