package io.swarmd.agent.docker.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.agent.docker.request.ImageReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MissingImageTest {

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
      "Get \"https://registry-1.docker.io/v2/\": dial tcp: lookup registry-1.docker.io on 10.0.0.1:53: no such host"
          + " | registry-1.docker.io: no such host",
      "Get https://r.example:5000/v2/: dial tcp 10.0.0.9:5000: connect: connection refused | r.example:5000: connection refused",
      "Get \"https://r.example/v2/\": net/http: request canceled while waiting for connection (Client.Timeout exceeded while "
          + "awaiting headers) | r.example: no answer",
      "Get \"https://r.example/v2/\": x509: certificate signed by unknown authority"
          + " | r.example: certificate signed by unknown authority",
      "pull access denied for web, repository does not exist or may require 'docker login': denied: requested access to the "
          + "resource is denied | pull access denied for web, repository does not exist or may require 'docker login'",
      "manifest for web:9 not found: manifest unknown: manifest unknown | manifest for web:9 not found",
      "unauthorized: authentication required | unauthorized: authentication required",
      "initializing source docker://web:1: pinging container registry r.example: Get \"https://r.example/v2/\": dial tcp: "
          + "lookup r.example: no such host | r.example: no such host"})
  void shortensReason(String refusal, String reason) {
    assertThat(PullFailure.of(500, refusal).text()).isEqualTo(reason);
  }

  @ParameterizedTest
  @CsvSource({"web, web:latest", "r.example:5000/web:1, r.example:5000/web:1", "web:1@sha256:abc, web:1",
      "web@sha256:abc, web@sha256:abc"})
  void theImageIsNamedAsDockerDoes(String image, String name) {
    assertThat(MissingImage.text(ImageReference.parse(image), "unauthorized"))
        .isEqualTo("No such image: " + name + " (unauthorized)");
  }
}
