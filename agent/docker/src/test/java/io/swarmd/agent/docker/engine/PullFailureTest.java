package io.swarmd.agent.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.AuthConfig;
import io.swarmd.agent.docker.image.RegistryLogins;
import io.swarmd.agent.docker.request.ImageReference;
import io.swarmd.model.image.PullFailureKind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages of hosted registries as Engine 29 wraps them. RealRegistryTest has those that can be produced locally. */
class PullFailureTest {

  private static final String HUB_LIMIT =
      "You have reached your unauthenticated pull rate limit. https://www.docker.com/increase-rate-limit";
  private static final String ECR_EXPIRY = "Your authorization token has expired. Reauthenticate and try again.";

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "404 | failed to resolve reference \"docker.io/library/nginx:nope\": docker.io/library/nginx:nope: not found"
          + " | DENIED | docker.io/library/nginx:nope: not found",
      "500 | toomanyrequests: " + HUB_LIMIT + " | LIMIT | toomanyrequests: " + HUB_LIMIT,
      "500 | error from registry: " + HUB_LIMIT + " | LIMIT | " + HUB_LIMIT,
      "200 | error from registry: " + ECR_EXPIRY + " | DENIED | " + ECR_EXPIRY,
      "403 | error from registry: ask your administrator | DENIED | ask your administrator",
      "429 | slow down | LIMIT | slow down",
      "500 | Head \"https://r.example/v2/a/manifests/1\": unauthorized: wrong password"
          + " | DENIED | r.example: unauthorized: wrong password",
      "500 | Head \"https://r.example/v2/forbidden/manifests/1\": EOF | OTHER | r.example: EOF",
      "500 | Get \"https://r.example/v2/\": dial tcp 192.0.2.1:443: connect: permission denied"
          + " | OTHER | r.example: permission denied",
      "200 | open /data/tmp: permission denied | OTHER | open /data/tmp: permission denied",
      "500 | '' | OTHER | the Engine gave no reason"})
  void classifiesTheWholeErrorAndKeepsItsCause(int status, String message, PullFailureKind kind, String text) {
    assertThat(PullFailure.of(status, message)).isEqualTo(new PullFailure(kind, text));
  }

  @Test
  void theStatusAloneLeadsToTheNextLogin() {
    List<AuthConfig> logins = List.of(new AuthConfig().withUsername("expired"), new AuthConfig().withUsername("fresh"));
    List<AuthConfig> tried = new ArrayList<>();

    RegistryLogins.tryEach(ImageReference.parse("r.example/app"), logins, login -> {
      tried.add(login);
      if (tried.size() == 1) {
        throw new EngineRefusal(403, "error from registry: ask your administrator", null);
      }
    });

    assertThat(tried).isEqualTo(logins);
  }
}
