package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.identity.certificate.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Everybody can read a swarm's root certificates, so they must contain nothing else. */
@Timeout(300)
@Tag("longer")
class RootCertificatesTest {

  private static final String HOLDS_KEY = " holds a private key: nothing was stored; pass certificates only";

  @Test
  void bundleWithKeyIsRejectedAndSwarmIsUnchanged() throws IOException {
    Path base = LocalSwarm.temporaryDirectory();
    CertificateAuthority next = CertificateAuthority.create(Instant.now());
    String certificate = new String(next.roots().bundle());
    String key = Files.writeString(base.resolve("ca.key"), new String(next.keyPem())).toString();
    String both = Files.writeString(base.resolve("both.pem"), certificate + new String(next.keyPem())).toString();
    String noted =
        Files.writeString(base.resolve("noted.pem"), "subject=CN = swarm-ca\n" + certificate + "\n").toString();
    String external = "protocol=cfssl,url=https://127.0.0.1:1/sign,cacert=" + both;
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha")) {
      assertThat(node.docker("swarm", "init", "--external-ca", external, "--advertise-addr", node.address()).errorMessage())
          .contains("CAConfig.ExternalCAs[0].CACert" + HOLDS_KEY);
      assertThat(node.state()).as("no swarm is left half made").isEqualTo(State.INACTIVE);

      node.createSwarm();
      String before = node.output("swarm", "ca");
      String objects = node.output("info", "--format", "{{json .Swarm.Cluster}}");
      assertThat(node.docker("swarm", "ca", "--rotate", "-q", "--ca-cert", both, "--ca-key", key).errorMessage())
          .contains("invalid root certificates: CAConfig.SigningCACert" + HOLDS_KEY);
      assertThat(node.docker("swarm", "update", "--external-ca", external).errorMessage()).contains(HOLDS_KEY);
      assertThat(node.output("swarm", "ca")).isEqualTo(before);
      assertThat(node.output("info", "--format", "{{json .Swarm.Cluster}}")).isEqualTo(objects);

      node.output("swarm", "ca", "--rotate", "-q", "--ca-cert", noted, "--ca-key", key);
      assertThat(node.output("swarm", "ca")).isEqualTo(certificate.strip());
    }
  }
}
