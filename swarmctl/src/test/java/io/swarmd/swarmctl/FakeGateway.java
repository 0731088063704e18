package io.swarmd.swarmctl;

import io.swarmd.http.HttpHead;
import io.swarmd.http.Multiplexer;
import io.swarmd.http.Multiplexer.Substream;
import io.swarmd.http.TrustedAuthorities;
import io.swarmd.model.certificate.PemPiece;
import io.swarmd.proto.CallFrame;
import io.swarmd.swarmctl.connection.ApiEndpoint;
import io.swarmd.swarmctl.connection.DockerContext;
import io.swarmd.testtools.engine.Output;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;

/** A Docker API with TLS that knows every image and answers each call with an empty message, and an {@code ssh} that fails. */
final class FakeGateway implements AutoCloseable {

  /** Commands that use them. */
  static final List<String> LINES = List.of("--context tls node ls", "--host ssh://manager.test node ls");
  private static final String PASSWORD = "training";
  private static final String IMAGE = """
      {"Descriptor": {"digest": "sha256:1", "size": 7}, "Platforms": [{"architecture": "amd64", "os": "linux"}]}""";

  private final Map<String, String> environment;
  private final SSLServerSocket listener;

  FakeGateway(Path directory) throws IOException, GeneralSecurityException {
    environment = Map.of("DOCKER_CONFIG", directory.toString(), "DOCKER_HOST", "", "DOCKER_CONTEXT", "tls",
        "PATH", directory + ":" + System.getenv("PATH"));
    Files.writeString(directory.resolve("ssh"), "#!/bin/sh\necho refused >&2\n").toFile().setExecutable(true);
    Files.writeString(directory.resolve("config.json"), "{\"HttpHeaders\": {\"Authorization\": \"Bearer none\"}}");

    KeyStore store = selfSigned(directory.resolve("keys.p12"));
    String certificate = pem("CERTIFICATE", store.getCertificate("own").getEncoded());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, PASSWORD.toCharArray());
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), TrustedAuthorities.of(certificate), null);
    listener = (SSLServerSocket) tls.getServerSocketFactory().createServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    listener.setNeedClientAuth(true);
    DockerContext.named("tls", environment::get).save("tcp://127.0.0.1:" + listener.getLocalPort(), "user",
        Map.of(ApiEndpoint.CA_FILE, certificate, ApiEndpoint.CERTIFICATE, certificate,
            ApiEndpoint.KEY, pem("PRIVATE KEY", store.getKey("own", PASSWORD.toCharArray()).getEncoded())));
    Thread.startVirtualThread(this::serve);
  }

  private static KeyStore selfSigned(Path file) throws IOException, GeneralSecurityException {
    Output.of(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair", "-alias",
        "own", "-keyalg", "EC", "-groupname", "secp256r1", "-dname", "CN=own", "-ext", "san=ip:127.0.0.1", "-storepass", PASSWORD,
        "-keystore", file.toString())).orFail();
    return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
  }

  private static String pem(String label, byte[] content) {
    return new String(new PemPiece.Block(label, Map.of(), content).encode(), StandardCharsets.US_ASCII);
  }

  Map<String, String> environment() {
    return environment;
  }

  private void serve() {
    try {
      while (true) {
        serve(listener.accept());
      }
    } catch (IOException closed) {
      // The training has ended.
    }
  }

  private static void serve(Socket client) throws IOException {
    try (client) {
      // The client sends nothing after the head until it has the response.
      List<String> head = new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII)).lines()
          .takeWhile(line -> !line.isEmpty()).toList();
      OutputStream out = client.getOutputStream();
      if (head.getFirst().startsWith("GET /distribution/")) {
        out.write(HttpHead.response("200 OK").encode(IMAGE.getBytes(StandardCharsets.US_ASCII)));
        return;
      }
      out.write(HttpHead.response("101 Switching Protocols").with("Upgrade", Multiplexer.PROTOCOL).encode());
      Multiplexer streams = new Multiplexer(client);
      Thread.startVirtualThread(() -> streams.send(out));
      streams.receive(client.getInputStream(), FakeGateway::answer);
    }
  }

  private static void answer(Substream call) {
    try {
      call.write(ByteBuffer.wrap(HttpHead.response("200 OK").with("Content-Type", CallFrame.MEDIA_TYPE)
          .encode(new CallFrame(CallFrame.Kind.MESSAGE, new byte[0]).encode())));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
