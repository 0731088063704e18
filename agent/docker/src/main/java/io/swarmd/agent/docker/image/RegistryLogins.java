package io.swarmd.agent.docker.image;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.AuthConfig;
import io.swarmd.agent.docker.engine.PullFailure;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.http.CredentialHelper;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.image.PullFailureKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides this node's registry credentials, for tasks that have none or whose own are rejected. They come from the credential
 * helpers that the {@code config.json} of {@code docker} names.
 */
public final class RegistryLogins {

  private static final Logger log = LoggerFactory.getLogger(RegistryLogins.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String HUB = "https://index.docker.io/v1/";
  private static final int HELPER_TIMEOUT_SECONDS = 30;

  private RegistryLogins() {}

  /**
   * Tries the task's credentials, then this node's, until the registry accepts one. Pulls anonymously if there are none. Throws
   * the first error if all are rejected.
   */
  public static void tryEach(ImageReference image, List<AuthConfig> taskLogins, Consumer<AuthConfig> pull) {
    List<RuntimeException> refusals = new ArrayList<>();
    Predicate<AuthConfig> isTaken = login -> {
      try {
        pull.accept(login);
        return true;
      } catch (RuntimeException failure) {
        if (failure instanceof TemporaryFailure || PullFailure.of(failure).kind() != PullFailureKind.DENIED) {
          throw failure;
        }
        refusals.add(failure);
        return false;
      }
    };
    if (taskLogins.stream().filter(login -> !login.equals(new AuthConfig())).distinct().anyMatch(isTaken)
        || of(registry(image.repository()), System.getenv()).filter(isTaken).isPresent()) {
      if (!refusals.isEmpty()) {
        log.warn("the registry rejected the first login for {}, and accepted another: {}", image.repository(),
            PullFailure.of(refusals.getFirst()).text());
      }
      return;
    }
    if (!refusals.isEmpty()) {
      throw refusals.getFirst();
    }
    pull.accept(new AuthConfig());
  }

  /** The registry's key in stored credentials. */
  static String registry(String repository) {
    String host = ImageName.of(repository).host();
    return host.equals("docker.io") ? HUB : host;
  }

  static Optional<AuthConfig> of(String registry, Map<String, String> environment) {
    String directory = environment.getOrDefault("DOCKER_CONFIG", environment.getOrDefault("HOME", "/root") + "/.docker");
    Path file = Path.of(directory, "config.json");
    if (!Files.isReadable(file)) {
      return Optional.empty();
    }
    try {
      JsonNode settings = JSON.readTree(Files.readString(file));
      String program = settings.path("credHelpers").path(registry).asText(settings.path("credsStore").asText(""));
      return program.isEmpty() ? Optional.empty() : queryHelper(new CredentialHelper(program, HELPER_TIMEOUT_SECONDS), registry,
          environment);
    } catch (IOException unreadable) {
      log.warn("logins for registries cannot be read from {}: {}", file, unreadable.getMessage());
      return Optional.empty();
    }
  }

  private static Optional<AuthConfig> queryHelper(CredentialHelper helper, String registry, Map<String, String> environment)
      throws IOException {
    Optional<String> response = helper.query(registry, environment.getOrDefault("PATH", ""), environment);
    try {
      return response.isEmpty() ? Optional.empty() : Optional.of(login(JSON.readTree(response.get()), registry));
    } catch (JacksonException _) {
      throw helper.unreadable();
    }
  }

  private static AuthConfig login(JsonNode response, String registry) {
    AuthConfig login = new AuthConfig().withRegistryAddress(registry);
    String user = response.path("Username").asText();
    String secret = response.path("Secret").asText();
    return user.equals(CredentialHelper.TOKEN) ? login.withIdentityToken(secret) : login.withUsername(user).withPassword(secret);
  }
}
