package io.swarmd.network.proxy;

import io.swarmd.identity.certificate.LocalHostAuthority;
import io.swarmd.identity.file.Directories;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.network.overlay.Families;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The directory with the settings and the socket of one proxy. No key of a route is ever written there. */
public record ProxyFiles(Path directory) {

  /**
   * HAProxy runs in quiet mode, or it would print a line per backend on exit. That closes stdout, so it logs to a duplicate. It
   * also hides why a start fails, so such a start is repeated without it. The shell outlasts the signals to its process group.
   */
  private static final String LAUNCH = """
      trap : USR1 TERM INT
      haproxy -q -db -f "$0" 3>&1
      code=$?
      if [ $code = 1 ]; then timeout --foreground 5 haproxy -db -f "$0" 3>&1; fi
      exit $code
      """;

  List<String> command() {
    return List.of("sh", "-c", LAUNCH, settings().toString());
  }

  public Path settings() {
    return directory.resolve("haproxy.cfg");
  }

  /** HAProxy's root directory once it runs. */
  Path root() {
    return directory.resolve("empty");
  }

  /** HAProxy starts only with a default certificate. This placeholder is then replaced in its memory. */
  Path defaultCertificate() {
    return directory.resolve("default.pem");
  }

  /** A backend's name is this and a number. */
  static String backendPrefix(boolean compresses) {
    return compresses ? "c" : "r";
  }

  /**
   * Replaces the files of another release. HAProxy reads them only when it starts. Synchronized, because the write of a cancelled
   * step continues while the step is repeated.
   */
  public synchronized void write() throws IOException {
    Files.createDirectories(directory.getParent());
    Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Files.setPosixFilePermissions(Files.createDirectories(root()), PosixFilePermissions.fromString("rwx--x--x"));
    for (String name : List.of("routes", "options", "proxies", "balancers", "failures", "certs")) {
      Files.writeString(directory.resolve(name), "");
    }
    if (!Files.exists(defaultCertificate())) {
      replace(defaultCertificate(), placeholder());
    }
    replace(script(), template("proxy.lua"));
    replace(settings(), settingsText());
  }

  /** Whether a running proxy was started with other settings than it would get now. False if that is unknown. */
  synchronized boolean areFromAnotherRelease() {
    try {
      return !Files.readString(settings()).equals(settingsText()) || !Files.readString(script()).equals(template("proxy.lua"));
    } catch (IOException unreadable) {
      return false;
    }
  }

  private Path script() {
    return directory.resolve("proxy.lua");
  }

  private String settingsText() throws IOException {
    return template("haproxy.cfg") + backends(false) + backends(true);
  }

  /** A certificate that nobody trusts, and its key. */
  static String placeholder() {
    return LocalHostAuthority.issue(LocalHostAuthority.create(Instant.EPOCH).build(), "placeholder.invalid", Instant.EPOCH);
  }

  private String template(String name) throws IOException {
    try (InputStream template = ProxyFiles.class.getResourceAsStream(name)) {
      return new String(template.readAllBytes(), StandardCharsets.UTF_8).replace("@DIR@", directory.toString())
          .replace("@IPV6@", Families.ofThisMachine().ipv6() ? "1" : "0");
    }
  }

  private static String backends(boolean compress) {
    return IntStream.rangeClosed(1, RouteProxy.MAX_ROUTES)
        .mapToObj(number -> "backend " + backendPrefix(compress) + number + " from " + (compress ? "compressed" : "uncompressed")
            + "\n  server " + Haproxy.WAITING_SERVER + " 127.0.0.1:1 backup\n").collect(Collectors.joining());
  }

  private void replace(Path file, String text) throws IOException {
    Files.move(Files.writeString(directory.resolve("draft"), text), file, StandardCopyOption.ATOMIC_MOVE);
  }

  synchronized void delete() throws IOException {
    Directories.deleteTree(directory);
  }
}
