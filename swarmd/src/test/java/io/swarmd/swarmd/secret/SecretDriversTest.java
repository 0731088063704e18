package io.swarmd.swarmd.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.swarmd.api.Secret;
import io.swarmd.api.Task;
import io.swarmd.dispatcher.secret.ProvidedSecret;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls to a program on a socket. */
class SecretDriversTest {

  @TempDir private Path directory;
  private String request = "";

  private SecretDrivers drivers() {
    return new SecretDrivers(directory, () -> "");
  }

  private ServerSocketChannel listen(Path socket) throws IOException {
    Files.deleteIfExists(socket);
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
  }

  private CompletableFuture<ProvidedSecret> fetchSecret() {
    Secret.Builder secret = Secret.newBuilder();
    secret.getSpecBuilder().getAnnotationsBuilder().setName("password").putLabels("path", "shop/db");
    secret.getSpecBuilder().getDriverBuilder().setName("vault:latest");
    Task.Builder task = Task.newBuilder().setId("t1").setServiceId("s1").setNodeId("n1").setSlot(2);
    task.getServiceAnnotationsBuilder().setName("db");
    task.getSpecBuilder().getContainerBuilder().setImage("postgres");
    return drivers().fetch(secret.build(), task.build());
  }

  private ProvidedSecret fetchWithResponse(int status, String body) throws IOException {
    try (ServerSocketChannel server = listen(directory.resolve("vault.sock"))) {
      CompletableFuture<ProvidedSecret> answer = fetchSecret();
      try (SocketChannel call = server.accept()) {
        request = new BufferedReader(Channels.newReader(call, StandardCharsets.UTF_8)).lines()
            .filter(line -> line.startsWith("{")).findFirst().orElseThrow();
        call.write(StandardCharsets.UTF_8.encode(
            "HTTP/1.1 " + status + " X\r\nContent-Length: " + body.length() + "\r\n\r\n" + body));
      }
      return answer.join();
    }
  }

  @Test
  void driverReceivesTaskAndReturnsValue() throws IOException {
    assertThat(fetchWithResponse(200, "{\"value\":\"aHVzaA==\",\"DoNotReuse\":true}"))
        .isEqualTo(new ProvidedSecret(ByteString.copyFromUtf8("hush"), true));
    assertThat(request).isEqualTo("""
        {"SecretName":"password","SecretLabels":{"path":"shop/db"},"ServiceName":"db","ServiceID":"s1","TaskID":"t1",\
        "TaskName":"db.2.t1","TaskImage":"postgres","NodeID":"n1"}""");
  }

  @Test
  void failuresReportReasonWithoutValue() {
    assertThatThrownBy(() -> fetchWithResponse(500, "{\"Err\":\"sealed\"}")).hasMessageEndingWith("\"vault:latest\": sealed");
    assertThatThrownBy(() -> fetchWithResponse(503, "hush")).hasMessageEndingWith("it responded with status 503");
    assertThatThrownBy(() -> fetchWithResponse(200, "hush")).hasMessageEndingWith("is not a JSON object with a Value in base64");
  }

  @Test
  void onlyDriversInTheDirectoryAreFound() throws IOException {
    assertThatThrownBy(() -> fetchSecret().join())
        .hasMessageEndingWith("there is no secret driver \"vault:latest\" on the leader");
    listen(Files.createDirectory(directory.resolve("vault")).resolve("vault.sock")).close();
    assertThat(drivers().has("vault").join()).isTrue();
    assertThat(drivers().has("vault/vault").join()).isFalse();
  }
}
