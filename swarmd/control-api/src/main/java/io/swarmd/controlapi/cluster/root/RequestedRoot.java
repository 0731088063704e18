package io.swarmd.controlapi.cluster.root;

import com.google.protobuf.ByteString;
import io.swarmd.api.CAConfig;
import io.swarmd.api.ExternalCA;
import io.swarmd.api.RootCA;
import io.swarmd.identity.certificate.Pem;
import io.swarmd.identity.certificate.PrivateKeys;
import io.swarmd.identity.external.ListedAuthorities;
import io.swarmd.model.certificate.CertificateText;
import java.util.List;

/**
 * The root CA that an update requests. Certificates and keys are normalized PEM text, so that equal ones have equal bytes.
 *
 * @param certificate the requested root; empty to keep the current one
 * @param key its key; empty when the cluster has it already, or when only external CAs have it
 * @param forceRotate a number that differs from the last rotation's requests a new root of any kind
 * @param externals the external CAs
 */
record RequestedRoot(ByteString certificate, ByteString key, long forceRotate, List<ExternalCA> externals) {

  static RequestedRoot of(CAConfig config) {
    return new RequestedRoot(plain(config.getSigningCaCert()), plainKey(config.getSigningCaKey()), config.getForceRotate(),
        config.getExternalCasList());
  }

  /** Keeps malformed text, so that it is rejected and not treated as missing. */
  private static ByteString plain(ByteString text) {
    return unlessEmpty(CertificateText.extract(text.toByteArray()), text);
  }

  /** Keeps the PEM headers of an encrypted key, as they say that it is encrypted. */
  private static ByteString plainKey(ByteString text) {
    return PrivateKeys.among(text.toByteArray())
        .map(key -> PrivateKeys.isEncrypted(key) ? key : Pem.of(key.label(), key.content()))
        .map(key -> ByteString.copyFrom(key.encode())).orElse(text);
  }

  private static ByteString unlessEmpty(byte[] normal, ByteString text) {
    return normal.length == 0 ? text : ByteString.copyFrom(normal);
  }

  private static ExternalCA plain(ExternalCA external) {
    return external.toBuilder().setCaCert(plain(external.getCaCert())).build();
  }

  /** Whether nothing about the root changes. */
  boolean isKept(RootCA current, List<ExternalCA> externalsSoFar) {
    return !hasCertificate() && !hasKey() && forceRotate == current.getLastForcedRotation()
        && externals.equals(externalsSoFar.stream().map(RequestedRoot::plain).toList());
  }

  static ByteString certificateOf(RootCA root) {
    return plain(root.getCaCert());
  }

  static ByteString targetOf(RootCA root) {
    return plain(root.getRootRotation().getCaCert());
  }

  boolean hasCertificate() {
    return !certificate.isEmpty();
  }

  /** Whether the requested root is the current one. */
  boolean isFor(RootCA current) {
    return hasCertificate() && certificate.equals(certificateOf(current));
  }

  boolean hasKey() {
    return !key.isEmpty();
  }

  /** Returns the URLs of the external CAs for a root; those without a root certificate belong to the current root. */
  List<String> urlsFor(ByteString root, RootCA current) {
    return ListedAuthorities.urls(externals, root, current.getCaCert());
  }

  @Override
  public String toString() {
    return "requested root, force_rotate " + forceRotate;
  }
}
