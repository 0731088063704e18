package io.swarmd.dockerapi.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import io.swarmd.api.ClusterSpec;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.model.certificate.PemPiece;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificatesTest {

  private static final String KEY =
      ByteString.copyFrom(new PemPiece.Block("PRIVATE KEY", Map.of(), new byte[30]).encode()).toStringUtf8();
  private static final JsonMapper MAPPER = new JsonMapper();

  private static JsonNode spec(String member, String text) {
    var authority = MAPPER.createObjectNode();
    (member.equals("CACert") ? authority.putArray("ExternalCAs").addObject() : authority).put(member, text);
    return MAPPER.createObjectNode().set("CAConfig", authority);
  }

  @ParameterizedTest
  @CsvSource({"SigningCACert,CAConfig.SigningCACert", "CACert,CAConfig.ExternalCAs[0].CACert"})
  void keyInCertificateFieldIsRejected(String member, String place) {
    assertThatThrownBy(() -> ClusterShapes.SPEC.fromJson(spec(member, KEY))).isInstanceOf(BodyFault.class)
        .hasMessage("invalid root certificates: " + place
            + " holds a private key: nothing was stored; pass certificates only");
  }

  @ParameterizedTest
  @CsvSource({"SigningCACert", "CACert"})
  void textWithoutCertificatesIsLeftToManagers(String member) {
    assertThat(ClusterShapes.SPEC.fromJson(spec(member, "x"))).isInstanceOf(ClusterSpec.class);
  }
}
