package io.swarmd.swarmd;

import static io.swarmd.testtools.Waits.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.swarmd.dockerapi.login.FakeProvider;
import io.swarmd.testtools.Ports;
import io.swarmd.testtools.Tools;
import io.swarmd.testtools.engine.Output;
import io.swarmd.testtools.program.BuiltProgram;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Both launchers, with a provider whose CA only the machine knows, behind a proxy that wants a password. */
@Timeout(600)
@Tag("longer")
class LoginThroughProxyTest {

  private static final String PROVIDER = "id.example.org";
  private static final char[] PASSWORD = "password".toCharArray();

  private Path base;
  private Map<String, String> environment;

  @Test
  void usesSystemCasAndProxy() throws Exception {
    Tools.need("docker");
    base = LocalSwarm.temporaryDirectory();
    OpensslAuthority authority = new OpensslAuthority(Files.createDirectory(base.resolve("ca")));
    authority.issue("server", "subjectAltName=IP:127.0.0.1,DNS:" + PROVIDER + "\nextendedKeyUsage=serverAuth");
    String manager = "127.0.0.1:" + Ports.free();
    try (FakeProvider provider = new FakeProvider();
        ServerSocket proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      provider.setIssuer("https://" + PROVIDER);
      SSLContext tls = tls(authority);
      Thread.startVirtualThread(() -> serve(proxy, tls, provider.port()));
      environment = Map.of("SSL_CERT_FILE", authority.file("ca.pem").toString(), "DOCKER_CONFIG", base + "/docker",
          "HTTPS_PROXY", "http://ann:hush@127.0.0.1:" + proxy.getLocalPort(), "NO_PROXY", "example.com,.internal");
      Process daemon = command("swarmd", "--executor", "hollow", "--data-path-addr", "none", "--state-dir", base + "/state",
          "--listen-control-api", base + "/control", "--listen-engine-api", "unix://" + base + "/api",
          "--engine-addr", "unix://" + base + "/none", "--listen-engine-api", "tcp://" + manager, "--tlsverify",
          "--tlscacert", base + "/ca/ca.pem", "--tlscert", base + "/ca/server.pem", "--tlskey", base + "/ca/server-key.pem")
          .redirectErrorStream(true).redirectOutput(base.resolve("log").toFile()).start();
      try {
        Path policy = Files.writeString(base.resolve("policy.yml"),
            "oidc: {issuer: 'https://" + PROVIDER + "', client_id: swarm}\nadmins: [alice@example.org]\n");
        await().atMost(WAIT_TIMEOUT.multipliedBy(3)).until(() -> Files.exists(base.resolve("api")) || !daemon.isAlive());
        String address = "127.0.0.1:" + Ports.free();
        DockerDrivenNode.run(List.of("docker", "-H", "unix://" + base + "/api"), "", "swarm", "init", "--listen-addr", address,
            "--advertise-addr", address).orFail();
        swarmctl("--socket", base + "/control", "access", "apply", policy.toString()).orFail();
        // The port accepts clients without a certificate once it has received the policy.
        await().atMost(WAIT_TIMEOUT).pollInSameThread().untilAsserted(() ->
            assertThat(swarmctl("login", manager, "--context", "work").text()).contains("Logged in as alice@example.org"));
        assertThat(swarmctl("--context", "work", "node", "ls").orFail()).contains("READY");

        Path otherCa = new OpensslAuthority(Files.createDirectory(base.resolve("other"))).file("ca.pem");
        Files.writeString(policy, "admins: [alice@example.org]\noidc:\n  issuer: https://" + PROVIDER
            + "\n  client_id: swarm\n  ca_certificates: |\n" + Files.readString(otherCa).indent(4));
        swarmctl("--socket", base + "/control", "access", "apply", policy.toString()).orFail();
        assertThat(swarmctl("login", manager, "--context", "work").text()).contains("not trusted", "oidc.ca_certificates");
      } finally {
        daemon.destroyForcibly().waitFor();
      }
    }
  }

  private ProcessBuilder command(String program, String... arguments) {
    ProcessBuilder command =
        new ProcessBuilder(Stream.concat(new BuiltProgram(program).command().stream(), Stream.of(arguments)).toList());
    command.environment().putAll(environment);
    return command;
  }

  private Output swarmctl(String... arguments) {
    return Output.of(command("swarmctl", arguments), new byte[0], WAIT_TIMEOUT.multipliedBy(2));
  }

  private static SSLContext tls(OpensslAuthority authority) throws IOException, GeneralSecurityException {
    authority.openssl("pkcs12", "-export", "-in", "server.pem", "-inkey", "server-key.pem", "-out", "server.p12", "-passout",
        "pass:" + String.valueOf(PASSWORD));
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(KeyStore.getInstance(authority.file("server.p12").toFile(), PASSWORD), PASSWORD);
    SSLContext tls = SSLContext.getInstance("TLS", "SunJSSE");
    tls.init(keys.getKeyManagers(), null, null);
    return tls;
  }

  private static void serve(ServerSocket proxy, SSLContext tls, int provider) {
    try {
      while (!proxy.isClosed()) {
        Socket client = proxy.accept();
        Thread.startVirtualThread(() -> tunnel(client, tls, provider));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  /** The proxy also does the provider's TLS. */
  private static void tunnel(Socket client, SSLContext tls, int port) {
    try (client; Socket provider = new Socket(InetAddress.getLoopbackAddress(), port)) {
      StringBuilder head = new StringBuilder();
      for (int next = 0; next >= 0 && head.indexOf("\r\n\r\n") < 0; head.append((char) next)) {
        next = client.getInputStream().read();
      }
      if (head.indexOf("CONNECT " + PROVIDER + ":443") == 0 && head.indexOf("Basic YW5uOmh1c2g=") > 0) {
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        Socket secure = tls.getSocketFactory().createSocket(client, null, true);
        InputStream answers = provider.getInputStream();
        OutputStream back = secure.getOutputStream();
        Thread.startVirtualThread(() -> copy(answers, back));
        copy(secure.getInputStream(), provider.getOutputStream());
      }
    } catch (IOException ended) {
      // The client reports it.
    }
  }

  private static void copy(InputStream from, OutputStream to) {
    try {
      from.transferTo(to);
    } catch (IOException ended) {
      // One side has closed the connection.
    }
  }
}
