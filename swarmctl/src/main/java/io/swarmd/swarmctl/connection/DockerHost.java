package io.swarmd.swarmctl.connection;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Docker API, chosen by the docker CLI's rules (docs/reference/teams/logins.md, 5.5).
 *
 * @param address as {@link #normalize} returns it
 * @param origin what chose it, for messages
 * @param context empty for docker's default context
 * @param certificates a directory with the files that docker has for TLS
 * @param hasTls whether there is any sign that a TCP address uses TLS. That of a manager always does
 */
public record DockerHost(String address, String origin, Optional<String> context, Path certificates, boolean hasTls) {

  public static final String TCP = "tcp://";
  public static final String UNIX = "unix://";
  static final String VARIABLE = "DOCKER_HOST";
  private static final String CONTEXT_VARIABLE = "DOCKER_CONTEXT";
  private static final String DEFAULT_CONTEXT = "default";
  private static final int DEFAULT_PORT = 2376;
  /** docker takes a path after the host for the socket there. It becomes part of a shell command. */
  private static final Pattern SSH_WITH_SOCKET = Pattern.compile("(ssh://[^/]*)(/[\\w./+-]+)");

  /** What {@code docker} uses without flags; empty for its default Engine. */
  public static Optional<DockerHost> configured(Function<String, String> environment) throws IOException {
    Optional<String> host = DockerContext.variable(environment, VARIABLE);
    if (host.isPresent()) {
      return Optional.of(at(host.get().strip(), "from " + VARIABLE, environment));
    }
    String name = DockerContext.currentName(environment);
    String origin = DockerContext.variable(environment, CONTEXT_VARIABLE).isPresent()
        ? "context " + name + ", from " + CONTEXT_VARIABLE : "current context " + name;
    return name.isEmpty() || name.equals(DEFAULT_CONTEXT) ? Optional.empty() : Optional.of(ofContext(name, origin, environment));
  }

  /** What {@code docker} uses without flags. */
  public static DockerHost current(Function<String, String> environment) throws IOException {
    Optional<DockerHost> configured = configured(environment);
    return configured.isPresent() ? configured.get() : ofContext(DEFAULT_CONTEXT, "docker's default", environment);
  }

  static DockerHost ofContext(String name, String origin, Function<String, String> environment) throws IOException {
    if (name.equals(DEFAULT_CONTEXT)) {
      return at(DockerContext.variable(environment, VARIABLE).orElse(UNIX + "/var/run/docker.sock"), origin, environment);
    }
    DockerContext context = DockerContext.named(name, environment);
    if (context.host().isEmpty()) {
      throw new IOException("there is no such docker context (" + origin + "): see 'docker context ls', or run 'swarmctl login'");
    }
    String address = normalize(context.host(), origin);
    return new DockerHost(address, origin, Optional.of(name), context.certificates(),
        Files.isDirectory(context.certificates()) || suggestsTls(context.host(), address, environment));
  }

  /** Takes the certificates where docker would, but prefers those of a context with that address to docker's directory. */
  static DockerHost at(String typed, String origin, Function<String, String> environment) throws IOException {
    String address = normalize(typed, origin);
    Optional<Path> certificates = DockerContext.variable(environment, "DOCKER_CERT_PATH").map(Path::of);
    if (certificates.isEmpty() && address.startsWith(TCP)) {
      certificates = DockerContext.at(address, environment).map(DockerContext::certificates).filter(Files::isDirectory);
    }
    return new DockerHost(address, origin, Optional.empty(), certificates.orElse(DockerContext.home(environment)),
        certificates.isPresent() || suggestsTls(typed, address, environment));
  }

  private static boolean suggestsTls(String typed, String address, Function<String, String> environment) {
    return typed.startsWith("https://") || address.endsWith(":" + DEFAULT_PORT) || Stream.of("DOCKER_TLS", "DOCKER_TLS_VERIFY")
        .anyMatch(name -> DockerContext.variable(environment, name).isPresent());
  }

  private static String normalize(String typed, String origin) throws IOException {
    try {
      return normalize(typed);
    } catch (IOException invalid) {
      throw new IOException(invalid.getMessage() + " (" + origin + ")", invalid);
    }
  }

  /** Returns {@code unix:///PATH}, {@code ssh://...} or {@code tcp://HOST:PORT}. The scheme tcp and its port may be left out. */
  public static String normalize(String typed) throws IOException {
    if (typed.startsWith(UNIX)) {
      return typed;
    }
    String invalidMessage = "\"" + typed + "\" is not one of HOST:PORT, ssh://[USER@]HOST or unix:///PATH";
    try {
      if (typed.startsWith(SshTarget.SCHEME)) {
        return sshTarget(typed).url() + sshSocket(typed).orElse("");
      }
      URI address = new URI(TCP + typed.replaceFirst("^(tcp|https)://", "").replaceFirst("/$", ""));
      if (address.getHost() == null || address.getUserInfo() != null || address.getPort() > 65_535
          || !address.getPath().isEmpty()) {
        throw new IOException(invalidMessage);
      }
      return TCP + address.getHost() + ":" + (address.getPort() < 0 ? DEFAULT_PORT : address.getPort());
    } catch (URISyntaxException malformed) {
      throw new IOException(invalidMessage, malformed);
    } catch (IllegalArgumentException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  public static SshTarget sshTarget(String address) {
    Matcher parts = SSH_WITH_SOCKET.matcher(address);
    return SshTarget.parse(parts.matches() ? parts.group(1) : address);
  }

  static Optional<String> sshSocket(String address) {
    return Optional.of(SSH_WITH_SOCKET.matcher(address)).filter(Matcher::matches).map(parts -> parts.group(2));
  }

  public boolean isUnix() {
    return address.startsWith(UNIX);
  }

  boolean isTcp() {
    return address.startsWith(TCP);
  }

  public boolean isSsh() {
    return address.startsWith(SshTarget.SCHEME);
  }

  DockerHost withAddress(String other) throws IOException {
    return new DockerHost(normalize(other, origin), origin, context, certificates, hasTls);
  }

  DockerHost withTls() {
    return new DockerHost(address, origin, context, certificates, true);
  }

  /** The variables that lead {@code docker} to the manager at this address. */
  public Map<String, String> variables() {
    return context.map(name -> Map.of(CONTEXT_VARIABLE, name)).orElseGet(() -> isTcp()
        ? Map.of(VARIABLE, address, "DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", certificates.toString())
        : Map.of(VARIABLE, address));
  }

  /** Where a connection goes, and why. */
  String describe() {
    return address + " (" + origin + ")";
  }
}
