package io.swarmd.model.certificate;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.ExternalCA;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;

/**
 * Removes private keys from the certificate fields of objects before these are shown or sent: objects that earlier versions
 * stored, or that nodes with such a version report, may contain one. Pure.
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
  public static Node withoutKeys(Node stored) {
    NodeDescription description = stored.getDescription();
    NodeDescription held = withoutKeys(description);
    return held == description ? stored : stored.toBuilder().setDescription(held).build();
  }

  /** Returns the same instance when nothing has to be removed. */
  public static NodeDescription withoutKeys(NodeDescription description) {
    ByteString before = description.getTlsInfo().getTrustRoot();
    ByteString after = CertificateText.publicPart(before);
    return after == before ? description
        : description.toBuilder().setTlsInfo(description.getTlsInfo().toBuilder().setTrustRoot(after)).build();
  }
}
