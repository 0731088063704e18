package io.swarmd.swarmd.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.NodeSpec;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.CertificateAuthority;
import io.swarmd.identity.file.StateDirectory;
import io.swarmd.identity.remote.KnownManagers;
import io.swarmd.loop.RealEnvironment;
import io.swarmd.loop.SimulatedEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnrolmentTest {

  @TempDir Path root;
  private final RealEnvironment environment = new RealEnvironment();

  private Enrolment enrolment(StateDirectory directory) {
    return new Enrolment(environment, environment.newLoop("test"), directory,
        new KnownManagers(environment.random(), List.of(), managers -> { }), root.resolve("control.sock"), false, false);
  }

  /** Otherwise the key would be sent to all nodes of the cluster. */
  @Test
  void noClusterIsCreatedWithKeyInRootCertificates() throws IOException {
    CertificateAuthority authority = CertificateAuthority.create(environment.now());
    try (StateDirectory directory = StateDirectory.open(root)) {
      directory.certificates().writeAuthorityKey(authority);
      Path file = root.resolve("certificates").resolve("swarm-root-ca.crt");
      String certificate = new String(authority.roots().bundle());
      Files.writeString(file, certificate + new String(authority.keyPem()));
      assertThatThrownBy(() -> enrolment(directory).credentials("", "", NodeSpec.Availability.ACTIVE))
          .isInstanceOf(IdentityException.class)
          .hasMessage(file + " holds a private key: nothing was stored; pass certificates only");
      assertThat(directory.certificates().hasNode()).isFalse();

      Files.writeString(file, "subject=CN = swarm-ca\n" + certificate);
      assertThat(enrolment(directory).credentials("", "", NodeSpec.Availability.ACTIVE).roots())
          .isEqualTo(authority.roots());
      assertThat(file).content().isEqualTo(certificate);
    }
  }

  /** Creating a new cluster would overwrite the remaining certificates of the old one. */
  @Test
  void noIdentityIsCreatedIfManagerDataExists() throws IOException {
    Files.createDirectories(root.resolve("raft"));
    Files.writeString(root.resolve("raft").resolve("member"), "");
    try (StateDirectory directory = StateDirectory.open(root)) {
      Enrolment enrolment = enrolment(directory);
      for (String address : List.of("", "127.0.0.1:1")) {
        assertThatThrownBy(() -> enrolment.credentials(address, "", NodeSpec.Availability.ACTIVE))
            .isInstanceOf(IdentityException.class)
            .hasMessageContaining("a manager's data is in " + root.resolve("raft"))
            .hasMessageContaining(root.resolve("certificates") + " is missing");
      }
      assertThat(root.resolve("certificates").resolve("swarm-root-ca.crt")).doesNotExist();
    }
  }

  /** Its root would have expired as soon as the clock is set. */
  @Test
  void noSwarmIsCreatedIn1970() {
    SimulatedEnvironment unset = new SimulatedEnvironment(1);
    unset.shiftWallClock(Duration.between(unset.now(), Instant.EPOCH));
    try (StateDirectory directory = StateDirectory.open(root)) {
      Enrolment enrolment = new Enrolment(unset, unset.newLoop("test"), directory,
          new KnownManagers(unset.random(), List.of(), _ -> { }), root.resolve("control.sock"), false, false);
      assertThatThrownBy(() -> enrolment.credentials("", "", NodeSpec.Availability.ACTIVE))
          .hasMessageStartingWith("this machine's clock is wrong, it shows 1970-01-01");
    }
  }

  @Test
  void backupsOutliveTheirNodeAndAreNotTakenForThoseOfTheNext() throws IOException {
    Files.writeString(Files.createDirectory(root.resolve("backups")).resolve("swarm-20260101-000000.backup"), "kept");
    try (StateDirectory directory = StateDirectory.open(root)) {
      directory.erase();
      enrolment(directory).credentials("", "", NodeSpec.Availability.ACTIVE);
    }
    assertThat(root.resolve("backups/former/swarm-20260101-000000.backup")).hasContent("kept");
  }
}
