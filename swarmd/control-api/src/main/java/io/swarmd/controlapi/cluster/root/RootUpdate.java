package io.swarmd.controlapi.cluster.root;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.swarmd.api.CAConfig;
import io.swarmd.api.Cluster;
import io.swarmd.api.RootCA;
import io.swarmd.api.RootRotation;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.RootCertificates;
import io.swarmd.identity.external.CrossSigningOrder;
import io.swarmd.identity.external.ExternalAuthorities;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.certificate.CertificateText;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prepares the new root CA before an update's transaction, as this may need slow requests to external CAs. */
public final class RootUpdate {

  private final RootCA current;
  private final RequestedRoot requested;
  private final ExternalAuthorities externals;
  private final Instant now;

  private RootUpdate(RootCA current, RequestedRoot requested, ExternalAuthorities externals, Instant now) {
    this.current = current;
    this.requested = requested;
    this.externals = externals;
    this.now = now;
  }

  /**
   * Returns the cluster's root after the update.
   *
   * @param stored the current cluster; the result is invalid if the transaction finds another root
   * @return fails with a gRPC error
   */
  public static CompletableFuture<RootCA> prepare(
      Cluster stored, CAConfig wanted, ExternalAuthorities externals, Instant now) {
    RootCA current = stored.getRootCa();
    RequestedRoot requested = RequestedRoot.of(wanted);
    // Other settings can also be changed while the external CAs do not answer.
    return requested.isKept(current, stored.getSpec().getCaConfig().getExternalCasList())
        ? CompletableFuture.completedFuture(current) : new RootUpdate(current, requested, externals, now).prepare();
  }

  private CompletableFuture<RootCA> prepare() {
    return reached().thenCompose(reached -> carryOut(RootTable.decide(current, requested, reached, now)));
  }

