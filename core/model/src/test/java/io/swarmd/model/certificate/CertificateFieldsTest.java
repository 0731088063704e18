package io.swarmd.model.certificate;

import static io.swarmd.model.certificate.Samples.CERTIFICATE;
import static io.swarmd.model.certificate.Samples.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import org.junit.jupiter.api.Test;

class CertificateFieldsTest {

  private static Cluster cluster(String root) {
    ByteString text = ByteString.copyFromUtf8(root);
    Cluster.Builder cluster = Cluster.newBuilder().setId("c");
    cluster.getRootCaBuilder().setCaCert(text).setCaKey(ByteString.copyFromUtf8(KEY))
        .getRootRotationBuilder().setCaCert(text);
    cluster.getSpecBuilder().getCaConfigBuilder().addExternalCasBuilder().setUrl("https://ca/sign").setCaCert(text);
    return cluster.build();
  }

  private static NodeDescription node(String root) {
    Node.Builder node = Node.newBuilder().setId("n");
    node.getDescriptionBuilder().setHostname("h").getTlsInfoBuilder().setTrustRoot(ByteString.copyFromUtf8(root));
    return node.getDescription();
  }

  @Test
  void stripsNonCertificatesFromEveryField() {
    assertThat(CertificateFields.withoutKeys(cluster(CERTIFICATE + KEY))).isEqualTo(cluster(CERTIFICATE));
    assertThat(CertificateFields.withoutKeys(node(CERTIFICATE + KEY))).isEqualTo(node(CERTIFICATE));
  }

  @Test
  void returnsCleanObjectUnchanged() {
    for (Cluster clean : new Cluster[] {cluster(CERTIFICATE), Cluster.getDefaultInstance()}) {
      assertThat(CertificateFields.withoutKeys(clean)).isSameAs(clean);
    }
    for (NodeDescription clean : new NodeDescription[] {node(CERTIFICATE), NodeDescription.getDefaultInstance()}) {
      assertThat(CertificateFields.withoutKeys(clean)).isSameAs(clean);
    }
  }
}
