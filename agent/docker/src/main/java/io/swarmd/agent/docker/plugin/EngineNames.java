package io.swarmd.agent.docker.plugin;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.swarmd.api.ContainerSpec.DNSConfig;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.network.NetworkTraits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The name servers that an Engine gives to containers that set none, read from its {@code daemon.json} or its flags. The Engine's
 * API does not return them, and containers in cluster networks use our name server instead of the Engine's.
 */
public final class EngineNames {

  private static final Logger log = LoggerFactory.getLogger(EngineNames.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DEFAULT_FILE = "/etc/docker/daemon.json";
  private static final String DEFAULT_SOCKET = "/run/docker.sock";
  private static final Path OWN_NETWORK = Path.of("/proc/self/ns/net");

  private EngineNames() {}

  /** The name servers of the Engine at an address; empty if its configuration cannot be read. */
  public static DNSConfig of(String address) {
    return engine(address).map(process -> of(arguments(process), configuration(process))).orElse(DNSConfig.getDefaultInstance());
  }

  /** The {@code /proc} directory of the Engine at an address, if it can be seen from here. */
  private static Optional<Path> engine(String address) {
    return EngineNamespaces.engines().filter(process -> listensAt(address, arguments(process)))
        .min(Comparator.comparing(process -> !isInOwnNetwork(process)));
  }

  private static List<String> arguments(Path process) {
    try {
      return List.of(Files.readString(process.resolve("cmdline")).split("\0"));
    } catch (IOException ended) {
      return List.of();
    }
  }

  /**
   * Whether an Engine's flags name this socket. An Engine without such a flag uses the default socket, which systemd may pass to
   * it.
   */
  private static boolean listensAt(String address, List<String> arguments) {
    return arguments.stream().anyMatch(argument -> argument.endsWith(address))
        || address.endsWith(DEFAULT_SOCKET) && arguments.stream().noneMatch(argument -> argument.contains("unix://"));
  }

  /** Whether a process has its own network namespace. Such Engines run inside containers. */
  private static boolean isInOwnNetwork(Path process) {
    try {
      return Files.readSymbolicLink(process.resolve("ns/net")).equals(Files.readSymbolicLink(OWN_NETWORK));
    } catch (IOException unknown) {
      return false;
    }
  }

  /** The cgroup of all containers of the Engine at an address, if one is configured. The API does not return that either. */
  public static Optional<String> cgroupParent(String address) {
    return engine(address).flatMap(process -> values(arguments(process), "--cgroup-parent").stream().reduce((_, last) -> last)
        .or(() -> Optional.ofNullable(parse(configuration(process)).path("cgroup-parent").textValue())));
  }

  private static String configuration(Path process) {
    List<String> arguments = arguments(process);
    Path root = process.resolve("root");
    Path file = EngineNamespaces.within(root, Path.of(
        values(arguments, "--config-file").stream().findFirst().filter(name -> name.startsWith("/")).orElse(DEFAULT_FILE)));
    try {
      return Files.exists(file) ? Files.readString(file) : "";
    } catch (IOException unreadable) {
      log.warn("cannot read the Engine's configuration: {}", unreadable.toString());
      return "";
    }
  }

  private static JsonNode parse(String file) {
    try {
      return JSON.readTree(file);
    } catch (JacksonException malformed) {
      log.debug("malformed daemon.json: the Engine would not start with it", malformed);
      return JSON.createObjectNode();
    }
  }

  /** @param file the contents of {@code daemon.json} */
  static DNSConfig of(List<String> arguments, String file) {
    JsonNode settings = parse(file);
    return DNSConfig.newBuilder()
        .addAllNameservers(values(arguments, "--dns")).addAllNameservers(texts(settings.path("dns")))
        .addAllOptions(values(arguments, "--dns-opt")).addAllOptions(texts(settings.path("dns-opts"))).build();
  }

  private static List<String> values(List<String> arguments, String flag) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      if (arguments.get(i).startsWith(flag + "=")) {
        values.add(arguments.get(i).substring(flag.length() + 1));
      } else if (arguments.get(i).equals(flag) && i + 1 < arguments.size()) {
        values.add(arguments.get(i + 1));
      }
    }
    return values;
  }

  private static List<String> texts(JsonNode list) {
    List<String> texts = new ArrayList<>();
    list.forEach(text -> texts.add(text.asText()));
    return texts;
  }

  /**
   * Adds these name servers to a task that sets none. Tasks that are only in the Engine's own networks are left to the Engine.
   * Tasks without a connection to the outside could not reach the servers.
   */
  public static Task withDefaultDns(Task task, DNSConfig names) {
    if (task.getNetworksList().stream().map(NetworkAttachment::getNetwork)
        .noneMatch(network -> NetworkTraits.overlay(network) && !NetworkTraits.ingress(network))) {
      return task;
    }
    DNSConfig own = task.getSpec().getContainer().getDnsConfig();
    boolean enclosed = task.getNetworksList().stream().allMatch(network -> network.getNetwork().getSpec().getInternal());
    DNSConfig.Builder filled = own.toBuilder();
    if (own.getNameserversCount() == 0 && !enclosed) {
      filled.addAllNameservers(names.getNameserversList());
    }
    if (own.getOptionsCount() == 0) {
      filled.addAllOptions(names.getOptionsList());
    }
    Task.Builder result = task.toBuilder();
    result.getSpecBuilder().getContainerBuilder().setDnsConfig(filled);
    return result.build();
  }
}
