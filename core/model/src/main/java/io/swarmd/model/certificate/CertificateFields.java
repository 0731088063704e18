package io.swarmd.model.certificate;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.ExternalCA;
import io.swarmd.api.NodeDescription;

/**
 * Removes private keys from the certificate fields of objects: nodes may report one, and release 0.1 stored them. Pure.
 */
public final class CertificateFields {

  private CertificateFields() {}

  /** Returns the same instance when nothing has to be removed. */
  public static Cluster withoutKeys(Cluster stored) {
    Cluster.Builder held = stored.toBuilder();
    if (stored.hasRootCa()) {
      held.getRootCaBuilder().setCaCert(CertificateText.publicPart(stored.getRootCa().getCaCert()));
    }
    if (stored.getRootCa().hasRootRotation()) {
      held.getRootCaBuilder().getRootRotationBuilder()
          .setCaCert(CertificateText.publicPart(stored.getRootCa().getRootRotation().getCaCert()));
    }
    if (stored.getSpec().getCaConfig().getExternalCasCount() > 0) {
      for (ExternalCA.Builder external : held.getSpecBuilder().getCaConfigBuilder().getExternalCasBuilderList()) {
        external.setCaCert(CertificateText.publicPart(external.getCaCert()));
      }
    }
    Cluster after = held.build();
    return after.equals(stored) ? stored : after;
  }

  /** Returns the same instance when nothing has to be removed. */
  public static NodeDescription withoutKeys(NodeDescription description) {
    ByteString before = description.getTlsInfo().getTrustRoot();
    ByteString after = CertificateText.publicPart(before);
    return after == before ? description
        : description.toBuilder().setTlsInfo(description.getTlsInfo().toBuilder().setTrustRoot(after)).build();
  }
}
