package io.swarmd.controlapi;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status.Code;
import io.swarmd.api.Cluster;
import io.swarmd.api.ExternalCA;
import io.swarmd.identity.certificate.Pem;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Certificate fields accept and return nothing but certificates, as anybody may read them. */
class GivenCertificatesTest extends RootTest {

  private static final String URL = "https://ca.example/sign";

  /** Text that may follow a certificate, and its name in error messages. */
  record Surplus(String text, String name) {}

  static Stream<Surplus> surplus() {
    return Stream.of(new Surplus(text(Pem.of("PRIVATE KEY", new byte[40]).encode()), "a private key"),
        new Surplus(text(Pem.of("EC PARAMETERS", new byte[8]).encode()), "a block \"EC PARAMETERS\" that is not a certificate"),
        new Surplus("junk\n", "unexpected data after the last certificate"));
  }

  private static String text(byte[] bytes) {
    return ByteString.copyFrom(bytes).toStringUtf8();
  }

  private static String holds(Surplus surplus) {
    return " holds " + surplus.name() + ": nothing was stored; pass certificates only";
  }

  private ByteString secondWith(String more) {
    return certificate(second).concat(ByteString.copyFromUtf8(more));
  }

  @ParameterizedTest
  @MethodSource("surplus")
  void newRootAcceptsOnlyCertificates(Surplus surplus) {
    begin(first);
    Cluster before = stored();
    refused("invalid root certificates: the signing CA cert" + holds(surplus),
        config -> config.setSigningCaCert(secondWith(surplus.text())).setSigningCaKey(key(second)));
    assertThat(stored()).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("surplus")
  void externalCaRootAcceptsOnlyCertificates(Surplus surplus) {
    begin(first);
    Cluster before = stored();
    refused("invalid root certificates: the CA certificate of external CA " + URL + holds(surplus),
        config -> config.addExternalCasBuilder().setUrl(URL).setCaCert(secondWith(surplus.text())));
    assertThat(stored()).isEqualTo(before);
  }

  @Test
  void textAroundCertificatesIsNotStored() {
    begin(first);
    ByteString noted = ByteString.copyFromUtf8(
        "\ufeffsubject=CN = swarm-ca\r\n\r\n" + certificate(second).toStringUtf8().replace("\n", "\r\n"));
    update(config -> config.setSigningCaCert(noted).setSigningCaKey(key(second))
        .addExternalCas(ExternalCA.newBuilder().setUrl(URL).setCaCert(noted)));
    assertThat(root().getRootRotation().getCaCert()).isEqualTo(certificate(second));
    assertThat(stored().getSpec().getCaConfig().getExternalCas(0).getCaCert()).isEqualTo(certificate(second));
  }

  @Test
  void externalCasStoredWithTextAllowUpdates() {
    beginWithoutKey();
    ByteString noted = ByteString.copyFromUtf8("subject=CN = swarm-ca\n").concat(certificate(first));
    Cluster.Builder cluster = stored().toBuilder();
    cluster.getSpecBuilder().getCaConfigBuilder().addExternalCasBuilder().setUrl(URL).setCaCert(noted);
    control.store.commit(cluster.build());
    update(config -> config.getNodeCertExpiryBuilder().setSeconds(7200));
    assertThat(control.externals.asked).isEmpty();
    control.refused(Code.INVALID_ARGUMENT, "there must be at least one valid, reachable external CA corresponding to the "
        + "current CA certificate: " + URL + ": connection refused",
        stub -> stub.updateCluster(request(config -> config.setForceRotate(1))));
  }
}
