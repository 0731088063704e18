package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import io.swarmd.api.Cluster;
import io.swarmd.api.NodeSpec;
import io.swarmd.ca.bootstrap.ClusterSettings;
import io.swarmd.ca.bootstrap.FirstObjects;
import io.swarmd.dockerapi.swarm.NodeLife.State;
import io.swarmd.identity.Role;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.certificate.NodeCredentials;
import io.swarmd.identity.certificate.NodeSubject;
import io.swarmd.identity.file.CertificateFiles;
import io.swarmd.loop.SimulatedEnvironment;
import io.swarmd.store.Table;
import io.swarmd.store.simulated.StoreFixture;
import io.swarmd.swarmd.manager.ClusterInitializer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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

  /** As earlier versions stored it. */
  @Test
  void leaderRemovesKeyFromRootCertificates(@TempDir Path directory) {
    SimulatedEnvironment environment = new SimulatedEnvironment(1);
    StoreFixture store = StoreFixture.leading(environment);
    CertificateAuthority authority = CertificateAuthority.create(environment.now());
    NodeCredentials self = NodeCredentials.issue(authority, new NodeSubject("m1", Role.MANAGER, "c1"),
        CertificateAuthority.DEFAULT_EXPIRY, environment.now());
    Cluster sound = FirstObjects.cluster("c1", authority, ClusterSettings.defaults(), new SecureRandom());
    ByteString key = ByteString.copyFrom(authority.keyPem());
    Cluster.Builder exposed = sound.toBuilder();
    exposed.getRootCaBuilder().setCaCert(sound.getRootCa().getCaCert().concat(key));
    store.commit(exposed.build());

    try (LoggedLines lines = new LoggedLines(Level.WARN)) {
      ClusterInitializer foundation = new ClusterInitializer(environment, store.store(), new CertificateFiles(directory),
          self, ClusterSettings.defaults(), NodeSpec.Availability.ACTIVE);
      for (int term = 0; term < 2; term++) {
        var written = foundation.get();
        environment.runDue();
        assertThat(written).isCompleted();
      }
      assertThat(lines.texts).singleElement().asString().contains("private key", "rotate the root CA");
    }
    Cluster stored = store.get(Table.CLUSTER, "c1");
    assertThat(stored.getRootCa().getCaCert()).isEqualTo(sound.getRootCa().getCaCert());
    assertThat(stored.getRootCa().getCaKey()).isEqualTo(key);
    assertThat(stored.getRootCa().getJoinTokens()).isNotEqualTo(sound.getRootCa().getJoinTokens());
  }
}
