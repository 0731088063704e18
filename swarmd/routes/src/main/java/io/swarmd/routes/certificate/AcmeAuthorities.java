package io.swarmd.routes.certificate;

import io.swarmd.api.v1.DoorKeys;
import io.swarmd.api.v1.DoorSettings;
import io.swarmd.api.v1.HostCertificate;
import io.swarmd.api.v1.IssuedChain;
import io.swarmd.http.OutboundClient;
import io.swarmd.http.TrustedAuthorities;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.LocalHostAuthority;
import io.swarmd.identity.certificate.Pem;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.model.route.HostNames;
import io.swarmd.model.route.ProxySecrets;
import io.swarmd.model.route.RouteSecrets;
import io.swarmd.model.time.WireTime;
import io.swarmd.routes.certificate.HostAuthorities.Account;
import io.swarmd.routes.certificate.HostAuthorities.Window;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.OrderBuilder;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JoseUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gets certificates from a CA by ACME (RFC 8555). Each call runs on a virtual thread of its own. Thread-safe. */
public final class AcmeAuthorities implements HostAuthorities {

  private static final Logger log = LoggerFactory.getLogger(AcmeAuthorities.class);
  private static final String PERSISTENT = "dns-persist-01";
  private static final String PUBLIC_KEY = "PUBLIC KEY";

  private volatile Optional<X509TrustManager> systemCas = Optional.empty();
  private Optional<LoggedIn> last = Optional.empty();

  private record LoggedIn(Account account, Login login) {}

  @Override
  public boolean isSystemTrusted(IssuedChain chain) {
    try {
      if (systemCas.isEmpty()) {
        systemCas = Optional.of((X509TrustManager) TrustedAuthorities.of("")[0]);
      }
      // As in TLS 1.3, where the key exchange does not depend on the certificate.
      systemCas.orElseThrow().checkServerTrusted(ChainCheck.parse(chain).toArray(X509Certificate[]::new), "UNKNOWN");
      return true;
    } catch (GeneralSecurityException | IOException untrusted) {
      return false;
    }
  }

  @Override
  public DoorKeys newKeys(Instant now) {
    KeyPair account = PrivateKeys.generate();
    return LocalHostAuthority.create(now).setAccountKey(pem(account))
        .setThumbprint(AcmeUtils.base64UrlEncode(JoseUtils.thumbprint(account.getPublic()))).build();
  }

  @Override
  public IssuedChain signLocally(DoorKeys keys, String host, Instant now) {
    return issued(LocalHostAuthority.issue(keys, host, now), "");
  }

  private static IssuedChain issued(String pem, String acmeUrl) {
    X509Certificate leaf = leaf(pem);
    return IssuedChain.newBuilder().setPem(pem).setAcmeUrl(acmeUrl)
        .setNotBefore(WireTime.timestamp(leaf.getNotBefore().toInstant()))
        .setNotAfter(WireTime.timestamp(leaf.getNotAfter().toInstant())).build();
  }

  private static X509Certificate leaf(String pem) {
    return RouteSecrets.leaf(pem.getBytes(StandardCharsets.US_ASCII));
  }

  private static String pem(KeyPair pair) {
    return text(PrivateKeys.toPkcs8(pair.getPrivate()).encode())
        + text(Pem.of(PUBLIC_KEY, pair.getPublic().getEncoded()).encode());
  }

  private static String text(byte[] pem) {
    return new String(pem, StandardCharsets.US_ASCII);
  }

