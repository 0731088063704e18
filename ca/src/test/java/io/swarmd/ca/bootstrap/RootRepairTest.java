package io.swarmd.ca.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.JoinTokens;
import io.swarmd.ca.Requests;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.token.JoinToken;
import java.security.SecureRandom;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RootRepairTest {

  private final CertificateAuthority authority = CertificateAuthority.create(Instant.parse("2026-05-04T10:20:00Z"));
  private final ByteString certificate = ByteString.copyFrom(authority.roots().bundle());
  private final ByteString exposed = certificate.concat(ByteString.copyFrom(authority.keyPem()));
  private final Cluster sound = Requests.cluster(authority);

  @Test
  void aRootWithAKeyBecomesCertificatesOnlyAndTokensNameTheNewDigest() {
    Cluster.Builder stored = sound.toBuilder();
    stored.getRootCaBuilder().setCaCert(exposed).setCaCertHash("sha256:other");
    Cluster repaired = RootRepair.of(stored.build(), new SecureRandom()).orElseThrow();

    JoinTokens tokens = repaired.getRootCa().getJoinTokens();
    assertThat(JoinToken.parse(tokens.getWorker()).rootDigestHex()).isEqualTo(authority.roots().digestHex());
    assertThat(JoinToken.parse(tokens.getManager()).rootDigestHex()).isEqualTo(authority.roots().digestHex());
    Cluster.Builder otherwise = repaired.toBuilder();
    otherwise.getRootCaBuilder().setJoinTokens(sound.getRootCa().getJoinTokens());
    assertThat(otherwise.build()).isEqualTo(sound);
    assertThat(RootRepair.of(repaired, new SecureRandom())).isEmpty();
  }

  @Test
  void rotationInProgressContinuesWithSameTokens() {
    Cluster.Builder stored = sound.toBuilder();
    stored.getRootCaBuilder().getRootRotationBuilder().setCaCert(exposed);
    Cluster repaired = RootRepair.of(stored.build(), new SecureRandom()).orElseThrow();
    assertThat(repaired.getRootCa().getRootRotation().getCaCert()).isEqualTo(certificate);
    assertThat(repaired.getRootCa().getJoinTokens()).isEqualTo(sound.getRootCa().getJoinTokens());
  }

  @Test
  void validClusterAndOneWithCommentsAreUnchanged() {
    assertThat(RootRepair.of(sound, new SecureRandom())).isEmpty();
    Cluster.Builder noted = sound.toBuilder();
    noted.getRootCaBuilder().setCaCert(ByteString.copyFromUtf8("subject=CN = swarm-ca\n").concat(certificate));
    assertThat(RootRepair.of(noted.build(), new SecureRandom())).isEmpty();
  }
}
