package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.swarmd.flags.Options;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WebUiLauncherTest {
  private static HttpResponse<String> responseWithoutManager(Optional<String> failure) throws IOException, InterruptedException {
    int port = Ports.free();
    Options options = Options.read(List.of("--listen-web", String.valueOf(port)));
    options.check();
    try (WebUiLauncher launcher = WebUiLauncher.of(options); HttpClient browser = HttpClient.newHttpClient()) {
      launcher.show(Optional::empty, () -> failure);
      URI task = URI.create("http://127.0.0.1:" + port + "/api/tasks/t1");
      return browser.send(HttpRequest.newBuilder(task).build(), BodyHandlers.ofString());
    }
  }

  @Test
  void namesTheFailureOfItsManager() throws Exception {
    HttpResponse<String> response = responseWithoutManager(Optional.of("no space left on device"));

    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).contains("no space left on device").doesNotContain("not a manager");
  }

  @Test
  void saysThatAWorkerIsNoManager() throws Exception {
    HttpResponse<String> response = responseWithoutManager(Optional.empty());

    assertThat(response.statusCode()).isEqualTo(503);
    assertThat(response.body()).contains("this node is not a manager");
  }
}
