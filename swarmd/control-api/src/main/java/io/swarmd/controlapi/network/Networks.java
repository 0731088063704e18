package io.swarmd.controlapi.network;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Status;
import io.swarmd.api.CreateNetworkRequest;
import io.swarmd.api.CreateNetworkResponse;
import io.swarmd.api.GetNetworkRequest;
import io.swarmd.api.GetNetworkResponse;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.ListNetworksRequest;
import io.swarmd.api.ListNetworksResponse;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.api.network.GetNetworkExtraOptions;
import io.swarmd.controlapi.call.KnownValues;
import io.swarmd.controlapi.call.ObjectNames;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.listing.Listing;
import io.swarmd.controlapi.listing.Names;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.network.NetworkDrivers;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.network.SubnetUse;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.Transaction;
import io.swarmd.store.rules.HeldAddresses;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The calls for networks, except removal. Each checks its request and returns the rule to run. */
public final class Networks {

  static final String PREDEFINED_LABEL = "com.docker.swarm.predefined";

  private final Environment environment;

  public Networks(Environment environment) {
    this.environment = environment;
  }

  public Function<StoreView, GetNetworkResponse> get(GetNetworkRequest request) {
    Refusal.unlessGiven(request.getNetworkId());
    return view -> GetNetworkResponse.newBuilder()
        .setNetwork(AddressUse.adding(view, request.getAppdata()).apply(find(view, request.getNetworkId()))).build();
  }

  public Function<StoreView, ListNetworksResponse> list(ListNetworksRequest request) {
    ListNetworksRequest.Filters filters = request.getFilters();
    return view -> ListNetworksResponse.newBuilder().addAllNetworks(Listing.of(view, Table.NETWORK)
        .names(filters.getNamesList())
        .namePrefixes(filters.getNamePrefixesList())
        .idPrefixes(filters.getIdPrefixesList())
        .labels(filters.getLabelsMap(), network -> network.getSpec().getAnnotations().getLabelsMap())
        .result().stream().map(AddressUse.adding(view, request.getAppdata())).toList()).build();
  }

  /**
   * Returns before the network is allocated. The transaction checks all networks for a second ingress network: there are few, and
   * of two concurrent requests only one may succeed.
   */
  public Function<Transaction, CreateNetworkResponse> create(CreateNetworkRequest request) {
    Refusal.unlessGiven(request.hasSpec());
    NetworkSpec spec = request.getSpec();
    check(spec);
    Network network = Network.newBuilder().setId(ObjectId.next(environment.random())).setSpec(spec).build();
    return tx -> {
      if (Ingress.is(network)) {
        Ingress.find(tx).ifPresent(present -> {
          throw Refusal.alreadyExists("ingress network (" + ObjectNames.of(present) + ") is already present");
        });
      }
      return CreateNetworkResponse.newBuilder().setNetwork(tx.create(Table.NETWORK, withCheckedDriver(network, tx))).build();
    };
  }

  /** Stores a third-party driver's network as allocated. That records its local scope, even if the driver's nodes leave. */
  private static Network withCheckedDriver(Network network, StoreView view) {
    String driver = network.getSpec().getDriverConfig().getName();
    if (!NetworkDrivers.isThirdParty(driver)) {
      return network;
    }
    NetworkDrivers.rejection(driver, view.all(Table.NODE)).ifPresent(why -> {
      throw Refusal.invalidArgument(why);
    });
    return NetworkTraits.allocatedAsNodeLocal(network);
  }

  private static void check(NetworkSpec spec) {
    if (spec.getIngress() && spec.getAttachable()) {
      throw Refusal.invalidArgument("ingress network cannot be attachable");
    }
    Names.checkDnsName(spec.getAnnotations().getName());
    if (spec.getAnnotations().containsLabels(PREDEFINED_LABEL)) {
      throw Refusal.of(Status.PERMISSION_DENIED, "label " + PREDEFINED_LABEL
          + " is for internally created predefined networks and cannot be applied by users");
    }
    DriverRules.check(spec);
    spec.getIpam().getConfigsList().forEach(config -> AddressRules.check(config, spec.getIpv6Enabled()));
    KnownValues.check(spec);
  }

  static Network find(StoreView view, String id) {
    return view.get(Table.NETWORK, id).orElseThrow(() -> Refusal.notFound("network", id));
  }

  /** Adds the number of allocated addresses to networks. It has to check every task, so only callers that request it get it. */
  private record AddressUse(HeldAddresses held) {

    /** @param appdata from the request */
    static UnaryOperator<Network> adding(StoreView view, Any appdata) {
      return isAskedFor(appdata) ? new AddressUse(new HeldAddresses(view, _ -> true))::addTo : UnaryOperator.identity();
    }

