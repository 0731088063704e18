package io.swarmd.swarmd.flags;

import io.swarmd.agent.docker.DockerSocket;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.dockerapi.http.InheritedSocket;
import io.swarmd.identity.IdentityException;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.model.address.IpAddress;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** Flags for the Docker API: its addresses and allowed clients. The certificate flags have the same names as dockerd's. */
public final class EngineApiOptions {

  /** Docker's text. */
  public static final String INVALID_DEFAULT_ADDRESS =
      "default advertise address must be a non-zero IP address or network interface (without a port number)";

  private static final String UNIX = "unix://";
  private static final String TCP = "tcp://";
  private static final String INHERITED = "fd://";
  /** An address with restricted permissions. A path may contain commas, as long as no {@code =} follows. */
  private static final Pattern LIMITED = Pattern.compile("(.*?),([^,=/]*=.*)");
  private static final String VIEWER = "role=viewer";
  private static final String TEAM = "team=";

  @Option(names = "--listen-engine-api", paramLabel = "ADDRESS",
      description = "Address of the Docker API: unix:///PATH, fd:// for a systemd socket, or tcp://HOST:PORT with --tlsverify; "
          + "may be repeated. unix:///PATH,role=viewer is read-only, and unix:///PATH,team=NAME has that team's permissions. A "
          + "node without a cluster then waits for 'docker swarm init' or 'join'")
  List<String> listen = List.of();

  @Option(names = "--engine-api-group", paramLabel = "GROUP",
      description = "Group that may use the Docker API socket")
  String group = "";

  @Option(names = "--swarm-default-advertise-addr", paramLabel = "IP|INTERFACE",
      description = "Address to advertise if 'docker swarm init' or 'join' has no --advertise-addr")
  String defaultAdvertiseAddress = "";

  @Option(names = "--tlsverify",
      description = "Use TLS and verify the certificates of docker clients and browsers on TCP")
  boolean tlsVerify;

  @Option(names = "--tlscacert", paramLabel = "FILE", description =
      "CA that signs the certificates of docker clients and browsers")
  Path caFile;

  @Option(names = "--tlscert", paramLabel = "FILE", description = "TLS certificate presented to docker clients and browsers")
  Path certificate;

  @Option(names = "--tlskey", paramLabel = "FILE", description = "Private key of the TLS certificate")
  Path key;

  public boolean isEnabled() {
    return !listen.isEmpty();
  }

  /** Empty if it is not set. */
  public String defaultAdvertiseAddress() {
    return defaultAdvertiseAddress;
  }

  private void checkDefaultAdvertiseAddress() {
    if (defaultAdvertiseAddress.isEmpty()) {
      return;
    }
    if (!isEnabled()) {
      throw new InvalidOption("--swarm-default-advertise-addr needs --listen-engine-api: otherwise use --advertise-remote-api");
    }
    boolean hasPort = defaultAdvertiseAddress.contains(":") && IpAddress.parse(defaultAdvertiseAddress).isEmpty();
    if (hasPort || ListenAddress.isWildcard(defaultAdvertiseAddress)) {
      throw new InvalidOption("--swarm-default-advertise-addr: " + INVALID_DEFAULT_ADDRESS);
    }
  }

  /** Whether clients with a certificate can connect from other machines. */
  boolean isOnTcp() {
    return listen.stream().anyMatch(address -> address.startsWith(TCP));
  }

  /** The socket on which containers of this machine can reach this node, if any; never one with limited rights. */
  public Optional<DockerSocket> socket() {
    return listen.stream().filter(address -> !LIMITED.matcher(address).matches())
        .map(address -> new DockerSocket(Path.of(resolveAddress(address).replaceFirst("^" + UNIX, "")),
            address.equals(INHERITED)))
        .filter(socket -> socket.path().isAbsolute()).findFirst();
  }

  /** Whether this node listens at the address. */
  boolean listensAt(String address) {
    // 'swarmd check' reads the daemon's flags, but does not get its socket.
    return listen.stream().filter(own -> !own.equals(INHERITED) || InheritedSocket.path().isPresent())
        .anyMatch(own -> canonicalPath(resolveAddress(own)).equals(canonicalPath(address)));
  }

