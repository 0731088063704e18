package io.swarmd.identity.external;

import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.CertificateRequest;
import java.security.cert.X509Certificate;

/**
 * A request that an external authority cross-signs a new root, for a cluster that rotates to that root.
 *
 * @param requestPem a request made with the root's key
 * @param root the root itself
 */
public record CrossSigningOrder(byte[] requestPem, X509Certificate root) implements SigningOrder {

  public static CrossSigningOrder of(CertificateAuthority root) {
    return new CrossSigningOrder(CertificateRequest.ofAuthority(root), root.roots().certificates().getFirst());
  }
}
