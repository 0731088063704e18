package io.swarmd.swarmctl.service.option;

import io.swarmd.api.EndpointSpec;
import io.swarmd.api.PortConfig;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.port.PortNumber;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.UsageException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Options for published ports (control sheet, 18.2). */
final class PortOptions {

  private static final Items<PortConfig> PORTS = new Items<>("publish",
      "ports to publish ([PUBLISHED:]TARGET[/PROTOCOL] or published=P,target=T,protocol=udp,mode=host)",
      Function.identity(), PortOptions::published, spec -> spec.getEndpoint().getPortsList(),
      (spec, ports) -> spec.getEndpointBuilder().clearPorts().addAllPorts(ports));

  static final List<Option> SHARED = List.of(new Option(
      Flag.list("--ports",
          "ports published on the node that runs the task (name:target[/protocol][:published[/protocol]]); replaces all ports"),
      (given, spec) -> spec.setEndpoint(EndpointSpec.newBuilder()
          .addAllPorts(given.list().stream().map(HostPort::parse).toList()))));
  static final List<Option> CREATE = List.of(PORTS.create().shorthand("-p"));
  static final List<Option> UPDATE = List.of(
      new Option(Flag.text("--publish-rm", "published ports to remove, by target port (TARGET[/PROTOCOL])"),
          PortOptions::withdraw),
      PORTS.addition());

  private PortOptions() {}

  private static List<PortConfig> published(OptionValue given) {
    return given.readAll(PublishedPorts::parse).stream().flatMap(List::stream).toList();
  }

  private static void withdraw(OptionValue given, ServiceSpec.Builder spec) {
    Set<PortNumber> gone = published(given).stream().map(PortOptions::target).collect(Collectors.toSet());
    List<PortConfig> kept =
        spec.getEndpoint().getPortsList().stream().filter(port -> !gone.contains(target(port))).toList();
    if (kept.size() < spec.getEndpoint().getPortsCount()) {
      spec.getEndpointBuilder().clearPorts().addAllPorts(kept);
    }
  }

  private static PortNumber target(PortConfig port) {
    return new PortNumber(port.getProtocol(), port.getTargetPort());
  }

  /** Parses SwarmKit's {@code --ports}, which publishes a port in host mode (control sheet, 18.2). */
  private static final class HostPort {

    private static final int MAX = 65_535;

    private HostPort() {}

    static PortConfig parse(String text) {
      String[] parts = text.split(":", -1);
      if (parts.length < 2) {
        throw new UsageException("insufficient parameters in port configuration");
      }
      PortNumber target = port(parts[1], "failed to parse port: ");
      PortConfig.Builder port = PortConfig.newBuilder().setName(parts[0]).setTargetPort(target.number())
          .setProtocol(target.protocol()).setPublishMode(PortConfig.PublishMode.HOST);
      if (parts.length > 2) {
        PortNumber published = port(parts[2], "failed to parse node port: ");
        if (published.protocol() != target.protocol()) {
          throw new UsageException("protocol mismatch");
        }
        port.setPublishedPort(published.number());
      }
      return port.build();
    }

    private static PortNumber port(String text, String failure) {
      String[] parts = text.split("/", 2);
      return new PortNumber(parts.length == 1 ? PortConfig.Protocol.TCP : protocol(parts[1], failure),
          number(parts[0], failure));
    }

    private static int number(String text, String failure) {
      String fault = text.matches("[0-9]+") ? "value out of range" : "invalid syntax";
      if (text.matches("[0-9]{1,5}") && Integer.parseInt(text) <= MAX) {
        return Integer.parseInt(text);
      }
      throw new UsageException(failure + "strconv.ParseUint: parsing \"" + text + "\": " + fault);
    }

    private static PortConfig.Protocol protocol(String text, String failure) {
      return PublishedPorts.protocol(text)
          .orElseThrow(() -> new UsageException(failure + "invalid protocol string: " + text));
    }
  }
}
