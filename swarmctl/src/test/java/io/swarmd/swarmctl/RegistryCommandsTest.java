package io.swarmd.swarmctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.swarmd.api.CreateSecretRequest;
import io.swarmd.api.RemoveSecretRequest;
import io.swarmd.api.Secret;
import io.swarmd.api.UpdateSecretRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Logins that all nodes use (docs/reference/control/swarmctl.md, 18.10). */
@Tag("images-between-nodes-25")
class RegistryCommandsTest {

  private final CommandLineFixture line = new CommandLineFixture();

  @AfterEach
  void close() {
    assertThat(line.out + line.err).doesNotContain("hush");
    line.close();
  }

  private void present(String id, String registry) throws TextFormat.ParseException {
    line.control.secrets.add(
        TextFormat.parse("id: '" + id + "' meta { version { index: 7 } } spec { annotations { name: 'registry-"
        + id + "' labels { key: 'swarmd.registry' value: '" + registry + "' } } }", Secret.class));
  }

  @Test
  void aNewLoginBecomesASecretWithALabel() {
    line.typed = "hush\n";
    assertThat(line.shows("registry", "login", "-u", "ann", "--password-stdin", "registry.example:5000"))
        .isEqualTo("registry.example:5000\n");
    CreateSecretRequest request = (CreateSecretRequest) line.control.changes.getLast();
    assertThat(request.getSpec().getAnnotations().getName()).isEqualTo("registry-registry.example-5000");
    assertThat(request.getSpec().getAnnotations().getLabelsMap()).containsEntry("swarmd.registry", "registry.example:5000");
    assertThat(request.getSpec().getData().toStringUtf8()).isEqualTo("{\"username\":\"ann\",\"password\":\"hush\"}");
  }

  @Test
  void laterLoginReplacesFirst() throws Exception {
    present("s1", "docker.io");
    line.environment.put("DOCKER_AUTH_CONFIG", "{\"auths\":{\"https://index.docker.io/v1/\":{\"auth\":\""
        + Base64.getEncoder().encodeToString("ann:hush".getBytes(StandardCharsets.UTF_8)) + "\"}}}");
    assertThat(line.shows("registry", "login")).isEqualTo("docker.io\n");
    UpdateSecretRequest request = (UpdateSecretRequest) line.control.changes.getLast();
    assertThat(request.getSecretId()).isEqualTo("s1");
    assertThat(request.getSpec().getData().toStringUtf8()).contains("\"username\":\"ann\",\"password\":\"hush\"");
  }

  @Test
  void reportsMissingInput() {
    line.environment.put("DOCKER_CONFIG", "/nonexistent");
    line.fails("the docker command line has no login for registry.example: run 'docker login' first, or use --username and "
        + "--password-stdin", "registry", "login", "registry.example");
    line.fails("the password on standard input is empty", "registry", "login", "-u", "ann", "--password-stdin");
    line.fails("there is no login for docker.io: see 'swarmctl registry ls'", "registry", "logout");
  }

  @Test
  void loginsAreListedAndRemovedByRegistry() throws Exception {
    present("s1", "registry.example");
    present("s2", "https://index.docker.io/v1/");
    assertThat(line.shows("registry", "ls", "--format", "{{.Registry}} {{.Secret}}"))
        .isEqualTo("docker.io registry-s2\nregistry.example registry-s1\n");
    assertThat(line.shows("registry", "logout", "registry.example")).isEqualTo("registry.example\n");
    assertThat(((RemoveSecretRequest) line.control.changes.getLast()).getSecretId()).isEqualTo("s1");
  }
}
