package io.swarmd.simulation.certificate;

import com.google.protobuf.ByteString;
import io.swarmd.api.Certificate;
import io.swarmd.api.IssuanceStatus;
import io.swarmd.api.Node;
import io.swarmd.api.NodeTLSInfo;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.IssuerIdentity;
import io.swarmd.identity.join.RenewalTimes;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The certificate of a node and the root it trusts. Like {@code identity.join.Renewer}, it renews the certificate in the second
 * half of its validity, or when the managers ask for it. It survives a crash of the agent, as files do.
 */
public final class NodeCertificate {

  private static final Duration SETTLE_DELAY = Duration.ofMillis(500);
  private static final Duration BACKOFF = Duration.ofSeconds(5);
  private static final Duration MAX_BACKOFF = Duration.ofHours(1);
  /** How often to check the wall clock, which may be changed. */
  private static final Duration CLOCK_CHECK_INTERVAL = Duration.ofMinutes(10);
  private static final Duration FIRST_READ_DELAY = Duration.ofMillis(100);
  /** The number of attempts to read the certificate. The interval doubles after each. */
  private static final int MAX_READS = 8;

  private final String nodeId;
  private final AuthorityClient.Source managers;
  private Optional<X509Certificate> current = Optional.empty();
  private ByteString trusted = ByteString.EMPTY;
  private NodeTLSInfo tlsInfo = NodeTLSInfo.getDefaultInstance();
  private ByteString request;
  private int requests;

  private Environment environment;
  private EventLoop loop;
  private CompletableFuture<Void> ready;
  private Runnable onChange;
  private Optional<AuthorityClient> client = Optional.empty();
  private Timer timer = () -> {};
  private Instant renewal = Instant.MAX;
  private boolean forced;
  private int failures;

  public NodeCertificate(String nodeId, AuthorityClient.Source managers) {
    this.nodeId = nodeId;
    this.managers = managers;
    this.request = firstRequest(nodeId);
  }

  /** The certificate request with which the node joined. */
  public static ByteString firstRequest(String nodeId) {
    return request(nodeId, 0);
  }

  private static ByteString request(String nodeId, int number) {
    return ByteString.copyFromUtf8("request " + number + " of " + nodeId);
  }

  /**
   * Starts renewing the certificate in a new process of the node.
   *
   * @param renewed called when the certificate or the trusted root changes
   * @return completes when the node has a certificate
   */
  public CompletableFuture<Void> start(Environment process, Runnable renewed) {
    environment = process;
    loop = process.newLoop("certificate");
    onChange = renewed;
    ready = new CompletableFuture<>();
    client = Optional.empty();
    forced = false;
    failures = 0;
    loop.execute(() -> {
      if (current.isPresent()) {
        ready.complete(null);
        scheduleRenewal();
      } else {
        read(0);
      }
    });
    return ready;
  }

  private void scheduleRenewal() {
    X509Certificate certificate = current.orElseThrow();
    renewal = RenewalTimes.renewal(
        certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant(), environment.random());
    checkClock();
  }

  private void checkClock() {
    Duration left = Duration.between(environment.now(), renewal);
    if (left.compareTo(CLOCK_CHECK_INTERVAL) > 0) {
      wait(CLOCK_CHECK_INTERVAL, this::checkClock);
    } else {
      wait(left, this::requestRenewal);
    }
  }

  private void wait(Duration delay, Runnable then) {
    timer.cancel();
    timer = loop.schedule(delay, then);
  }

  private void requestRenewal() {
    forced = false;
    request = request(nodeId, ++requests);
    connect().request(request);
    wait(FIRST_READ_DELAY, () -> read(0));
  }

  private AuthorityClient connect() {
    client.ifPresent(before -> before.close(false));
    client = Optional.of(managers.connect(loop));
    return client.get();
  }

  private void read(int number) {
    if (number == MAX_READS) {
      failures++;
      client = client.flatMap(useless -> {
        useless.close(false);
        return Optional.empty();
      });
      Duration pause = RenewalTimes.backoff(failures, BACKOFF, MAX_BACKOFF, environment.random());
      wait(pause, current.isPresent() ? this::requestRenewal : () -> read(0));
      return;
    }
    client.orElseGet(this::connect).read(this::install);
    wait(FIRST_READ_DELAY.multipliedBy(1L << number), () -> read(number + 1));
  }

  private void install(Certificate stored) {
    IssuanceStatus.State state = stored.getStatus().getState();
    boolean issued = state == IssuanceStatus.State.ISSUED || state == IssuanceStatus.State.ROTATE;
    if (client.isEmpty() || !issued || !stored.getCsr().equals(request) || stored.getCertificate().isEmpty()) {
      return;
    }
    client.get().close(true);
    client = Optional.empty();
    failures = 0;
    current = Optional.of(CertificateChain.parse(stored.getCertificate().toByteArray()).getFirst());
    changed();
    if (!ready.complete(null)) {
      onChange.run();
    }
    scheduleRenewal();
    if (forced) {
      wait(SETTLE_DELAY, this::requestRenewal);
    }
  }

  /** Call this when the managers have sent a new node object or root. */
  public void changed(Optional<Node> node, Optional<ByteString> rootCa) {
    loop.execute(() -> {
      rootCa.ifPresent(this::trust);
      if (node.filter(now -> now.getCertificate().getStatus().getState() == IssuanceStatus.State.ROTATE).isPresent()) {
        forced = true;
        if (client.isEmpty()) {
          wait(SETTLE_DELAY, this::requestRenewal);
        }
      }
    });
  }

  /** Accepts a new root only if it issued the node's certificate. */
  private void trust(ByteString root) {
    if (!trusted.equals(root) && issuer().equals(IssuerIdentity.of(root.toByteArray()))) {
      trusted = root;
      changed();
      onChange.run();
    }
  }

  private IssuerIdentity issuer() {
    return IssuerIdentity.of(current.orElseThrow());
  }

  /** The trusted root and the issuer of the certificate, for the node description. */
  public NodeTLSInfo tlsInfo() {
    return tlsInfo;
  }

  /** Computed once, because agents read it every few seconds. */
  private void changed() {
    IssuerIdentity issuer = issuer();
    tlsInfo = NodeTLSInfo.newBuilder().setTrustRoot(trusted).setCertIssuerSubject(issuer.subject())
        .setCertIssuerPublicKey(issuer.publicKey()).build();
  }

  /** Whether the last renewal failed, so that the node will try again. */
  public boolean isRetrying() {
    return failures > 0;
  }

  /** Whether the node has a certificate that has not expired. */
  public boolean isValid(Instant now) {
    return current.filter(certificate -> !now.isAfter(certificate.getNotAfter().toInstant())).isPresent();
  }

  /** Whether the node trusts only this root, and the root issued its certificate. */
  public boolean usesRoot(ByteString root) {
    return trusted.equals(root) && issuer().equals(IssuerIdentity.of(root.toByteArray()));
  }
}
