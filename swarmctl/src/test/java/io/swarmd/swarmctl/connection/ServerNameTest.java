package io.swarmd.swarmctl.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.swarmd.http.OutboundClient;
import io.swarmd.testtools.engine.Output;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A trusted certificate whose common name is the server's host, for commands and for logins. */
@Tag("longer")
class ServerNameTest {

  private static final String PASSWORD = "password";

  @TempDir private Path directory;
  private HttpsServer server;
  private String certificate;

  private void serve(String extension) throws Exception {
    Path file = directory.resolve("server.p12");
    Output.of(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair", "-alias",
        "own", "-keyalg", "EC", "-dname", "CN=localhost", "-ext", extension, "-storepass", PASSWORD, "-keystore",
        file.toString())).orFail();
    KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    certificate = "-----BEGIN CERTIFICATE-----\n"
        + Base64.getMimeEncoder().encodeToString(store.getCertificate("own").getEncoded()) + "\n-----END CERTIFICATE-----\n";
    Files.writeString(directory.resolve(ApiEndpoint.CA_FILE), certificate);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), null, null);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls));
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void connect() throws IOException {
    Map<String, String> variables = Map.of("DOCKER_HOST", "tcp://localhost:" + server.getAddress().getPort(),
        "DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", directory.toString(), "DOCKER_CONFIG", directory.toString());
    new ApiEndpoint(DockerHost.current(variables::get), variables::get).open().close();
  }

  private int request() throws IOException, InterruptedException {
    try (OutboundClient client = OutboundClient.forManager(certificate)) {
      URI address = URI.create("https://localhost:" + server.getAddress().getPort() + "/");
      return client.http().send(HttpRequest.newBuilder(address).build(), BodyHandlers.discarding()).statusCode();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ku=digitalSignature", "san=email:user@example.org"})
  void theCommonNameIsNotEnough(String extension) throws Exception {
    serve(extension);
    assertThatThrownBy(this::connect).hasMessageContaining("subjectAltName=DNS:localhost");
    assertThatThrownBy(this::request).hasMessageContaining("subjectAltName=DNS:localhost");
  }

  @Test
  void anAlternativeNameIsAccepted() throws Exception {
    serve("san=dns:localhost");
    connect();
    assertThat(request()).isEqualTo(404);
  }
}
