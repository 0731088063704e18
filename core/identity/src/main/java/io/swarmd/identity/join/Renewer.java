package io.swarmd.identity.join;

import io.swarmd.api.NodeSpec;
import io.swarmd.identity.IdentityException;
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
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews a node's certificate in the second half of its validity, and on request, for example when the node's role changes. New
 * credentials are written to disk and then used at once. A certificate that has expired or is not valid yet is renewed at once.
 */
public final class Renewer implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Renewer.class);
  /** Gives the certificate authority time to see the change that caused the renewal. */
  private static final Duration SETTLING = Duration.ofMillis(500);
  private static final Duration BACKOFF = Duration.ofSeconds(5);
  private static final Duration LONGEST_BACKOFF = Duration.ofHours(1);
  /** How often the wall clock is checked: timers do not notice when it is set. */
  private static final Duration LOOK = Duration.ofSeconds(30);
  /** Without a valid certificate the node is cut off, and must return soon after its managers do. */
  private static final Duration MAX_URGENT_BACKOFF = Duration.ofSeconds(20);

  private final Environment environment;
  private final EventLoop loop;
  private final NodeIdentity identity;
  private final CertificateFiles files;
  private final Issuance issuance;
  private final UnlockKeyRequest unlockKey;
  private final RootDownload rootDownload;
  private final Readmission readmission;
  /** The credentials on disk. Self-issued ones are only in memory, so a wrong clock cannot replace a good certificate. */
  private volatile NodeCredentials stored;
  private volatile Function<NodeCredentials, Optional<NodeCredentials>> selfIssuer = _ -> Optional.empty();
  private volatile Optional<String> lastFailure = Optional.empty();
  private boolean problemLogged;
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
    this.stored = identity.current();
    identity.onChange(changed -> {
      if (!changed.isSelfIssued()) {
        stored = changed;
      }
    });
  }

  /** @param issuer returns temporary credentials for the node's last ones, if it is a manager with the CA key */
  public void selfIssueWith(Function<NodeCredentials, Optional<NodeCredentials>> issuer) {
    selfIssuer = issuer;
  }

  /** A text for users while the node's certificate is outside its validity. Any thread may call. */
  public Optional<String> problem() {
    return dateProblem().map(dates -> dates + ": set the clock if it is wrong; the certificate is renewed automatically"
        + lastFailure.map(reason -> " (last attempt: " + reason + ")").orElse(""));
  }

  private Optional<String> dateProblem() {
    NodeCredentials last = stored;
    Instant now = environment.now();
    return last.isValidAt(now) ? Optional.empty()
        : Optional.of("this machine's clock shows " + now.truncatedTo(ChronoUnit.SECONDS) + ", but the node's certificate "
            + (now.isAfter(last.notAfter()) ? "expired on " + last.notAfter() : "is not valid before " + last.notBefore()));
  }

  private boolean isUrgent() {
    return identity.current().isSelfIssued() || !identity.current().isValidAt(environment.now());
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
    if (isUrgent()) {
      wait(failures == 0 ? Duration.ZERO : RenewalTimes.backoff(failures, BACKOFF, MAX_URGENT_BACKOFF, environment.random()));
      return;
    }
    if (failures > 0) {
      backOff(RenewalTimes.backoff(failures, BACKOFF, LONGEST_BACKOFF, environment.random()));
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

  private void backOff(Duration left) {
    if (isUrgent()) {
      renew();
    } else if (left.compareTo(LOOK) > 0) {
      wait(LOOK, () -> backOff(left.minus(LOOK)));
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
    CompletableFuture<NodeCredentials> obtained = CompletableFuture.runAsync(this::checkDates, loop).thenCompose(_ -> obtain());
    obtained.thenComposeAsync(this::use, loop).handleAsync((credentials, failure) -> {
      renewing = false;
      conclude(credentials, failure);
      return null;
    }, loop);
  }

  /** Switches to a certificate that is valid now, if the node has one or can issue one. */
  private void checkDates() {
    Optional<String> problem = dateProblem();
    if (problem.isPresent() && !problemLogged) {
      log.warn("{}: renewing it; set the clock if it is wrong", problem.get());
    }
    problemLogged = problem.isPresent();
    Instant now = environment.now();
    if (!stored.roots().isAnyValidAt(now)) {
      // The node's own manager would sign a certificate that is never valid together with its root.
      throw new IdentityException("by this machine's clock, the swarm's root certificate is not valid");
    }
    if (!identity.current().isValidAt(now)) {
      (stored.isValidAt(now) ? Optional.of(stored) : selfIssuer.apply(stored)).ifPresent(identity::replace);
    }
  }

  private void conclude(NodeCredentials credentials, Throwable failure) {
    lastFailure = Optional.ofNullable(failure).map(thrown -> FailureCause.of(thrown).getMessage());
    if (failure != null) {
      failures++;
      log.warn("the node's certificate could not be renewed: {}", FailureCause.of(failure).getMessage());
    } else {
      boolean asWanted = wanted.isEmpty() || wanted.get() == credentials.role();
      // Without a pause, a node whose clock is ahead would renew in a loop.
      boolean overdue = RenewalTimes.isOverdue(credentials.notBefore(), credentials.notAfter(), environment.now());
      if (overdue) {
        log.warn("the new certificate is already due for renewal: this machine's clock is ahead of the leader's");
      }
      problemLogged = false;
      failures = asWanted && !overdue ? 0 : failures + 1;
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
    boolean valid = current.isValidAt(environment.now());
    if (!valid && current.role() == Role.WORKER) {
      return readmission.requestCertificate(stored, Retries.RENEWING);
    }
    // A manager needs no certificate on its own control socket.
    CompletableFuture<NodeCredentials> issued =
        issuance.obtain("", NodeSpec.Availability.ACTIVE, current.roots(), Retries.RENEWING);
    return valid ? issued : issued.exceptionallyCompose(_ -> readmission.requestCertificate(stored, Retries.RENEWING));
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
