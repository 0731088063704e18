package io.swarmd.identity.certificate;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.model.certificate.CertificateText;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * A private key that signs node certificates, with the chain from these to the roots that nodes trust: directly, or through
 * intermediates while a cluster rotates its root. Immutable and thread-safe; a signature takes well under a millisecond.
 */
public final class CertificateAuthority {

  /** The default validity of certificates. */
  public static final Duration DEFAULT_EXPIRY = Duration.ofHours(2160);

  /** Shorter validities are replaced by {@link #DEFAULT_EXPIRY} (identity sheet, section 3). */
  public static final Duration MINIMUM_EXPIRY = Duration.ofHours(1);

  private static final Duration ROOT_VALIDITY = Duration.ofDays(7300);
  /** Certificates are backdated because clocks differ: a root by at least as much as the certificates it signs. */
  private static final Duration BACKDATE = Duration.ofHours(1);

  private final RootCertificates roots;
  private final X509Certificate signer;
  private final PrivateKey key;
  private final byte[] keyPem;
  private final byte[] intermediates;

  private CertificateAuthority(
      RootCertificates roots, X509Certificate signer, PrivateKey key, byte[] keyPem, byte[] intermediates) {
    this.roots = roots;
    this.signer = signer;
    this.key = key;
    this.keyPem = keyPem;
    this.intermediates = intermediates;
  }

  /** Creates the root of a new cluster. */
  public static CertificateAuthority create(Instant now) {
    KeyPair pair = PrivateKeys.generate();
    Instant notBefore = CertificateProfile.nearestMinute(now).minus(BACKDATE);
    X509Certificate certificate = CertificateProfile.root(pair, notBefore, notBefore.plus(ROOT_VALIDITY));
    RootCertificates roots = RootCertificates.parse(CertificateChain.encode(certificate), now);
    return new CertificateAuthority(roots, certificate, pair.getPrivate(), PrivateKeys.toSec1(pair).encode(),
        new byte[0]);
  }

  /**
   * The authority of known roots; the key must belong to the first certificate.
   *
   * @throws IdentityException when the key is invalid, encrypted or does not match
   */
  public static CertificateAuthority of(RootCertificates roots, byte[] keyPem) {
    return of(roots, roots.certificates().getFirst(), keyPem, new byte[0]);
  }

  /**
   * The authority of a signer that is not one of the trusted roots itself.
   *
   * @param signerPem the signer's certificate
   * @param keyPem the signer's key
   * @param intermediatesPem sent with each certificate: first the signer's certificate as signed by a root or another
   *     intermediate; empty when the roots signed the signer directly
   * @throws IdentityException when something is missing, too weak or does not match (identity sheet, section 2)
   */
  public static CertificateAuthority of(
      RootCertificates roots, byte[] signerPem, byte[] keyPem, byte[] intermediatesPem, Instant now) {
    if (signerPem.length == 0 || keyPem.length == 0) {
      throw new IdentityException("must provide both a signing key and a signing cert, or neither");
    }
    X509Certificate signer = CertificateChain.parse(signerPem).stream().findFirst()
        .orElseThrow(() -> new IdentityException("no valid signing CA certificates found"));
    AuthorityStrength.require(signer);
    List<X509Certificate> intermediates = CertificateChain.parse(intermediatesPem);
    if (!intermediates.isEmpty() && !samePower(intermediates.getFirst(), signer)) {
      throw new IdentityException("invalid intermediate chain - the first intermediate must have the same subject and "
          + "public key as the signing cert");
    }
    CertificateChain.verify(intermediates.isEmpty() ? List.of(signer) : intermediates, roots.certificates(), now);
    return of(roots, signer, keyPem, CertificateText.extract(intermediatesPem));
  }

  private static CertificateAuthority of(
      RootCertificates roots, X509Certificate signer, byte[] keyPem, byte[] intermediates) {
    Pem pem = PrivateKeys.require(keyPem);
    PrivateKey key = PrivateKeys.parse(pem);
    if (!PrivateKeys.matches(key, signer.getPublicKey())) {
      throw new IdentityException("certificate key mismatch");
    }
    return new CertificateAuthority(roots, signer, key, pem.encode(), intermediates);
  }

  private static boolean samePower(X509Certificate one, X509Certificate other) {
    return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
        && one.getPublicKey().equals(other.getPublicKey());
  }

  public RootCertificates roots() {
    return roots;
  }

  X509Certificate signer() {
    return signer;
  }

  PrivateKey key() {
    return key;
  }

  /** The private key as PEM text, in the form stored in the cluster object. */
  public byte[] keyPem() {
    return keyPem.clone();
  }

