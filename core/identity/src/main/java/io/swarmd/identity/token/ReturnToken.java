package io.swarmd.identity.token;

import io.swarmd.identity.IdentityException;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateChain;
import io.swarmd.identity.certificate.CertificateSubject;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.RootCertificates;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * The proof that a node with an outdated certificate sends instead of a join token: the certificate, and a signature with its
 * key on the request for the next one. An eavesdropper cannot use it, because the request contains a new key of the node.
 */
public final class ReturnToken {

  private static final String PREFIX = "SWMRETURN-1.";
  private static final byte[] PURPOSE = "a node asks for a certificate with an expired one\n".getBytes(StandardCharsets.UTF_8);

  private ReturnToken() {}

  /** @param request the request for the new certificate */
  public static String of(NodeCredentials expired, byte[] request) {
    try {
      Signature signature = algorithm(expired.key());
      signature.initSign(expired.key());
      signature.update(PURPOSE);
      signature.update(request);
      Base64.Encoder text = Base64.getEncoder();
      return PREFIX + text.encodeToString(expired.chainPem()) + "." + text.encodeToString(signature.sign());
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  private static Signature algorithm(Key key) throws GeneralSecurityException {
    return Signature.getInstance(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
  }

  /** Whether the text has the form of such a token. */
  public static boolean isReturnToken(String token) {
    return token.startsWith(PREFIX);
  }

  /**
   * The id of the node that sent it.
   *
   * @param grace how long after the expiry of its certificate it is accepted
   * @throws IdentityException with one line for the node's operator, when it is invalid
   */
  public static String verified(
      String token, byte[] request, RootCertificates roots, String clusterId, Duration grace, Instant now) {
    String[] parts = token.substring(PREFIX.length()).split("\\.", 2);
    List<X509Certificate> chain = CertificateChain.parse(decoded(parts[0]));
    CertificateChain.verifyExpired(chain, roots.certificates(), now);
    CertificateSubject subject = CertificateSubject.of(chain.getFirst());
    Instant end = chain.getFirst().getNotAfter().toInstant();
    if (!subject.organization().equals(clusterId) || !isSigned(chain.getFirst(), request, decoded(parts[parts.length - 1]))) {
      throw new IdentityException("the expired certificate is not this node's, or not of this swarm");
    }
    if (Role.among(subject.units()).isEmpty() || subject.isSelfIssued()) {
      throw new IdentityException("the expired certificate was not issued to a node by a leader");
    }
    if (now.isAfter(end.plus(grace))) {
      throw new IdentityException("the certificate of node " + subject.commonName() + " expired on " + end + ", longer ago than "
          + "the managers' --late-renewal of " + grace.toDays() + " days allows: check their clocks, then raise that flag, "
          + "or remove the node and let it join again");
    }
    return subject.commonName();
  }

  private static byte[] decoded(String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException malformed) {
      throw new IdentityException("malformed certificate", malformed);
    }
  }

  private static boolean isSigned(X509Certificate certificate, byte[] request, byte[] proof) {
    try {
      Signature signature = algorithm(certificate.getPublicKey());
      signature.initVerify(certificate);
      signature.update(PURPOSE);
      signature.update(request);
      return signature.verify(proof);
    } catch (GeneralSecurityException foreign) {
      return false;
    }
  }
}
