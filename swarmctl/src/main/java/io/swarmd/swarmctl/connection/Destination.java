package io.swarmd.swarmctl.connection;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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

  /** Where the packages put the Docker API. */
  static final String PACKAGED_API_SOCKET = "/run/swarmd-docker.sock";
  private static final List<String> DEFAULT_API_SOCKETS = List.of(PACKAGED_API_SOCKET, "/run/docker.sock");

  private final Function<String, String> environment;
  private final Map<String, Channel> channels = new HashMap<>();

  public Destination(Function<String, String> environment) {
    this.environment = environment;
  }

  /**
   * Returns the channel to a manager, which takes calls from many threads. One to a Docker API connects in the background.
   *
   * @param address the path of a control socket, or a value prefixed with {@link #HOST} or {@link #CONTEXT}
   * @throws StatusRuntimeException with the reason if it is unreachable
   */
  public synchronized Channel connect(String address) {
    return channels.computeIfAbsent(address, this::open);
  }

  private Channel open(String address) {
    List<DockerHost> apis = apis(address, environment);
    try {
      return apis.isEmpty() ? SocketConnection.connect(address) : new GatewayChannel(new ManagerChoice(apis, environment));
    } catch (IOException unusable) {
      throw unavailable(unusable);
    }
  }

  /** Closes all connections of this process, and stops its ssh processes. */
  public static void closeAll() {
    SocketConnection.endAll();
    ManagerConnections.closeAll();
    SharedSocket.deleteAll();
  }

  /** The first Docker API that an address leads to; empty for a control socket. */
  public static Optional<DockerHost> api(String address, Function<String, String> environment) {
    return apis(address, environment).stream().findFirst();
  }

  private static List<DockerHost> apis(String address, Function<String, String> environment) {
    try {
      if (address.startsWith(HOST)) {
        List<DockerHost> hosts = new ArrayList<>();
        // The path of a socket may have commas.
        for (String host : address.substring(HOST.length()).split(", *(?=\\w+://)", -1)) {
          hosts.add(DockerHost.at(host, "from --host", environment).withTls());
        }
        return hosts;
      }
      if (address.startsWith(CONTEXT)) {
        String name = address.substring(CONTEXT.length());
        return List.of(DockerHost.ofContext(name, "context " + name, environment).withTls());
      }
      return fallbackFor(address, environment).map(DockerHost::withTls).stream().toList();
    } catch (IOException unusable) {
      throw unavailable(unusable);
    }
  }

  private static StatusRuntimeException unavailable(IOException unusable) {
    return Status.UNAVAILABLE.withDescription(unusable.getMessage()).asRuntimeException();
  }

  /** The address of a control socket that the user has named. It never leads to another swarm, even if it is the default. */
  public static String namedSocket(String path) {
    return path.equals(DEFAULT_SOCKET) ? DockerHost.UNIX + path : path;
  }

  /** Never falls back to another swarm if this machine has a control socket. */
  private static Optional<DockerHost> fallbackFor(String address, Function<String, String> environment) throws IOException {
    String path = address.startsWith(DockerHost.UNIX) ? address.substring(DockerHost.UNIX.length()) : address;
    if (Files.notExists(Path.of(path))) {
      return address.equals(DEFAULT_SOCKET) ? DockerHost.configured(environment) : Optional.empty();
    }
    if (Files.isWritable(Path.of(path))) {
      return Optional.empty();
    }
    if (DockerContext.variable(environment, DockerHost.VARIABLE).filter(host -> host.startsWith(DockerHost.UNIX)).isPresent()) {
      return DockerHost.configured(environment);
    }
    for (String socket : DEFAULT_API_SOCKETS) {
      if (path.equals(DEFAULT_SOCKET) && Files.exists(Path.of(socket))) {
        return Optional.of(DockerHost.at(DockerHost.UNIX + socket, "as you may not open " + path, environment));
      }
    }
    return Optional.empty();
  }
}