  private static KeyPair pair(String pem) throws GeneralSecurityException {
    List<Pem> blocks = Pem.parseAll(pem.getBytes(StandardCharsets.US_ASCII));
    return new KeyPair(KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(blocks.getLast().content())),
        PrivateKeys.parse(blocks.getFirst()));
  }

  @Override
  public CompletableFuture<Probe> checkReachability(Account account, String host) {
    return call(account, () -> HostRequests.checkReachability(host, account.keys().getThumbprint()));
  }

  @Override
  public CompletableFuture<Order> order(Account account, HostCertificate stored) {
    return call(account, () -> {
      Login login = login(account);
      org.shredzone.acme4j.Order order = create(login, stored);
      Duration delay = Duration.ZERO;
      for (Authorization proof : order.getAuthorizations()) {
        if (proof.getStatus() == Status.PENDING && challenge(account, stored, proof) instanceof Dns01Challenge dns) {
          HostRequests.post(account.settings().getAcmeDnsHook(), "present", dns.getRRName(proof.getIdentifier()),
              dns.getDigest());
          delay = OrderRules.DNS_DELAY;
        }
      }
      return new Order(order.getLocation().toString(), pem(PrivateKeys.generate()), delay);
    });
  }

  /** A replacement order is exempt from rate limits. A CA accepts only one per certificate. */
  private static org.shredzone.acme4j.Order create(Login login, HostCertificate stored) throws AcmeException {
    OrderBuilder plain = login.newOrder().domain(stored.getHost());
    if (!stored.getIssued().getAcmeUrl().equals(stored.getAcmeUrl()) || !hasRenewalInfo(login)) {
      return plain.create();
    }
    try {
      return login.newOrder().domain(stored.getHost()).replaces(leaf(stored.getIssued().getPem())).create();
    } catch (AcmeRateLimitedException limited) {
      throw limited;
    } catch (AcmeServerException notReplaced) {
      return plain.create();
    }
  }

  private static boolean hasRenewalInfo(Login login) throws AcmeException {
    return login.getSession().resourceUrlOptional(Resource.RENEWAL_INFO).isPresent();
  }

  private static Challenge challenge(Account account, HostCertificate stored, Authorization proof) {
    boolean isWildcard = HostNames.isWildcard(stored.getHost());
    boolean hasHook = !account.settings().getAcmeDnsHook().isEmpty();
    List<String> types = !OrderRules.usesDns(stored, account.settings()) ? List.of(Http01Challenge.TYPE)
        : hasHook ? List.of(Dns01Challenge.TYPE, PERSISTENT) : List.of(PERSISTENT);
    String advice = isWildcard && !hasHook
        ? "a wildcard needs a DNS record for each order at this CA: set \"swarmctl cluster update default "
            + "--acme-dns-hook URL\", or give the route cert="
        : "the CA does not offer " + types.getFirst();
    return types.stream().flatMap(type -> proof.<Challenge>findChallenge(type).stream()).findFirst()
        .orElseThrow(() -> new ChallengeFailure(advice));
  }

  @Override
  public CompletableFuture<OrderState> finish(Account account, HostCertificate stored) {
    return call(account, () -> {
      Login login = login(account);
      org.shredzone.acme4j.Order order = login.bindOrder(URI.create(stored.getOrderUrl()).toURL());
      Optional<Instant> pollAt = order.fetch();
      switch (order.getStatus()) {
        case PENDING -> trigger(account, stored, order);
        case READY -> order.execute(pair(stored.getOrderKey()));
        case PROCESSING -> { }
        case VALID -> {
          cleanUp(account, stored, order);
          return new OrderState(Optional.of(download(stored, order)), Optional.empty());
        }
        default -> {
          cleanUp(account, stored, order);
          throw new ChallengeFailure(rejectionMessage(login, stored, order));
        }
      }
      return new OrderState(Optional.empty(), pollAt);
    });
  }

  private static void trigger(Account account, HostCertificate stored, org.shredzone.acme4j.Order order) throws AcmeException {
    for (Authorization proof : order.getAuthorizations()) {
      if (proof.getStatus() == Status.PENDING) {
        Challenge challenge = challenge(account, stored, proof);
        if (challenge.getStatus() == Status.PENDING) {
          challenge.trigger();
        }
      }
    }
  }

  private static IssuedChain download(HostCertificate stored, org.shredzone.acme4j.Order order) throws GeneralSecurityException {
    KeyPair pair = pair(stored.getOrderKey());
    List<X509Certificate> chain = order.getCertificate().getCertificateChain();
    if (!PrivateKeys.matches(pair.getPrivate(), chain.getFirst().getPublicKey())) {
      throw new Failure("the CA has issued the certificate for another key", true, Optional.empty());
    }
    return issued(chain.stream().map(CertificateChain::encode).map(AcmeAuthorities::text).collect(Collectors.joining())
        + text(PrivateKeys.toPkcs8(pair.getPrivate()).encode()), stored.getAcmeUrl());
  }

  private static void cleanUp(Account account, HostCertificate stored, org.shredzone.acme4j.Order order) {
    String hook = account.settings().getAcmeDnsHook();
    if (OrderRules.usesDns(stored, account.settings()) && !hook.isEmpty()) {
      order.getAuthorizations().forEach(proof -> proof.findChallenge(Dns01Challenge.class).ifPresent(dns ->
          HostRequests.postIfPossible(hook, "cleanup", dns.getRRName(proof.getIdentifier()), dns.getDigest())));
    }
  }

  /** The message starts with the fix. */
  private static String rejectionMessage(Login login, HostCertificate stored, org.shredzone.acme4j.Order order) {
    String domain = HostNames.domain(stored.getHost());
    Optional<Challenge> failed = order.getAuthorizations().stream().flatMap(proof -> proof.getChallenges().stream())
        .filter(challenge -> challenge.getError().isPresent()).findFirst();
    String advice = failed.map(challenge -> switch (challenge.getType()) {
      case PERSISTENT -> "add the DNS record _validation-persist." + domain + " TXT \""
          + OutboundClient.shown(challenge.getJSON().get("issuer-domain-names").asArray().get(0).asString()) + "; accounturi="
          + login.getAccountLocation() + "; policy=wildcard\"; ";
      case Dns01Challenge.TYPE -> "check the DNS hook; ";
      default -> "port 80 of " + domain + " must reach the swarm's nodes; ";
    }).orElse("");
    return advice + failed.flatMap(Challenge::getError).or(order::getError).map(AcmeConnection::describe)
        .orElse("the CA has ended the order");
  }

  @Override
  public CompletableFuture<Optional<Window>> window(Account account, IssuedChain issued) {
    return call(account, () -> {
      Login login = login(account);
      if (!hasRenewalInfo(login)) {
        return Optional.empty();
      }
      RenewalInfo info = login.bindRenewalInfo(leaf(issued.getPem()));
      Optional<Instant> askAt = info.fetch();
      info.getJSON().get("explanationURL").optional().ifPresent(page ->
          log.info("the CA explains a certificate's renewal time at {}", OutboundClient.shown(page.asString())));
      return Optional.of(new Window(info.getSuggestedWindowStart(), info.getSuggestedWindowEnd(), askAt))
          .filter(window -> window.start().isBefore(window.end()));
    });
  }

  /** The CA finds the account by its key, so nothing of it is stored. */
  private synchronized Login login(Account account) throws AcmeException, GeneralSecurityException, IOException {
    if (last.filter(known -> known.account().equals(account)).isEmpty()) {
      DoorSettings settings = account.settings();
      OutboundClient client = new OutboundClient(settings.getAcmeCa());
      Session session = AcmeConnection.session(ProxySecrets.acmeUrl(settings), client);
      try {
        last = Optional.of(new LoggedIn(account, AcmeAccounts.register(session, settings, pair(account.keys().getAccountKey()))));
      } catch (AcmeException | RuntimeException refused) {
        client.close();
        throw refused;
      }
    }
    return last.orElseThrow().login();
  }

  private <T> CompletableFuture<T> call(Account account, Callable<T> work) {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return work.call();
      } catch (Failure own) {
        throw own;
      } catch (Exception failure) {
        throw toFailure(account, failure);
      }
    }, Thread::startVirtualThread);
  }

  /** The library also loads on demand, and then wraps its exceptions. */
  private Failure toFailure(Account account, Exception failure) {
    List<Throwable> causes = Stream.<Throwable>iterate(failure, cause -> cause != null, Throwable::getCause).toList();
    for (Throwable cause : causes) {
      if (cause instanceof AcmeRateLimitedException limited) {
        return new Failure(AcmeConnection.describe(limited.getProblem()), false, limited.getRetryAfter());
      }
      if (cause instanceof AcmeServerException refused) {
        // The CA may have lost the account.
        synchronized (this) {
          last = Optional.empty();
        }
        return new Failure(AcmeConnection.describe(refused.getProblem()), !refused.getType().toString()
            .matches(".*:(serverInternal|badNonce|orderNotReady)"),
            Optional.empty());
      }
    }
    String host = URI.create(ProxySecrets.acmeUrl(account.settings())).getHost();
    if (OutboundClient.isUntrusted(failure)) {
      return new Failure("the certificate of " + host + " is not trusted: set \"swarmctl cluster update default --acme-ca FILE\"",
          false, Optional.empty());
    }
    // The CA does not always return a problem document for an unknown order.
    return new Failure("the CA at " + host + " cannot be queried: " + OutboundClient.rootCause(causes.getFirst()),
        String.valueOf(causes.getLast().getMessage()).startsWith("HTTP 4"), Optional.empty());
  }
}
