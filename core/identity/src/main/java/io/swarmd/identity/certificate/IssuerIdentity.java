package io.swarmd.identity.certificate;

import com.google.protobuf.ByteString;
import io.swarmd.api.NodeTLSInfo;
import java.security.cert.X509Certificate;

/**
 * The signer of a node's certificate, as nodes report it: the authority's name and its public key, both as DER. Two roots may
 * have the same name; the key distinguishes them (identity sheet, 10.3).
 */
public record IssuerIdentity(ByteString subject, ByteString publicKey) {

  public static IssuerIdentity of(X509Certificate authority) {
    return new IssuerIdentity(ByteString.copyFrom(authority.getSubjectX500Principal().getEncoded()),
        ByteString.copyFrom(authority.getPublicKey().getEncoded()));
  }

  /** The first certificate of a PEM text. */
  public static IssuerIdentity of(byte[] authorityPem) {
    return of(CertificateChain.parse(authorityPem).getFirst());
  }

  /** The issuer that a node has reported; empty fields when it has reported none yet. */
  public static IssuerIdentity of(NodeTLSInfo reported) {
    return new IssuerIdentity(reported.getCertIssuerSubject(), reported.getCertIssuerPublicKey());
  }
}
