package io.swarmd.swarmctl.network;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.Driver;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.label.Label.Target;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Group;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.label.NewLabels;
import io.swarmd.swarmctl.listing.Filters;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Objects;
import io.swarmd.swarmctl.network.check.NetworkCheckCommand;
import io.swarmd.swarmctl.text.Columns;
import io.swarmd.swarmctl.text.Pairs;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The commands for networks (control sheet, 18.4). */
public final class NetworkCommands {

  private static final Listing<Network> NETWORKS = Listing.of(2, Network::getId, Output::json)
      .column("ID", Network::getId)
      .column("Name", NetworkCommands::name)
      .column("Driver", network -> network.getDriverState().getName())
      .wide()
      .column("Scope", network -> "swarm")
      .column("Subnets", network -> network.getIpam().getConfigsList().stream()
          .map(IPAMConfig::getSubnet).collect(Collectors.joining(", ")))
      .column("Internal", network -> Boolean.toString(network.getSpec().getInternal()))
      .column("Attachable", network -> Boolean.toString(network.getSpec().getAttachable()))
      .age("Created", network -> network.getMeta().getCreatedAt())
      .byName()
      .column("Ingress", network -> Boolean.toString(network.getSpec().getIngress()))
      .column("IPv6", network -> Boolean.toString(network.getSpec().getIpv6Enabled()))
      .column("Labels", network -> Pairs.line(network.getSpec().getAnnotations().getLabelsMap()));
  private static final Filters<ListNetworksRequest.Filters.Builder, Network> FILTERS =
      Filters.<ListNetworksRequest.Filters.Builder, Network>none()
          .ask("id", ListNetworksRequest.Filters.Builder::addIdPrefixes)
          .askLabel("label", ListNetworksRequest.Filters.Builder::putLabels)
          .apply("name", part -> network -> name(network).contains(part))
          .apply("driver", driver -> network -> network.getDriverState().getName().equals(driver));

  private NetworkCommands() {}

  public static Group group() {
    return Group.of("network", "Network management", () -> List.of(
        NetworkCreation.command(),
        Command.of("ls", "List networks", "", ArgumentRule.none("ls command takes no arguments"),
            NETWORKS.flags(FILTERS.flag()), in -> NETWORKS.show(in, () -> find(in))),
        Command.of("inspect", "Inspect networks", "<network ID>...", ArgumentRule.some("network ID missing"),
            List.of(Output.INSPECT_FORMAT, Output.PRETTY), in -> Output.each(in, typed -> inspect(in, typed))),
        NetworkCheckCommand.command(),
        Command.of("remove", "Remove networks", "<network ID>...", ArgumentRule.some("network ID missing"), List.of(),
            NetworkCommands::remove).alias("rm"),
        NetworkPrune.command()));
  }

  private static String name(Network network) {
    return network.getSpec().getAnnotations().getName();
  }

  private static List<Network> find(Invocation in) {
    ListNetworksRequest.Builder request = ListNetworksRequest.newBuilder();
    FILTERS.askIfGiven(in, request::getFiltersBuilder);
    return FILTERS.apply(in, in.control().listNetworks(request.build()).getNetworksList());
  }

  private static void inspect(Invocation in, String typed) {
    Network network = Objects.network(in.control(), typed);
    Output.one(in, network, () -> NetworkDetails.print(in, network));
  }