    private static boolean isAskedFor(Any appdata) {
      try {
        return appdata.is(GetNetworkExtraOptions.class) && appdata.unpack(GetNetworkExtraOptions.class).getWithIpamStatus();
      } catch (InvalidProtocolBufferException malformed) {
        return false;
      }
    }

    /** Leaves networks unchanged that have no addresses yet, or none from the cluster. */
    private Network addTo(Network network) {
      List<SubnetUse> uses = held.in(network);
      return uses.isEmpty() ? network : network.toBuilder().setExtra(SubnetUse.packed(uses)).build();
    }
  }

  /** Validates network drivers (control sheet, 8.2). Pure. */
  private static final class DriverRules {

    private static final String OVERLAY = "overlay";
    private static final String MTU = "com.docker.network.driver.mtu";
    /** Linux disables IPv6 on interfaces with a smaller MTU. */
    private static final int LEAST_IPV6_MTU = 1280;
    private static final String ADDRESS_DRIVER = "default";

    private DriverRules() {}

    static void check(NetworkSpec spec) {
      if (spec.hasDriverConfig()) {
        requireName(spec.getDriverConfig().getName());
        if (spec.getIngress() && !spec.getDriverConfig().getName().equals(OVERLAY)) {
          throw Refusal.unimplemented("only overlay driver is currently supported for ingress network");
        }
      }
      String mtu = spec.getDriverConfig().getOptionsOrDefault(MTU, "");
      if (spec.getIpv6Enabled() && mtu.matches("[0-9]{1,9}") && Integer.parseInt(mtu) < LEAST_IPV6_MTU) {
        throw Refusal.invalidArgument("driver option " + MTU + ": IPv6 needs at least " + LEAST_IPV6_MTU + ", not " + mtu);
      }
      NetworkTraits.invalidEncryption(spec).ifPresent(why -> {
        throw Refusal.invalidArgument(why);
      });
      if (spec.getIpam().hasDriver()) {
        String name = spec.getIpam().getDriver().getName();
        requireName(name);
        if (!name.equals(ADDRESS_DRIVER)) {
          throw Refusal.invalidArgument("plugin " + name + " not supported");
        }
      }
    }

    private static void requireName(String name) {
      if (name.isEmpty()) {
        throw Refusal.invalidArgument("driver name: if driver is specified name is required");
      }
    }
  }

  /** Validates subnets, ranges, gateways and auxiliary addresses (control sheet, 8.1). Pure. */
  private static final class AddressRules {

    private static final String PREFIX = "ipam configuration: ";
    /** Loopback, link-local and multicast addresses: other machines could not reach tasks with them. */
    private static final List<Subnet> OF_NO_TASK =
        Stream.of("127.0.0.0/8", "224.0.0.0/4", "::/127", "fe80::/10", "ff00::/8").flatMap(text -> Subnet.parse(text).stream())
            .toList();

    private AddressRules() {}

    /** @param ipv6 whether the network has IPv6 enabled */
    static void check(IPAMConfig config, boolean ipv6) {
      Subnet subnet = Subnet.parse(config.getSubnet())
          .orElseThrow(() -> Refusal.invalidArgument(PREFIX + "invalid subnet " + config.getSubnet()));
      if (subnet.family() == AddressFamily.IPV6 && !ipv6) {
        throw Refusal.invalidArgument(PREFIX + "subnet " + config.getSubnet()
            + " is IPv6, which requires ipv6_enabled (--ipv6)");
      }
      OF_NO_TASK.stream().filter(subnet::overlaps).findFirst().ifPresent(other -> {
        throw Refusal.invalidArgument(PREFIX + "subnet " + config.getSubnet() + " has addresses of " + other
            + ", which no task can have");
      });
      if (!config.getRange().isEmpty()) {
        IpAddress range = Subnet.parseAddress(config.getRange())
            .orElseThrow(() -> Refusal.invalidArgument(PREFIX + "invalid range " + config.getRange()));
        checkInside(subnet, config, range, "range " + config.getRange());
      }
      if (!config.getGateway().isEmpty()) {
        IpAddress gateway = IpAddress.parse(config.getGateway())
            .orElseThrow(() -> Refusal.invalidArgument(PREFIX + "invalid gateway " + config.getGateway()));
        checkInside(subnet, config, gateway, "gateway " + config.getGateway());
      }
      config.getReservedMap().forEach((name, text) -> checkInside(subnet, config, IpAddress.parse(text)
          .orElseThrow(() -> Refusal.invalidArgument(PREFIX + "invalid auxiliary address " + name + "=" + text)),
          "auxiliary address " + name + "=" + text));
    }

    private static void checkInside(Subnet subnet, IPAMConfig config, IpAddress address, String what) {
      if (!subnet.contains(address)) {
        throw Refusal.invalidArgument(PREFIX + "subnet " + config.getSubnet() + " does not contain " + what);
      }
    }
  }
}
