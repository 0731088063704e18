package io.swarmd.swarmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarmd.identity.file.StateDirectory;
import io.swarmd.swarmd.flags.Options;
import io.swarmd.testtools.Ports;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WebUiLauncherTest {

  @TempDir private Path state;
  private final int port = Ports.free();
  private final String page = "http://127.0.0.1:" + port + "/";

  private WebUiLauncher launch(Optional<String> failure) {
    Options options = Options.read(List.of("--listen-web", String.valueOf(port), "--state-dir", state.toString()));
    options.check();
    WebUiLauncher launcher = WebUiLauncher.of(options);
    launcher.show(Optional::empty, () -> failure);
    return launcher;
  }

  private String link() throws IOException {
    return Files.readString(state.resolve("web-link")).strip();
  }

  private HttpResponse<String> responseWithoutManager(Optional<String> failure) throws IOException, InterruptedException {
    try (WebUiLauncher _ = launch(failure); WebVisitor browser = new WebVisitor("owner")) {
      browser.openLink(link());
      return browser.get(page + "api/tasks/t1");
    }
  }

  @Test
  void privateFileAlwaysHasALinkThatWorksOnce() throws Exception {
    try (WebUiLauncher _ = launch(Optional.empty()); WebVisitor first = new WebVisitor("first");
        WebVisitor second = new WebVisitor("second")) {
      String link = link();
      assertThat(link).startsWith(page + "#link=");
      assertThat(first.statusAt(page)).isEqualTo(403);
      assertThat(first.openLink(link).statusCode()).isEqualTo(200);
      assertThat(second.openLink(link).body()).contains("already used");
      assertThat(second.statusAt(page)).isEqualTo(403);
      assertThat(Files.getPosixFilePermissions(state.resolve("web-link")))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));

      // As when the node leaves its swarm.
      try (StateDirectory directory = StateDirectory.open(state)) {
        directory.erase();
      }
      second.openLink(link());
      assertThat(List.of(first.statusAt(page), second.statusAt(page))).containsOnly(200);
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
