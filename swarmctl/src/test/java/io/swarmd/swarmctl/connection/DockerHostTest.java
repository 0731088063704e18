package io.swarmd.swarmctl.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.api.v1.IdentifyResponse;
import io.swarmd.http.HttpHead;
import io.swarmd.model.certificate.PemPiece;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DockerHostTest {

  private final Map<String, String> environment = new HashMap<>();
  @TempDir private Path directory;

  @BeforeEach
  void configure() throws IOException {
    environment.put("DOCKER_CONFIG", directory.toString());
    Files.writeString(directory.resolve("config.json"), "\ufeff{\"HttpHeaders\": {\"Authorization\": \"Bearer hush\"}}\r\n");
  }

  private String chosen() throws IOException {
    return DockerHost.configured(environment::get).map(DockerHost::describe).orElse("none");
  }

  @Test
  void variablesPrecedeTheCurrentContext() throws IOException {
    assertThat(chosen()).isEqualTo("none");
    for (String name : List.of("b", "a")) {
      DockerContext.named(name, environment::get).save(SshTarget.parse("root@" + name), "");
      DockerContext.named(name, environment::get).use();
    }
    assertThat(DockerContext.headers(environment::get)).as("other settings stay").hasSize(1);
    assertThat(chosen()).isEqualTo("ssh://root@a (current context a)");
    environment.put("DOCKER_CONTEXT", "b");
    assertThat(chosen()).isEqualTo("ssh://root@b (context b, from DOCKER_CONTEXT)");
    environment.put("DOCKER_CONTEXT", "default");
    assertThat(chosen()).isEqualTo("none");
    environment.put("DOCKER_CONTEXT", "gone");
    assertThatThrownBy(this::chosen).hasMessageContaining("context gone, from DOCKER_CONTEXT");
    environment.put("DOCKER_HOST", "c\r");
    assertThat(chosen()).isEqualTo("tcp://c:2376 (from DOCKER_HOST)");
  }

  @ParameterizedTest
  @CsvSource({"tcp://a:2376, true", "https://a:1, true", "tcp://a:2375, false", "unix:///a, false", "ssh://a:2376, false"})
  void aTokenNeedsTls(String address, boolean isSent) throws IOException {
    environment.put("DOCKER_HOST", address);

    HttpHead head = new ApiEndpoint(DockerHost.current(environment::get), environment::get).complete(HttpHead.simpleGet("/"));

    assertThat(new String(head.encode(), StandardCharsets.UTF_8).contains("hush")).isEqualTo(isSent);
  }

  @Test
  void aVariableReplacesTheHeaders() throws IOException {
    environment.put("DOCKER_CUSTOM_HEADERS", "A=b=c,\"D=e,f\"");
    assertThat(DockerContext.headers(environment::get)).isEqualTo(Map.of("A", "b=c", "D", "e,f"));
    environment.put("DOCKER_CUSTOM_HEADERS", "Authorization: Bearer hush");
    assertThatThrownBy(() -> DockerContext.headers(environment::get))
        .hasMessage("DOCKER_CUSTOM_HEADERS has a header with an invalid name or value");
  }

  @ParameterizedTest
  @CsvSource({"a, ssh://a, -- a", "ssh://u@a:22/, ssh://u@a:22, -l u -p 22 -- a",
      "u@2001:db8::1, ssh://u@[2001:db8::1], -l u -- 2001:db8::1", "[::1]:2, ssh://[::1]:2, -p 2 -- ::1"})
  void readsSshTargets(String typed, String url, String arguments) {
    assertThat(SshTarget.parse(typed).url()).isEqualTo(url);
    assertThat(String.join(" ", SshTarget.parse(typed).command(List.of("-T"), "id"))).isEqualTo("ssh -T " + arguments + " id");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-oX=y", "-u@a", "u@-a", "a:0", "a:65536", "a b", "$(a)", "u:hush@a", "a/b;c", "a/b'c"})
  void rejectsOtherSshAddresses(String typed) {
    assertThatThrownBy(() -> DockerHost.normalize("ssh://" + typed)).hasMessageContaining("is not an ssh address")
        .hasMessageNotContaining("hush");
  }

  @Test
  void anotherNodeAtTheSamePathIsNotTheManager() throws IOException {
    Path file = directory.resolve("node.crt");
    IdentifyResponse.Builder manager = IdentifyResponse.newBuilder().setNodeId("one").setCertificatePath(file.toString());
    assertThat(ThisMachine.isHere(manager.build(), true)).isFalse();
    Files.write(file, new PemPiece.Block("CERTIFICATE", Map.of(), "CN=one".getBytes(StandardCharsets.UTF_8)).encode());
    assertThat(ThisMachine.isHere(manager.build(), false)).isTrue();
    assertThat(ThisMachine.isHere(manager.setNodeId("two").build(), true)).isFalse();
  }
}
