package io.swarmd.identity.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.identity.Cluster;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.certificate.RootCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file with the roots, which everybody may read, contains only certificates. */
class RootFileTest {

  private final Cluster cluster = Cluster.named("ours");
  private final String certificate = new String(cluster.authority().roots().bundle());
  private final String key = new String(cluster.authority().keyPem());
  @TempDir private Path directory;

  private Path file() {
    return directory.resolve("swarm-root-ca.crt");
  }

  private CertificateFiles holding(String text) throws Exception {
    Files.writeString(file(), text);
    return new CertificateFiles(directory);
  }

  @Test
  void operatorFileWithKeyIsRejectedAndUnchanged() throws Exception {
    CertificateFiles files = holding(certificate + key);
    assertThatThrownBy(files::takeRoots).isInstanceOf(IdentityException.class)
        .hasMessage(file() + " holds a private key: nothing was stored; pass certificates only");
    assertThat(file()).hasContent(certificate + key);
  }

  @Test
  void textAroundOperatorCertificateIsDropped() throws Exception {
    holding("subject=CN = swarm-ca\r\n" + certificate.replace("\n", "\r\n")).takeRoots();
    assertThat(Files.readString(file())).isEqualTo(certificate);
    holding("garbage").takeRoots();
    assertThat(file()).as("for the reader to refuse").hasContent("garbage");
    Files.delete(file());
    new CertificateFiles(directory).takeRoots();
    assertThat(file()).doesNotExist();
  }

  @Test
  void aKeyReceivedWithTheRootsIsDeleted() throws Exception {
    CertificateFiles files = holding(certificate + key);
    assertThat(files.readRoots(Cluster.NOW)).contains(cluster.authority().roots());
    assertThat(files.clearRoots()).isTrue();
    assertThat(Files.readString(file())).isEqualTo(certificate);
    assertThat(files.clearRoots()).isFalse();
  }

  @Test
  void existingCommentsAreKeptForJoinTokenDigest() throws Exception {
    String noted = "subject=CN = swarm-ca\n" + certificate;
    assertThat(holding(noted).clearRoots()).isFalse();
    assertThat(Files.readString(file())).isEqualTo(noted);
  }

  @Test
  void rootsInMemoryAreCertificatesOnly() {
    RootCertificates parsed = RootCertificates.parse((certificate + key).getBytes(), Cluster.NOW);
    assertThat(parsed).isEqualTo(cluster.authority().roots());
    assertThat(parsed.digest()).isEqualTo(cluster.authority().roots().digest());
  }
}
