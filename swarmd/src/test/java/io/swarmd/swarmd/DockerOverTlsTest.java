package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.model.certificate.KeyText;
import io.swarmd.swarmd.DockerDrivenNode.CommandResult;
import io.swarmd.swarmd.flags.ClientTrust;
import io.swarmd.swarmd.flags.InvalidOption;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Engine API on a TCP port, for clients with a certificate; uses RSA keys, as Docker's manual does. */
@Timeout(120)
@Tag("longer")
class DockerOverTlsTest {

  private Path base;
  private OpensslAuthority ours;

  @BeforeEach
  void makeCertificates() throws IOException {
    base = LocalSwarm.temporaryDirectory();
    ours = new OpensslAuthority(Files.createDirectory(base.resolve("ours")));
    ours.issue("server", "subjectAltName=DNS:localhost,IP:127.0.0.1\nextendedKeyUsage=serverAuth");
    ours.issue("client", "extendedKeyUsage=clientAuth");
  }

  private List<String> served(String address) {
    return List.of("--listen-engine-api", address, "--tlsverify", "--tlscacert", ours.file("ca.pem").toString(),
        "--tlscert", ours.file("server.pem").toString(), "--tlskey", ours.file("server-key.pem").toString());
  }

  /** Runs a docker command with a client that trusts our authority and presents a certificate from this signer. */
  private CommandResult docker(String host, OpensslAuthority signer, String... words) {
    List<String> line = new ArrayList<>(List.of("--tlsverify", "--tlscacert", ours.file("ca.pem").toString(), "--tlscert",
        signer.file("client.pem").toString(), "--tlskey", signer.file("client-key.pem").toString()));
    line.addAll(List.of(words));
    return DockerDrivenNode.at(host, "", line.toArray(String[]::new));
  }

  @Test
  @Tag("engine-58")
  void whoeverHasACertificateOfOurAuthorityIsServed() throws IOException {
    OpensslAuthority foreign = new OpensslAuthority(Files.createDirectory(base.resolve("foreign")));
    foreign.issue("client", "extendedKeyUsage=clientAuth");
    String host = "tcp://127.0.0.1:" + Ports.free();
    try (DockerDrivenNode node = new DockerDrivenNode(base, "alpha", served(host).toArray(String[]::new)).createSwarm()) {
      assertThat(docker(host, ours, "node", "ls", "--format", "{{.Hostname}}").orFail()).isEqualTo("alpha");
      assertThat(docker(host.replace("127.0.0.1", "localhost"), ours, "version").exitCode()).isZero();
      docker(host, ours, "node", "update", "--label-add", "a=b", node.output("node", "ls", "-q")).orFail();
      await().untilAsserted(() -> assertThat(docker(host, ours, "events", "--since", "60s", "--until", "0s", "--filter",
          "type=node").orFail()).contains("node update", "alpha"));

      assertThat(docker(host, foreign, "node", "ls").errorMessage()).contains("tls");
      assertThat(DockerDrivenNode.at(host, "", "--tls", "node", "ls").exitCode()).isNotZero();
      assertThat(DockerDrivenNode.at(host, "", "node", "ls").exitCode()).isNotZero();
      assertThat(node.output("node", "ls", "--format", "{{.Hostname}}")).isEqualTo("alpha");
    }
  }

  @Test
  void keysOfEveryFormOpensslWritesAreTaken() throws IOException {
    ours.openssl("rsa", "-in", "server-key.pem", "-traditional", "-out", "older-key.pem");
    assertThat(Files.readString(ours.file("older-key.pem"))).startsWith("-----BEGIN RSA PRIVATE KEY-----");
    assertThat(ClientTrust.of(ours.file("ca.pem"), ours.file("server.pem"), ours.file("older-key.pem"))).isNotNull();
  }

  @Test
  void filesThatCannotBeUsedAreNamedWithTheirFlag() throws IOException {
    Path authority = ours.file("ca.pem");
    Path certificate = ours.file("server.pem");
    Path key = ours.file("server-key.pem");
    Path missing = base.resolve("missing.pem");
    ours.openssl("rsa", "-in", "server-key.pem", "-aes256", "-passout", "pass:secret", "-out", "locked-key.pem");
    Path noise = Files.writeString(base.resolve("noise.pem"), "-----BEGIN CERTIFICATE-----\n%%%\n");

    refused(missing, certificate, key, "--tlscacert: there is no file " + missing);
    refused(authority, missing, key, "--tlscert: there is no file " + missing);
    refused(authority, certificate, missing, "--tlskey: there is no file " + missing);
    refused(key, certificate, key, "--tlscacert: " + key + " holds no certificate in PEM form");
    Path both = Files.writeString(base.resolve("both.pem"), Files.readString(authority) + Files.readString(key));
    assertThat(ClientTrust.of(both, certificate, key)).isNotNull();
    refused(noise, certificate, key, "--tlscacert: " + noise + " holds no certificate in PEM form");
    refused(authority, certificate, certificate, "--tlskey: " + certificate + " holds no private key in PEM form");
    refused(authority, certificate, ours.file("client-key.pem"), "--tlskey: " + ours.file("client-key.pem")
        + " is not the key of the certificate in " + certificate);
    refused(authority, certificate, ours.file("locked-key.pem"), "--tlskey: " + ours.file("locked-key.pem")
        + " is encrypted: " + KeyText.REMEDY);
    refused(authority, certificate, base, "--tlskey: " + base + " cannot be read: Is a directory");
  }

  private static void refused(Path authority, Path certificate, Path key, String text) {
    assertThatThrownBy(() -> ClientTrust.of(authority, certificate, key)).isInstanceOf(InvalidOption.class)
        .hasMessage(text);
  }

  @Test
  void aPortWithoutCertificatesOrWithoutAHostIsRefused() {
    assertThatThrownBy(() -> Options.read(List.of("--listen-engine-api", "tcp://127.0.0.1:2376")).check())
        .isInstanceOf(InvalidOption.class).hasMessageContaining("needs --tlsverify with --tlscacert");
    assertThatThrownBy(() -> Options.read(served("tcp://2376")).check()).isInstanceOf(InvalidOption.class)
        .hasMessage("--listen-engine-api: invalid address 2376: expected host:port");
  }
}
