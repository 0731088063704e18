package io.swarmd.swarmctl.connection;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Chooses between the control socket, which allows all, and a Docker API, which authenticates users
 * (docs/reference/teams/logins.md, 5.5).
 */
public final class Destination {

  public static final String DEFAULT_SOCKET = "/var/run/swarmd.sock";
  /** Prefix for the value of {@code --host}. */
  public static final String HOST = "docker-host:";
  /** Prefix for the value of {@code --context}. */
  public static final String CONTEXT = "docker-context:";

  private static final String UNIX = "unix://";
  /** Where the packages put the Docker API. */
  private static final List<String> DEFAULT_API_SOCKETS = List.of("/run/swarmd-docker.sock", "/run/docker.sock");

  private final Function<String, String> environment;
  private final Map<String, Channel> gateways = new HashMap<>();

  public Destination(Function<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Returns a channel to a manager.
   *
   * @param address the path of a control socket, or a value prefixed with {@link #HOST} or {@link #CONTEXT}
   * @throws StatusRuntimeException with the reason if it is unreachable
   */
  public synchronized Channel connect(String address) {
    if (gateways.containsKey(address)) {
      return gateways.get(address);
    }
    try {
      if (address.startsWith(HOST)) {
        return gateway(address, ofHost(address.substring(HOST.length())));
      }
      if (address.startsWith(CONTEXT)) {
        return gateway(address, DockerContext.named(address.substring(CONTEXT.length()), environment).endpoint());
      }
      try {
        return SocketConnection.connect(address);
      } catch (StatusRuntimeException closed) {
        return gateway(address, fallbackFor(address).orElseThrow(() -> closed));
      }
    } catch (IOException unusable) {
      throw Status.UNAVAILABLE.withDescription(unusable.getMessage()).asRuntimeException();
    }
  }

  /** Whether the manager at an address runs on the machine of this program. */
  public static boolean isThisMachine(String address, Function<String, String> environment) {
    return api(address, environment).filter(api -> !api.host().startsWith(UNIX)).isEmpty();
  }

  /** The Docker API that the user has chosen by a flag or a login; empty for a control socket. */
  public static Optional<ApiEndpoint> api(String address, Function<String, String> environment) {
    Destination destination = new Destination(environment);
    try {
      if (address.startsWith(HOST)) {
        return Optional.of(destination.ofHost(address.substring(HOST.length())));
      }
      if (address.startsWith(CONTEXT)) {
        return Optional.of(DockerContext.named(address.substring(CONTEXT.length()), environment).endpoint());
      }
      return Files.notExists(Path.of(address.replaceFirst("^" + UNIX, ""))) ? destination.fallbackFor(address) : Optional.empty();
    } catch (IOException unusable) {
      throw Status.UNAVAILABLE.withDescription(unusable.getMessage()).asRuntimeException();
    }
  }

  /** The variables that lead {@code docker} to the manager that {@code --context} or {@code --host} names; else none. */
  public static Map<String, String> dockerVariables(String address, Function<String, String> environment) {
    if (address.startsWith(CONTEXT)) {
      return Map.of("DOCKER_CONTEXT", address.substring(CONTEXT.length()));
    }
    if (!address.startsWith(HOST)) {
      return Map.of();
    }
    ApiEndpoint api = api(address, environment).orElseThrow();
    return api.host().startsWith(UNIX) ? Map.of("DOCKER_HOST", api.host())
        : Map.of("DOCKER_HOST", api.host(), "DOCKER_TLS_VERIFY", "1", "DOCKER_CERT_PATH", api.certificates().toString());
  }

  private Channel gateway(String address, ApiEndpoint endpoint) {
    return gateways.computeIfAbsent(address, first -> new GatewayChannel(endpoint));
  }

  /** Takes the certificates where docker would, or else those of a context with that address. */
  private ApiEndpoint ofHost(String typed) throws IOException {
    String host = ApiEndpoint.normalize(typed);
    Optional<Path> given = DockerContext.variable(environment, "DOCKER_CERT_PATH").map(Path::of);
    return new ApiEndpoint(host, given.isPresent() ? given.get()
        : DockerContext.at(host, environment).map(DockerContext::certificates).orElse(DockerContext.home(environment)));
  }

  /** Never falls back to another swarm if this machine has a control socket. */
  private Optional<ApiEndpoint> fallbackFor(String address) throws IOException {
    Path socket = Path.of(address.replaceFirst("^" + UNIX, ""));
    boolean isUsual = address.equals(DEFAULT_SOCKET);
    if (Files.notExists(socket)) {
      Optional<DockerContext> login = isUsual ? DockerContext.currentLogin(environment) : Optional.empty();
      return login.isPresent() ? Optional.of(login.get().endpoint()) : Optional.empty();
    }
    if (Files.isWritable(socket)) {
      return Optional.empty();
    }
    return DockerContext.variable(environment, "DOCKER_HOST").filter(host -> host.startsWith(UNIX))
        .or(() -> DEFAULT_API_SOCKETS.stream().filter(path -> isUsual && Files.exists(Path.of(path))).findFirst()
            .map(UNIX::concat))
        .map(host -> new ApiEndpoint(host, DockerContext.home(environment)));
  }
}