  /** @param engineAddress where this node's Docker Engine is expected */
  void check(String engineAddress) {
    checkGroup();
    checkLimited();
    checkDefaultAdvertiseAddress();
    listen.stream().map(EngineApiOptions::resolveAddress).forEach(address -> {
      if (canonicalPath(address).equals(canonicalPath(engineAddress))) {
        throw new InvalidOption("--listen-engine-api: " + address + " is where this node's Docker Engine is expected: "
            + "listen at another address, or give the Engine's with --engine-addr");
      }
      if (!address.startsWith(UNIX) && !address.startsWith(TCP)) {
        throw new InvalidOption("--listen-engine-api: " + address + " is not one of unix:///PATH, fd:// or tcp://HOST:PORT");
      }
      if (address.startsWith(TCP) && (!tlsVerify || caFile == null || certificate == null || key == null)) {
        throw new InvalidOption("--listen-engine-api: " + address + " needs --tlsverify with --tlscacert, --tlscert and "
            + "--tlskey: otherwise anyone who can reach it has full control of the cluster");
      }
      if (address.startsWith(TCP)) {
        hostAndPort(address);
      }
    });
  }

  /** With two listeners on one path the later would win, and its clients would get permissions meant for others. */
  private void checkLimited() {
    for (String address : listen) {
      if (limited(address).isPresent()
          && listen.stream().filter(other -> canonicalPath(resolveAddress(other)).equals(canonicalPath(resolveAddress(address))))
          .count() > 1) {
        throw new InvalidOption("--listen-engine-api: " + resolveAddress(address)
            + " is given twice: each socket needs its own path");
      }
    }
  }

  /** The user that all clients of an address count as, if it names one. */
  private static Optional<User> limited(String address) {
    Matcher parts = LIMITED.matcher(address);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String option = parts.group(2);
    if (!address.startsWith(UNIX) || !(option.equals(VIEWER) || option.matches(TEAM + "[^,=\\s]+"))) {
      throw new InvalidOption("--listen-engine-api: " + address + " is neither unix:///PATH," + VIEWER + " nor unix:///PATH,"
          + TEAM + "NAME");
    }
    return Optional.of(option.equals(VIEWER) ? User.newBuilder().setWay(User.Way.VIEWER_LISTENER).setName("viewer").build()
        : User.newBuilder().setWay(User.Way.TEAM_TASK).setName(option.substring(TEAM.length())).build());
  }

  private void checkGroup() {
    try {
      if (!group.isEmpty()) {
        FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByGroupName(group);
      }
    } catch (IOException missing) {
      throw new InvalidOption("--engine-api-group: there is no group " + group + " on this machine");
    }
  }

  /** The address of a socket passed to this process; returns other addresses without their options. */
  private static String resolveAddress(String address) {
    Matcher parts = LIMITED.matcher(address);
    if (parts.matches()) {
      return parts.group(1);
    }
    return !address.equals(INHERITED) ? address : InheritedSocket.path().map(path -> UNIX + path).orElseThrow(() ->
        new InvalidOption("--listen-engine-api: fd:// needs a unix socket of systemd as standard input, as swarmd.socket "
            + "gives it: elsewhere use unix:///PATH"));
  }

  /** Resolves links, so that all forms of a path are equal, such as /var/run where that is a link. */
  private static String canonicalPath(String address) {
    Path path = Path.of(address.replaceFirst("^[a-z]+://", "")).toAbsolutePath();
    try {
      return path.getParent().toRealPath().resolve(path.getFileName()).toString();
    } catch (IOException noSuchDirectory) {
      return path.toString();
    }
  }

  public List<Listener> listeners() {
    return listen.stream().map(this::listener).toList();
  }

  private Listener listener(String address) {
    if (address.equals(INHERITED)) {
      return new Listener.Passed();
    }
    if (address.startsWith(UNIX)) {
      Listener.Unix socket = new Listener.Unix(Path.of(resolveAddress(address).substring(UNIX.length())),
          Optional.of(group).filter(name -> !name.isEmpty()));
      return limited(address).<Listener>map(user -> new Listener.Limited(socket, user)).orElse(socket);
    }
    HostAndPort tcp = hostAndPort(address);
    return new Listener.Tls(tcp.host(), tcp.port(), ClientTrust.withLogins(caFile, certificate, key));
  }

  private static HostAndPort hostAndPort(String address) {
    try {
      return HostAndPort.parse(address.substring(TCP.length()));
    } catch (IdentityException malformed) {
      throw new InvalidOption("--listen-engine-api: " + malformed.getMessage());
    }
  }
}