  private static void remove(Invocation in) {
    in.forEachArgument(typed -> {
      Network network = Objects.network(in.control(), typed);
      in.control().removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(network.getId()).build());
      in.out().println(typed);
    });
  }

  /** Creates a network (control sheet, 18.4). */
  private static final class NetworkCreation {

    private NetworkCreation() {}

    static Command command() {
      return Command.of("create", "Create a network", "", ArgumentRule.none("create command takes no arguments"), List.of(
          Flag.text("--name", "the network's name"),
          Flag.text("--driver", "the network driver").shorthand("-d"),
          Flag.list("--opts", "options for the driver (key=value)").shorthand("-o"),
          NewLabels.FLAG,
          Flag.toggle("--attachable", "allow standalone containers to attach"),
          Flag.toggle("--internal", "restrict external access"),
          Flag.toggle("--ingress", "create the routing-mesh network for published ports"),
          Flag.toggle("--ipv6", "enable IPv6"),
          Flag.text("--config-from", "node-local network from which to copy the configuration"),
          Flag.text("--ipam-driver", "IP address management driver"),
          Flag.list("--ipam-opt", "IPAM driver options (key=value)"),
          Flag.list("--subnet", "subnets in CIDR form"),
          Flag.list("--gateway", "a gateway in each subnet"),
          Flag.list("--ip-range", "range of each subnet from which addresses are allocated")), NetworkCreation::create);
    }

    private static void create(Invocation in) {
      if (in.text("--name").isEmpty()) {
        throw new UsageException("--name is required");
      }
      NetworkSpec.Builder spec = NetworkSpec.newBuilder().setAttachable(in.on("--attachable"))
          .setInternal(in.on("--internal")).setIngress(in.on("--ingress")).setIpv6Enabled(in.on("--ipv6"));
      spec.getAnnotationsBuilder().setName(in.text("--name")).putAllLabels(NewLabels.of(in, Target.NETWORK));
      if (in.given("--driver")) {
        spec.setDriverConfig(driver(in));
      }
      if (in.given("--config-from")) {
        spec.setNetwork(in.text("--config-from"));
      }
      if (List.of("--ipam-driver", "--ipam-opt", "--subnet").stream().anyMatch(in::given)) {
        spec.setIpam(addresses(in));
      }
      in.out().println(in.control().createNetwork(CreateNetworkRequest.newBuilder().setSpec(spec).build())
          .getNetwork().getId());
    }

    private static Driver driver(Invocation in) {
      return Driver.newBuilder().setName(in.text("--driver")).putAllOptions(options(in, "--opts")).build();
    }

    private static Map<String, String> options(Invocation in, String flag) {
      Map<String, String> options = new LinkedHashMap<>();
      for (String option : in.list(flag)) {
        String[] parts = option.split("=", -1);
        if (parts.length != 2) {
          throw new UsageException("Malformed " + flag.substring(2) + ": " + option);
        }
        options.put(parts[0], parts[1]);
      }
      return options;
    }

    private static IPAMOptions addresses(Invocation in) {
      IPAMOptions.Builder options = IPAMOptions.newBuilder();
      if (in.given("--ipam-driver") || in.given("--ipam-opt")) {
        options.getDriverBuilder().setName(in.given("--ipam-driver") ? in.text("--ipam-driver") : "default")
            .putAllOptions(options(in, "--ipam-opt"));
      }
      List<String> gateways = new ArrayList<>(in.list("--gateway"));
      List<String> ranges = new ArrayList<>(in.list("--ip-range"));
      for (String text : in.list("--subnet")) {
        Subnet subnet = Subnet.parse(text).orElseThrow(() -> new UsageException("invalid CIDR address: " + text));
        IPAMConfig.Builder config = IPAMConfig.newBuilder()
            .setFamily(subnet.isIpv4() ? IPAMConfig.AddressFamily.IPV4 : IPAMConfig.AddressFamily.IPV6).setSubnet(text);
        takeInside(subnet, gateways, IpAddress::parse).ifPresent(config::setGateway);
        takeInside(subnet, ranges, Subnet::parseAddress).ifPresent(config::setRange);
        options.addConfigs(config);
      }
      refuseLeftOver("--gateway", gateways);
      refuseLeftOver("--ip-range", ranges);
      return options.build();
    }

    /** Removes the first text whose address is in the subnet from the list, and returns it. */
    private static Optional<String> takeInside(
        Subnet subnet, List<String> texts, Function<String, Optional<IpAddress>> read) {
      Optional<String> inside =
          texts.stream().filter(text -> read.apply(text).filter(subnet::contains).isPresent()).findFirst();
      inside.ifPresent(texts::remove);
      return inside;
    }

    private static void refuseLeftOver(String flag, List<String> texts) {
      if (!texts.isEmpty()) {
        throw new UsageException(flag + " " + texts.getFirst() + " is in none of the subnets");
      }
    }
  }

  /** Removes unused networks. Managers refuse to remove networks in use, so a race cannot remove one. */
  private static final class NetworkPrune {

    private static final Flag FORCE = Flag.toggle("--force", "-f", "do not prompt for confirmation");
    private static final Filters<ListNetworksRequest.Filters.Builder, Network> FILTERS =
        Filters.<ListNetworksRequest.Filters.Builder, Network>none()
            .askLabel("label", ListNetworksRequest.Filters.Builder::putLabels);

    private NetworkPrune() {}

    static Command command() {
      return Command.of("prune", "Remove all unused networks", "",
          ArgumentRule.none("prune command takes no arguments"), List.of(FORCE, FILTERS.flag().shorthand("")),
          NetworkPrune::prune);
    }

    private static void prune(Invocation in) {
      ListNetworksRequest.Builder request = ListNetworksRequest.newBuilder();
      FILTERS.askIfGiven(in, request::getFiltersBuilder);
      in.confirm(FORCE, "This removes all networks that no service uses.", "nothing was removed");
      for (Network network : in.control().listNetworks(request.build()).getNetworksList()) {
        if (!network.getSpec().getIngress() && removed(in, network)) {
          in.out().println(network.getSpec().getAnnotations().getName());
        }
      }
    }

    /** Returns whether the manager removed it; networks that are in use or predefined stay. */
    private static boolean removed(Invocation in, Network network) {
      try {
        in.control().removeNetwork(RemoveNetworkRequest.newBuilder().setNetworkId(network.getId()).build());
        return true;
      } catch (StatusRuntimeException refused) {
        if (refused.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
            || refused.getStatus().getCode() == Status.Code.NOT_FOUND) {
          return false;
        }
        throw refused;
      }
    }
  }

  /** The details of a network (control sheet, 18.4). */
  private static final class NetworkDetails {

    private NetworkDetails() {}

    static void print(Invocation in, Network network) {
      Columns details = Columns.properties().property("ID", network.getId())
          .property("Name", network.getSpec().getAnnotations().getName());
      details.section("Spec:");
      pairs(details, "  Labels:", network.getSpec().getAnnotations().getLabelsMap());
      details.property("  IPv6Enabled", network.getSpec().getIpv6Enabled())
          .property("  Internal", network.getSpec().getInternal());
      if (network.hasDriverState()) {
        details.section("Driver:").property("  Name", network.getDriverState().getName());
        pairs(details, "  Options:", network.getDriverState().getOptionsMap());
      } else {
        details.property("Driver", "not allocated yet");
      }
      if (network.hasIpam()) {
        addresses(details, network);
      }
      details.print(in.out());
    }

    private static void addresses(Columns details, Network network) {
      details.section("IPAM:");
      if (network.getIpam().hasDriver()) {
        details.section("  Driver:").property("    Name", network.getIpam().getDriver().getName());
        pairs(details, "    Options:", network.getIpam().getDriver().getOptionsMap());
      }
      for (IPAMConfig config : network.getIpam().getConfigsList()) {
        details.section("  IPAM Config:").property("    Family", config.getFamily())
            .property("    Subnet", config.getSubnet()).optional("    Range", config.getRange())
            .optional("    Gateway", config.getGateway());
        pairs(details, "    Reserved:", config.getReservedMap());
      }
    }

    private static void pairs(Columns details, String title, Map<String, String> pairs) {
      if (!pairs.isEmpty()) {
        details.section(title);
        String indent = " ".repeat(title.length() - title.stripLeading().length() + 2);
        Pairs.sorted(pairs).forEach((key, value) -> details.line(indent + key + " = " + value));
      }
    }
  }
}
