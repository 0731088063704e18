package io.swarmd.agent.docker.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.model.AuthConfig;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.testtools.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs("sh")
class RegistryLoginsTest {

  @TempDir private Path directory;

  @BeforeEach
  void helpers() throws IOException {
    Files.writeString(directory.resolve("config.json"),
        "{\"credHelpers\": {\"registry.example:5000\": \"cloud\"}, \"credsStore\": \"desktop\"}");
    helper("cloud", "read host; echo \"{\\\"ServerURL\\\": \\\"$host\\\", "
        + "\\\"Username\\\": \\\"<token>\\\", \\\"Secret\\\": \\\"t1\\\"}\"");
    helper("desktop", "read host; [ \"$1 $host\" = 'get https://index.docker.io/v1/' ] || { echo none; exit 1; };"
        + " echo '{\"Username\": \"ann\", \"Secret\": \"p1\"}'");
  }

  private void helper(String name, String script) throws IOException {
    Path program = Files.writeString(directory.resolve("docker-credential-" + name), "#!/bin/sh\n" + script + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
  }

  private AuthConfig login(String image) {
    String registry = RegistryLogins.registry(ImageReference.parse(image).repository());
    return RegistryLogins.of(registry, Map.of("DOCKER_CONFIG", directory.toString(), "PATH", directory + ":/usr/bin:/bin"))
        .orElse(new AuthConfig());
  }

  @Test
  void aHelperOfTheNodeGivesTheLoginForItsRegistry() {
    assertThat(login("registry.example:5000/app:1")).isEqualTo(
        new AuthConfig().withRegistryAddress("registry.example:5000").withIdentityToken("t1"));
    AuthConfig hub = new AuthConfig().withRegistryAddress("https://index.docker.io/v1/").withUsername("ann").withPassword("p1");
    assertThat(login("nginx")).isEqualTo(hub);
    assertThat(login("docker.io/library/nginx@sha256:" + "0".repeat(64))).isEqualTo(hub);
    assertThat(login("other.example/app")).as("the helper has none").isEqualTo(new AuthConfig());
  }

  @Test
  void theNextLoginIsTriedOnlyAfterADenial() {
    List<AuthConfig> logins = List.of(new AuthConfig().withUsername("expired"), new AuthConfig().withUsername("fresh"));
    List<String> tried = new ArrayList<>();
    BiConsumer<AuthConfig, String> refusing = (login, reason) -> {
      tried.add(login.getUsername());
      if (login.getUsername().equals("expired")) {
        throw new IllegalStateException(reason);
      }
    };
    ImageReference image = ImageReference.parse("registry.example/app");

    RegistryLogins.tryEach(image, logins, login -> refusing.accept(login, "pull access denied"));
    assertThatThrownBy(() -> RegistryLogins.tryEach(image, logins, login -> refusing.accept(login, "toomanyrequests")))
        .hasMessage("toomanyrequests");
    assertThat(tried).containsExactly("expired", "fresh", "expired");
  }
}
