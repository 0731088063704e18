package io.swarmd.swarmd.flags;

import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.model.node.WebLogin;
import io.swarmd.model.text.SavedText;
import io.swarmd.web.WebPage;
import io.swarmd.web.access.Access;
import io.swarmd.web.access.OneTimeLink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** Flags for the web UI: its address, and who may open it. Certificates use the same flags as for docker clients. */
public final class WebOptions {

  private static final Logger log = LoggerFactory.getLogger(WebOptions.class);
  private static final int MIN_PASSWORD_LENGTH = 8;

  @Option(names = "--listen-web", paramLabel = "ADDRESS",
      description = "Address of a manager's web UI: HOST:PORT, or PORT for loopback only, where the file web-link in the "
          + "state directory has a one-time link. A non-loopback address needs "
          + "--tlscert, --tlskey and --web-password-file or --web-login, or --tlsverify with --tlscacert")
  String listen = "";

  @Option(names = "--web-password-file", paramLabel = "FILE", description = "File containing the web UI password")
  Path passwordFile;

  @Option(names = "--web-tlscacert", paramLabel = "FILE", description =
      "CA for read-only web UI certificates. Unlike those of --tlscacert, they allow neither Docker API access nor changes")
  Path viewerCa;

  @Option(names = "--web-login", description =
      "Require web UI users to log in with the access policy's provider instead of a password or certificate")
  boolean login;

  @Option(names = "--web-changes",
      description = "Allow changes from the web UI, such as scaling services and draining nodes (default: read-only)")
  boolean changes;

  @Option(names = "--web-manage", description =
      "With --web-changes and a login, also allow restarts, edits, backups, restores and join tokens in the web UI")
  boolean manage;

  public boolean isEnabled() {
    return !listen.isEmpty();
  }

  /** Tells the managers how users log in, unless they have certificates. */
  public Map<String, String> labels() {
    return login ? WebLogin.PROVIDER.labels() : passwordFile != null ? WebLogin.PASSWORD.labels()
        : isEnabled() && isLoopback(address()) ? WebLogin.LOCAL.labels() : Map.of();
  }

  /** @param tls the certificate flags */
  void check(EngineApiOptions tls) {
    if (manage && !changes) {
      throw new InvalidOption("--web-manage needs --web-changes");
    }
    if (!isEnabled()) {
      if (passwordFile != null || changes || viewerCa != null || login) {
        throw new InvalidOption((changes ? "--web-changes" : login ? "--web-login"
            : viewerCa != null ? "--web-tlscacert" : "--web-password-file") + " needs --listen-web, which enables the web UI");
      }
      return;
    }
    HostAndPort address = address();
    if (viewerCa != null && passwordFile != null) {
      throw new InvalidOption("--web-tlscacert and --web-password-file cannot be combined");
    }
    if (login && (viewerCa != null || passwordFile != null)) {
      throw new InvalidOption("--web-login and " + (viewerCa != null ? "--web-tlscacert" : "--web-password-file")
          + " cannot be combined");
    }
    if (viewerCa != null && isLoopback(address)) {
      throw new InvalidOption("--web-tlscacert: the web UI at " + address
          + " is for this machine only and uses no client certificates");
    }
    if (!isLoopback(address)) {
      List<String> missing = new ArrayList<>();
      if (tls.certificate == null || tls.key == null) {
        missing.add("--tlscert and --tlskey");
      }
      if (passwordFile == null && !login && !requiresCertificates(tls)) {
        missing.add("--web-password-file (or --web-tlscacert)");
      }
      if (!missing.isEmpty()) {
        throw new InvalidOption("--listen-web: other machines can reach " + address + ": add " + String.join(", and ", missing));
      }
    }
    if (manage && passwordFile == null && !login && (isLoopback(address) || !adminsHaveCertificates(tls))) {
      throw new InvalidOption("--web-manage needs a login: add --web-password-file or --web-login, "
          + "or use --tlsverify with --tlscacert on an address that is not loopback");
    }
    password();
  }

  private boolean requiresCertificates(EngineApiOptions tls) {
    return viewerCa != null || adminsHaveCertificates(tls);
  }

  private static boolean adminsHaveCertificates(EngineApiOptions tls) {
    return tls.tlsVerify && tls.caFile != null;
  }

  /**
   * The web UI's settings; call it after validation.
   *
   * @param host this machine's name
   */
  public WebPage.Settings settings(EngineApiOptions tls, String host) {
    HostAndPort address = address();
    Optional<Access> asked = login ? Optional.of(new Access.Provider()) : password().map(Access.Login::new);
    if (passwordFile != null) {
      SecretFile.warn("--web-password-file", passwordFile);
    }
    if (isLoopback(address)) {
      return new WebPage.Settings(new Listener.Tcp(address.host(), address.port(), Optional.empty()),
          asked.orElseGet(() -> new Access.ThisMachine(new OneTimeLink())), host, changes, manage);
    }
    if (asked.isPresent()) {
      return new WebPage.Settings(new Listener.Tcp(address.host(), address.port(),
          Optional.of(ClientTrust.withoutClientAuth(tls.certificate, tls.key))), asked.get(), host, changes, manage);
    }
    if (viewerCa == null) {
      if (tls.isOnTcp()) {
        log.warn("a certificate for the web UI also gives full access to the Docker API: for read-only access, "
            + "sign certificates with another CA and name it in --web-tlscacert");
      }
      return new WebPage.Settings(new Listener.Tls(address.host(), address.port(),
          ClientTrust.of(tls.caFile, tls.certificate, tls.key)), new Access.Certificate(), host, changes, manage);
    }
    Optional<Path> rulers = Optional.ofNullable(tls.caFile).filter(authority -> adminsHaveCertificates(tls));
    return new WebPage.Settings(new Listener.Tls(address.host(), address.port(),
        ClientTrust.ofViewers(viewerCa, rulers, tls.certificate, tls.key)),
        new Access.Certificate(rulers.map(ClientTrust::signedBy).orElse(shown -> false)), host, changes, manage);
  }

  /** A port without a host means loopback only. */
  public HostAndPort address() {
    try {
      return HostAndPort.parse(listen.matches(":?\\d+") ? "127.0.0.1:" + listen.replace(":", "") : listen);
    } catch (IdentityException malformed) {
      throw new InvalidOption("--listen-web: " + malformed.getMessage() + " or a port");
    }
  }

  private static boolean isLoopback(HostAndPort address) {
    try {
      return InetAddress.getByName(address.host()).isLoopbackAddress();
    } catch (UnknownHostException unknown) {
      throw new InvalidOption("--listen-web: the host name of " + address + " is not known");
    }
  }

  private Optional<String> password() {
    if (passwordFile == null) {
      return Optional.empty();
    }
    try {
      String password = SavedText.of(Files.readAllBytes(passwordFile)).strip();
      if (password.lines().count() > 1) {
        throw new InvalidOption("--web-password-file: " + passwordFile + " holds several lines: one password is expected");
      }
      if (password.length() < MIN_PASSWORD_LENGTH) {
        throw new InvalidOption("--web-password-file: the password in " + passwordFile + " is shorter than "
            + MIN_PASSWORD_LENGTH + " characters");
      }
      return Optional.of(password);
    } catch (IllegalArgumentException noText) {
      throw new InvalidOption("--web-password-file: " + passwordFile + " " + noText.getMessage());
    } catch (NoSuchFileException missing) {
      throw new InvalidOption("--web-password-file: there is no file " + passwordFile);
    } catch (IOException unreadable) {
      throw new InvalidOption("--web-password-file: " + passwordFile + " cannot be read: " + unreadable.getMessage());
    }
  }
}