  /**
   * Signs a certificate for the public key of a request.
   *
   * @param expiry the validity from now on; the default is used when it is below the minimum
   * @return the certificate and its intermediates, as PEM text
   */
  public byte[] issue(CertificateRequest request, NodeSubject subject, Duration expiry, Instant now) {
    return issue(request.publicKey(), subject, expiry, now);
  }

  /** Signs a certificate for a locally generated key pair: the first manager's own. */
  public byte[] issue(KeyPair pair, NodeSubject subject, Duration expiry, Instant now) {
    return issue(SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()), subject, expiry, now);
  }

  private byte[] issue(SubjectPublicKeyInfo publicKey, NodeSubject subject, Duration expiry, Instant now) {
    Duration lasting = expiry.compareTo(MINIMUM_EXPIRY) < 0 ? DEFAULT_EXPIRY : expiry;
    Instant notBefore = CertificateProfile.nearestMinute(now).minus(BACKDATE);
    Instant notAfter = notBefore.plus(lasting).plus(BACKDATE);
    return CertificateChain.append(
        CertificateChain.encode(CertificateProfile.node(publicKey, subject, notBefore, notAfter, signer, key)),
        intermediates);
  }

  /**
   * Cross-signs another root: a node that trusts this authority also accepts certificates of the other root that come with this
   * copy.
   *
   * @return the copy as PEM text
   */
  public byte[] crossSign(X509Certificate otherRoot) {
    return CertificateChain.encode(CertificateProfile.crossSigned(otherRoot, signer, key));
  }

  /**
   * Issues a test certificate to ensure that nodes will accept this authority's certificates: a root may not be a CA, or may not
   * allow any CA below it.
   *
   * @param anchors roots that nodes will trust, each on its own
   * @throws IdentityException with the reason
   */
  public void tryOut(List<X509Certificate> anchors, Instant now) {
    byte[] trial = issue(PrivateKeys.generate(), new NodeSubject("trial", Role.MANAGER, "trial"), DEFAULT_EXPIRY, now);
    for (X509Certificate anchor : anchors) {
      TrialPath.walk(CertificateChain.parse(trial), anchor, now);
    }
  }

  /**
   * Checks a root whose key is held elsewhere as far as possible: that it is a CA, and that the cross-signing root allows a CA
   * below itself.
   *
   * @throws IdentityException with the reason
   */
  public static void requireAuthorities(X509Certificate root, X509Certificate vouching) {
    TrialPath.requireAuthority(root, 0);
    TrialPath.requireAuthority(vouching, 1);
  }

  /** Verifies that this authority signed the chain. */
  public void verify(List<X509Certificate> chain, Instant now) {
    CertificateChain.verify(chain, roots.certificates(), now);
  }

  /** Validates a chain as peers do in a handshake: with all rules of RFC 5280, including path lengths and key usages. */
  private static final class TrialPath {

    private static final int SIGNS_CERTIFICATES = 5;

    private TrialPath() {}

    /** @throws IdentityException when peers that trust the anchor would refuse the chain */
    static void walk(List<X509Certificate> chain, X509Certificate anchor, Instant now) {
      // As in a handshake, the path ends at a certificate with the anchor's name and key.
      List<X509Certificate> links = chain.stream().takeWhile(link -> !link.getPublicKey().equals(anchor.getPublicKey()))
          .toList();
      requireAuthority(anchor, links.size() - 1);
      try {
        CertPath path = CertificateFactory.getInstance("X.509").generateCertPath(links);
        PKIXParameters rules = new PKIXParameters(Set.of(new TrustAnchor(anchor, null)));
        rules.setRevocationEnabled(false);
        rules.setDate(Date.from(now));
        CertPathValidator.getInstance("PKIX").validate(path, rules);
      } catch (GeneralSecurityException refused) {
        throw new IdentityException("nodes that trust " + anchor.getSubjectX500Principal().getName()
            + " would reject the certificates: " + refused.getMessage(), refused);
      }
    }

    /** Java does not check the anchor's own extensions; other implementations do. */
    static void requireAuthority(X509Certificate anchor, int intermediates) {
      String name = "the certificate " + anchor.getSubjectX500Principal().getName();
      if (anchor.getBasicConstraints() < 0) {
        throw new IdentityException(name + " is not a CA: it needs the basic constraint CA:TRUE");
      }
      if (anchor.getKeyUsage() != null && !anchor.getKeyUsage()[SIGNS_CERTIFICATES]) {
        throw new IdentityException(name + " may not sign certificates: its key usage lacks keyCertSign");
      }
      if (intermediates > anchor.getBasicConstraints()) {
        throw new IdentityException(name + " allows no subordinate CA: its path length is "
            + anchor.getBasicConstraints());
      }
    }
  }
}
