package io.swarmd.swarmd.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.web.WebPage;
import io.swarmd.web.access.Access;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebOptionsTest {

  @TempDir
  private Path directory;

  private static WebPage.Settings settings(String... flags) {
    Options options = Options.read(List.of(flags));
    options.check();
    return options.web.settings(options.engineApi, "m1");
  }

  private static void assertRejected(String text, String... flags) {
    assertThatThrownBy(() -> settings(flags)).isInstanceOf(InvalidOption.class).hasMessage(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"8080", ":8080", "127.0.0.1:8080"})
  void barePortMeansLoopback(String address) {
    WebPage.Settings settings = settings("--listen-web", address);
    assertThat(settings.access()).isInstanceOf(Access.ThisMachine.class);
    assertThat(settings).isEqualTo(new WebPage.Settings(
        new Listener.Tcp("127.0.0.1", 8080, Optional.empty()), settings.access(), "m1", false));
  }

  @Test
  void theProviderStandsInForAPassword() {
    assertThat(settings("--listen-web", "8080", "--web-login").access()).isEqualTo(new Access.Provider());
    assertRejected("--listen-web: other machines can reach 0.0.0.0:8443: add --tlscert and --tlskey", "--listen-web",
        "0.0.0.0:8443",
        "--web-login");
    assertRejected("--web-login needs --listen-web, which enables the web UI", "--web-login");
    assertRejected("--web-login and --web-password-file cannot be combined", "--listen-web", "8080",
        "--web-login", "--web-password-file", "password");
  }

  @Test
  void publicAddressNeedsTlsAndAuthentication() throws IOException {
    Path password = Files.writeString(directory.resolve("password"), "long enough");
    String others = "--listen-web: other machines can reach 0.0.0.0:8443: add ";
    assertRejected(others + "--tlscert and --tlskey, and --web-password-file (or --web-tlscacert)",
        "--listen-web", "0.0.0.0:8443");
    assertRejected(others + "--tlscert and --tlskey", "--listen-web", "0.0.0.0:8443", "--web-password-file", password.toString());
    assertRejected(others + "--web-password-file (or --web-tlscacert)",
        "--listen-web", "0.0.0.0:8443", "--tlscert", "cert.pem", "--tlskey", "key.pem", "--tlsverify");
  }

  @ParameterizedTest
  @CsvSource({"secret phrase, secret phrase", "'\ufeff  secret phrase\r\n\r\n', secret phrase"})
  void thePasswordIsReadAsPeopleSaveIt(String saved, String meant) throws IOException {
    Path file = Files.write(directory.resolve("password"), saved.getBytes(StandardCharsets.UTF_8));
    assertThat(settings("--listen-web", "8080", "--web-password-file", file.toString()).access())
        .isEqualTo(new Access.Login(meant));
  }

  @Test
  void invalidOptionsAreRejected() throws IOException {
    String missing = directory.resolve("missing").toString();
    assertRejected("--web-password-file: there is no file " + missing, "--listen-web", "8080", "--web-password-file", missing);
    String brief = Files.writeString(directory.resolve("brief"), "abc\n").toString();
    assertRejected("--web-password-file: the password in " + brief + " is shorter than 8 characters",
        "--listen-web", "8080", "--web-password-file", brief);
    String several = Files.writeString(directory.resolve("several"), "one password\nanother one\n").toString();
    assertRejected("--web-password-file: " + several + " holds several lines: one password is expected",
        "--listen-web", "8080", "--web-password-file", several);
    assertRejected("--web-changes needs --listen-web, which enables the web UI", "--web-changes");
    assertRejected("--web-tlscacert needs --listen-web, which enables the web UI", "--web-tlscacert", "ca.pem");
    assertRejected("--web-tlscacert: the web UI at 127.0.0.1:8080 is for this machine only and uses no client certificates",
        "--listen-web", "8080", "--web-tlscacert", "ca.pem");
    assertRejected("--web-tlscacert and --web-password-file cannot be combined",
        "--listen-web", "0.0.0.0:8443", "--web-tlscacert", "ca.pem", "--web-password-file", missing);
    assertRejected("--listen-web: invalid address here: expected host:port or a port", "--listen-web", "here");
  }

  @Test
  void warnsOfWorldReadablePassword() throws IOException {
    Path file = Files.writeString(directory.resolve("password"), "secret phrase");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(SecretFile.warning("--web-password-file", file))
        .hasValue("--web-password-file: everybody on this machine can read " + file + ": chmod o= " + file);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    assertThat(SecretFile.warning("--web-password-file", file)).isEmpty();
  }

  @Test
  void managingNeedsChangesAndALogin() {
    assertRejected("--web-manage needs --web-changes", "--listen-web", "8080", "--web-login", "--web-manage");
    assertThatThrownBy(() -> settings("--listen-web", "8080", "--web-changes", "--web-manage"))
        .hasMessageStartingWith("--web-manage needs a login");
    assertThat(settings("--listen-web", "8080", "--web-login", "--web-changes").manage()).isFalse();
    assertThat(settings("--listen-web", "8080", "--web-login", "--web-changes", "--web-manage").manage()).isTrue();
  }
}