  /** Asks all external CAs in parallel. */
  private CompletableFuture<Reach> reached() {
    Map<ByteString, CompletableFuture<Optional<String>>> answers = new LinkedHashMap<>();
    RootTable.toBeReached(current, requested).forEach(root -> answers.put(root, unreached(root)));
    return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new)).thenApply(all -> new Reach(
        answers.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, answer -> answer.getValue().join()))));
  }

  /** Returns why no external CA answers for a root; empty when one does. */
  private CompletableFuture<Optional<String>> unreached(ByteString root) {
    List<String> urls = requested.urlsFor(root, current);
    if (urls.isEmpty()) {
      return CompletableFuture.completedFuture(Optional.of("none is listed for it"));
    }
    try {
      return externals.reach(urls, RootCertificates.parse(root.toByteArray(), now))
          .handle((reached, failure) -> Optional.ofNullable(failure).map(RootUpdate::text));
    } catch (IdentityException unusable) {
      return CompletableFuture.completedFuture(Optional.of(unusable.getMessage()));
    }
  }

  private static String text(Throwable failure) {
    return FailureCause.of(failure).getMessage();
  }

  private CompletableFuture<RootCA> carryOut(RootDecision decision) {
    RootCA.Builder root = current.toBuilder();
    return switch (decision) {
      case RootDecision.NoChange keep -> CompletableFuture.completedFuture(current);
      case RootDecision.KeepRoot stay -> CompletableFuture.completedFuture(root.setCaKey(stay.key()).clearRootRotation()
          .setLastForcedRotation(requested.forceRotate()).build());
      case RootDecision.ContinueRotation goOn -> {
        root.getRootRotationBuilder().setCaKey(goOn.key());
        yield CompletableFuture.completedFuture(root.setLastForcedRotation(requested.forceRotate()).build());
      }
      case RootDecision.Rotate rotate -> crossSigned(rotate).thenApply(copy -> root
          .setRootRotation(RootRotation.newBuilder().setCaCert(rotate.certificate()).setCaKey(rotate.key())
              .setCrossSignedCaCert(ByteString.copyFrom(tested(rotate, CertificateText.extract(copy)))))
          .setLastForcedRotation(requested.forceRotate()).build());
    };
  }

  /** Returns the new root signed by the current one: here, or by an external CA if that has the current root's key. */
  private CompletableFuture<byte[]> crossSigned(RootDecision.Rotate rotate) {
    RootCertificates next = RootCertificates.parse(rotate.certificate().toByteArray(), now);
    if (!current.getCaKey().isEmpty()) {
      return CompletableFuture.completedFuture(currentAuthority().crossSign(next.certificates().getFirst()));
    }
    if (rotate.key().isEmpty()) {
      throw Refusal.invalidArgument("rotating from one external CA to a different external CA is not supported");
    }
    List<String> urls = requested.urlsFor(RequestedRoot.certificateOf(current), current);
    if (urls.isEmpty()) {
      throw Refusal.invalidArgument("must provide an external CA for the current external root CA to generate a "
          + "cross-signed certificate");
    }
    CrossSigningOrder order =
        CrossSigningOrder.of(CertificateAuthority.of(next, rotate.key().toByteArray()));
    return externals.sign(urls, order, RootCertificates.parse(current.getCaCert().toByteArray(), now))
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(notCrossSigned(text(failure))));
  }

  private CertificateAuthority currentAuthority() {
    try {
      return CertificateAuthority.of(
          RootCertificates.parse(current.getCaCert().toByteArray(), now), current.getCaKey().toByteArray());
    } catch (IdentityException unusable) {
      throw notCrossSigned(unusable.getMessage());
    }
  }

  private static RuntimeException notCrossSigned(String why) {
    return Refusal.of(Status.INTERNAL,
        "unable to generate a cross-signed certificate for root rotation: " + why);
  }

  /** Tests the new root with a certificate. Once nodes have certificates that their peers refuse, nobody can take them back. */
  private byte[] tested(RootDecision.Rotate rotate, byte[] copy) {
    try {
      RootCertificates old = RootCertificates.parse(current.getCaCert().toByteArray(), now);
      RootCertificates next = RootCertificates.parse(rotate.certificate().toByteArray(), now);
      if (rotate.key().isEmpty()) {
        CertificateAuthority.requireAuthorities(
            next.certificates().getFirst(), old.certificates().getFirst());
        return copy;
      }
      CertificateAuthority.of(
          old, rotate.certificate().toByteArray(), rotate.key().toByteArray(), copy, now).tryOut(
          Stream.concat(next.certificates().stream(), old.certificates().stream().limit(1)).toList(), now);
      return copy;
    } catch (IdentityException refused) {
      throw Refusal.invalidArgument(refused.getMessage());
    }
  }

  /**
   * Decides what happens to a cluster's root: the first matching rule applies (identity sheet, section 10). Pure, except that it
   * may create the key of a new root. Whether external CAs answer is checked first, for the roots in {@link #toBeReached}.
   */
  private static final class RootTable {

    private static final Duration SHORTEST_LIFE = Duration.ofHours(8760);

    private final RootCA current;
    private final RequestedRoot requested;
    private final Reach reached;
    private final Instant now;

    private RootTable(RootCA current, RequestedRoot requested, Reach reached, Instant now) {
      this.current = current;
      this.requested = requested;
      this.reached = reached;
      this.now = now;
    }

    /** Returns the roots whose external CAs the decision may depend on. */
    static Set<ByteString> toBeReached(RootCA current, RequestedRoot requested) {
      Set<ByteString> roots = new LinkedHashSet<>();
      if (current.getCaKey().isEmpty() && !(requested.hasKey() && requested.isFor(current))) {
        roots.add(RequestedRoot.certificateOf(current));
      }
      if (current.hasRootRotation() && current.getRootRotation().getCaKey().isEmpty()) {
        roots.add(RequestedRoot.targetOf(current));
      }
      if (requested.hasCertificate() && !requested.hasKey()) {
        roots.add(requested.certificate());
      }
      return roots;
    }

    /** @param reached the results for all roots in {@link #toBeReached} */
    static RootDecision decide(RootCA current, RequestedRoot requested, Reach reached, Instant now) {
      return new RootTable(current, requested, reached, now).decide();
    }

    private RootDecision decide() {
      if (requested.hasKey() && !requested.hasCertificate()) {
        throw Refusal.invalidArgument("if a signing CA key is provided, the signing CA cert must also be provided");
      }
      if (current.getCaKey().isEmpty()) {
        if (isCurrent() && requested.hasKey()) {
          requireFitting();
          return new RootDecision.KeepRoot(requested.key());
        }
        requireReached(RequestedRoot.certificateOf(current), "current");
      }
      return requested.hasCertificate() ? decideWanted() : decideUnnamed();
    }

    private RootDecision decideUnnamed() {
      if (requested.forceRotate() != current.getLastForcedRotation()) {
        CertificateAuthority made = CertificateAuthority.create(now);
        return new RootDecision.Rotate(
            ByteString.copyFrom(made.roots().bundle()), ByteString.copyFrom(made.keyPem()));
      }
      if (current.hasRootRotation() && current.getRootRotation().getCaKey().isEmpty()) {
        requireReached(RequestedRoot.targetOf(current), "next");
      }
      return new RootDecision.NoChange();
    }

    private RootDecision decideWanted() {
      X509Certificate root = requireFitting();
      if (root.getNotAfter().toInstant().isBefore(now.plus(SHORTEST_LIFE))) {
        throw Refusal.invalidArgument("CA certificate expires too soon");
      }
      boolean external = reached.includes(requested.certificate());
      if (isCurrent() && !requested.hasKey() && !external && !current.getCaKey().isEmpty()) {
        return new RootDecision.KeepRoot(current.getCaKey());
      }
      if (!requested.hasKey()) {
        requireReached(requested.certificate(), "desired");
      }
      if (isCurrent()) {
        return new RootDecision.KeepRoot(requested.key());
      }
      if (requested.hasKey() && signsAlready(root)) {
        throw Refusal.invalidArgument("Cannot update to a cert with an identical key");
      }
      if (current.hasRootRotation() && requested.certificate().equals(RequestedRoot.targetOf(current))) {
        return new RootDecision.ContinueRotation(requested.key());
      }
      return new RootDecision.Rotate(requested.certificate(), requested.key());
    }

    private boolean isCurrent() {
      return requested.isFor(current);
    }

    /** Compares public keys, as one private key can be encoded in several ways. */
    private boolean signsAlready(X509Certificate root) {
      return roots(RequestedRoot.certificateOf(current)).certificates().getFirst().getPublicKey().equals(root.getPublicKey());
    }

    private X509Certificate requireFitting() {
      RootCertificates roots = roots(requested.certificate());
      try {
        if (requested.hasKey()) {
          CertificateAuthority.of(roots, requested.key().toByteArray());
        }
      } catch (IdentityException unfit) {
        throw Refusal.invalidArgument(unfit.getMessage());
      }
      if (roots.certificates().size() > 1) {
        throw Refusal.invalidArgument("the desired CA certificate cannot contain multiple certificates");
      }
      return roots.certificates().getFirst();
    }

    private RootCertificates roots(ByteString certificate) {
      try {
        return RootCertificates.parse(certificate.toByteArray(), now);
      } catch (IdentityException unusable) {
        throw Refusal.invalidArgument(unusable.getMessage());
      }
    }

    private void requireReached(ByteString root, String which) {
      if (!reached.includes(root)) {
        throw Refusal.invalidArgument("there must be at least one valid, reachable external CA corresponding to the "
            + which + " CA certificate: " + reached.problem(root));
      }
    }
  }

  /**
   * Whether an external CA answered, for each root.
   *
   * @param problems by root: why none answered; empty where one did
   */
  private record Reach(Map<ByteString, Optional<String>> problems) {

    boolean includes(ByteString root) {
      return problems.containsKey(root) && problems.get(root).isEmpty();
    }

    String problem(ByteString root) {
      return problems.getOrDefault(root, Optional.empty()).orElse("nobody was asked");
    }
  }

  /** What happens to a cluster's root. */
  private sealed interface RootDecision {

    record NoChange() implements RootDecision {}

    /**
     * Keeps the current root, and aborts a rotation to another one.
     *
     * @param key the root's key from now on; empty to leave signing to external CAs
     */
    record KeepRoot(ByteString key) implements RootDecision {}

    /** Continues the rotation to the same root, with a new key or without one. */
    record ContinueRotation(ByteString key) implements RootDecision {}

    /** Starts a rotation to this root, and replaces a running one. */
    record Rotate(ByteString certificate, ByteString key) implements RootDecision {}
  }
}
