package io.swarmd.identity.join;

import io.swarmd.api.NodeSpec;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.token.JoinToken;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.text.PastedText;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Makes this machine a node of an existing cluster. The credentials are on disk when it is done; after a failure at most the
 * cluster's root is.
 */
public final class JoinClient {

  private final Environment environment;
  private final EventLoop loop;
  private final CertificateFiles files;
  private final AuthorityConnector unverified;
  private final Function<RootCertificates, AuthorityConnector> anonymous;
  private final UnlockKeyRequest unlockKey;

  /** @param loop on which it runs; the caller must close it */
  public JoinClient(Environment environment, EventLoop loop, KnownManagers managers, CertificateFiles files) {
    this(environment, loop, files, GrpcAuthority.unverified(managers),
        roots -> GrpcAuthority.anonymous(managers, roots),
        manager -> GrpcAuthority.asNode(managers, new NodeIdentity(manager), Optional::empty));
  }

  JoinClient(Environment environment, EventLoop loop, CertificateFiles files, AuthorityConnector unverified,
      Function<RootCertificates, AuthorityConnector> anonymous,
      Function<NodeCredentials, AuthorityConnector> asManager) {
    this.environment = environment;
    this.loop = loop;
    this.files = files;
    this.unverified = unverified;
    this.anonymous = anonymous;
    this.unlockKey = new UnlockKeyRequest(loop, asManager);
  }

  /**
   * Joins the cluster.
   *
   * @param known roots on disk, which are not downloaded again
   * @param token as the user typed it; empty to trust the first root received
   * @return the credentials; fails with an {@link IdentityException} of one line
   */
  public CompletableFuture<NodeCredentials> join(
      Optional<RootCertificates> known, String token, NodeSpec.Availability availability) {
    return join(known, token, availability, _ -> CompletableFuture.completedFuture(null));
  }

  /** @param precondition runs once the roots are known; if it fails, nothing is written here or in the cluster */
  public CompletableFuture<NodeCredentials> join(Optional<RootCertificates> known, String token,
      NodeSpec.Availability availability, Function<RootCertificates, CompletableFuture<Void>> precondition) {
    Optional<JoinToken> pin;
    try {
      pin = token.isEmpty() ? Optional.empty() : Optional.of(JoinToken.parse(token));
    } catch (IdentityException malformed) {
      return CompletableFuture.failedFuture(malformed);
    }
    if (pin.filter(JoinToken::fips).isPresent()) {
      return CompletableFuture.failedFuture(
          new IdentityException("node is not FIPS-enabled but cluster requires FIPS"));
    }
    return known.map(CompletableFuture::completedFuture)
        .orElseGet(() -> new RootDownload(environment, loop, unverified).fetch(pin, Retries.JOINING))
        .thenComposeAsync(roots -> precondition.apply(roots).thenApply(_ -> roots), loop)
        .thenComposeAsync(roots -> {
          if (known.isEmpty()) {
            files.writeRoots(roots);
          }
          return obtain(roots, PastedText.word(token), availability);
        }, loop);
  }

  private CompletableFuture<NodeCredentials> obtain(
      RootCertificates roots, String token, NodeSpec.Availability availability) {
    return new Issuance(environment, loop, anonymous.apply(roots))
        .obtain(token, availability, roots, Retries.JOINING)
        .thenComposeAsync(this::keep, loop);
  }

  private CompletableFuture<NodeCredentials> keep(NodeCredentials credentials) {
    if (credentials.role() == Role.WORKER) {
      files.writeNode(credentials);
      return CompletableFuture.completedFuture(credentials);
    }
    return unlockKey.ask(credentials, Retries.ADMITTED).thenApplyAsync(lock -> {
      files.writeManager(credentials, lock);
      return credentials;
    }, loop);
  }
}
