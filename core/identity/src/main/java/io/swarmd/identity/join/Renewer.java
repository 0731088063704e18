package io.swarmd.identity.join;

import io.swarmd.api.NodeSpec;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.certificate.UnknownAuthorityException;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.FailureCause;
import io.swarmd.loop.Timer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews a node's certificate in the second half of its validity, and on request, for example when the node's role changes. New
 * credentials are written to disk and then used at once.
 */
public final class Renewer implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Renewer.class);
  /** Gives the certificate authority time to see the change that caused the renewal. */
  private static final Duration SETTLING = Duration.ofMillis(500);
  private static final Duration BACKOFF = Duration.ofSeconds(5);
  private static final Duration LONGEST_BACKOFF = Duration.ofHours(1);
  /** How often the wall clock is checked: timers do not notice when it is set. */
  private static final Duration LOOK = Duration.ofMinutes(10);

  private final Environment environment;
  private final EventLoop loop;
  private final NodeIdentity identity;
  private final CertificateFiles files;
  private final Issuance issuance;
  private final UnlockKeyRequest unlockKey;
  private final RootDownload rootDownload;
  private final Readmission readmission;
  private Optional<Timer> timer = Optional.empty();
  /** The certificate for which {@link #renewal} was scheduled. */
  private NodeCredentials planned;
  private Instant renewal = Instant.MAX;
  private Optional<Role> wanted = Optional.empty();
  private boolean forced;
  private boolean renewing;
  private int failures;
  private boolean closed;

  /**
   * Does nothing before {@link #start}.
   *
   * @param loop on which it runs; the caller must close it
   * @param controlSocket the socket of this node's own manager, while it runs one
   */
  public Renewer(Environment environment, EventLoop loop, NodeIdentity identity, CertificateFiles files,
      KnownManagers managers, Supplier<Optional<Path>> controlSocket) {
    this(environment, loop, identity, files, GrpcAuthority.asNode(managers, identity, controlSocket),
        GrpcAuthority.unverified(managers),
        manager -> GrpcAuthority.asNode(managers, new NodeIdentity(manager), Optional::empty),
        roots -> GrpcAuthority.anonymous(managers, roots));
  }

  Renewer(Environment environment, EventLoop loop, NodeIdentity identity, CertificateFiles files,
      AuthorityConnector asNode, AuthorityConnector unverified,
      Function<NodeCredentials, AuthorityConnector> asManager, Function<RootCertificates, AuthorityConnector> anonymous) {
    this.environment = environment;
    this.loop = loop;
    this.identity = identity;
    this.files = files;
    this.issuance = new Issuance(environment, loop, asNode);
    this.unlockKey = new UnlockKeyRequest(loop, asManager);
    this.rootDownload = new RootDownload(environment, loop, unverified);
    this.readmission = new Readmission(environment, loop, anonymous);
  }

  public void start() {
    loop.execute(this::plan);
  }

  /**
   * Renews soon. Several calls before that cause one renewal.
   *
   * @param role the role wanted in the new certificate; requests are repeated until it has this role
   */
  public void renewNow(Optional<Role> role) {
    loop.execute(() -> {
      wanted = role.or(() -> wanted);
      forced = true;
      failures = 0;
      if (!renewing) {
        wait(SETTLING);
      }
    });
  }

  /** Stops; the result of a renewal in progress is not used. */
  @Override
  public void close() {
    loop.execute(() -> {
      closed = true;
      timer.ifPresent(Timer::cancel);
    });
  }

  private void plan() {
    if (failures > 0) {
      wait(RenewalTimes.backoff(failures, BACKOFF, LONGEST_BACKOFF, environment.random()));
      return;
    }
    NodeCredentials current = identity.current();
    if (planned != current) {
      planned = current;
      renewal = RenewalTimes.renewal(current.notBefore(), current.notAfter(), environment.random());
    }
    Duration left = Duration.between(environment.now(), renewal);
    if (left.compareTo(LOOK) > 0) {
      wait(LOOK, this::plan);
    } else {
      wait(left);
    }
  }

  private void wait(Duration delay) {
    wait(delay, this::renew);
  }

  private void wait(Duration delay, Runnable then) {
    timer.ifPresent(Timer::cancel);
    if (!closed) {
      timer = Optional.of(loop.schedule(delay, then));
    }
  }

  private void renew() {
    renewing = true;
    forced = false;
    obtain().thenComposeAsync(this::use, loop).handleAsync((credentials, failure) -> {
      renewing = false;
      conclude(credentials, failure);
      return null;
    }, loop);
  }

  private void conclude(NodeCredentials credentials, Throwable failure) {
    if (failure != null) {
      failures++;
      log.warn("the node's certificate could not be renewed: {}", FailureCause.of(failure).getMessage());
    } else {
      boolean asWanted = wanted.isEmpty() || wanted.get() == credentials.role();
      failures = asWanted ? 0 : failures + 1;
      wanted = asWanted ? Optional.empty() : wanted;
    }
    if (forced) {
      wait(SETTLING);
    } else {
      plan();
    }
  }

  /**
   * A manager's key file is already locked as required. A worker's key is stored unencrypted, so it must not be reused when the
   * node becomes a manager.
   */
  private CompletableFuture<NodeCredentials> use(NodeCredentials credentials) {
    if (credentials.role() == Role.MANAGER && identity.current().role() == Role.WORKER) {
      return unlockKey.ask(credentials, Retries.RENEWING)
          .thenApplyAsync(lock -> use(credentials, () -> files.writeManager(credentials, lock)), loop);
    }
    return CompletableFuture.completedFuture(use(credentials, () -> files.writeNode(credentials)));
  }

  private NodeCredentials use(NodeCredentials credentials, Runnable write) {
    if (closed) {
      return credentials;
    }
    write.run();
    identity.replace(credentials);
    log.info("the node's certificate was renewed: {} until {}", credentials, credentials.notAfter());
    return credentials;
  }

  private CompletableFuture<NodeCredentials> obtain() {
    return request().exceptionallyComposeAsync(failure ->
        FailureCause.of(failure) instanceof UnknownAuthorityException
            && identity.current().role() == Role.WORKER
            ? learnRoots().thenComposeAsync(learned -> request(), loop)
            : CompletableFuture.failedFuture(failure), loop);
  }

  private CompletableFuture<NodeCredentials> request() {
    NodeCredentials current = identity.current();
    if (current.role() == Role.WORKER && environment.now().isAfter(current.notAfter())) {
      return readmission.requestCertificate(current, Retries.RENEWING);
    }
    return issuance.obtain("", NodeSpec.Availability.ACTIVE, identity.current().roots(), Retries.RENEWING);
  }

  /**
   * Downloads the roots again for a worker that received a certificate from an unknown root. They are accepted only if they also
   * verify the node's current certificate.
   */
  private CompletableFuture<Void> learnRoots() {
    return rootDownload.fetch(Optional.empty(), Retries.RENEWING).thenAcceptAsync(
        roots -> new TrustedRoots(identity, files).adopt(roots.bundle(), environment.now()), loop);
  }
}
