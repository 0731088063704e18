package io.swarmd.allocator.rule;

import io.swarmd.allocator.book.AllocatedNetwork;
import io.swarmd.allocator.book.Book;
import io.swarmd.allocator.pool.AddressPool;
import io.swarmd.allocator.pool.NumberPool;
import io.swarmd.allocator.pool.Subnets;
import io.swarmd.api.Driver;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkDrivers;
import io.swarmd.model.network.NetworkTraits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Allocates subnets, gateways and VXLAN ids to networks (scheduling sheet, 3.3 to 3.5). A network with an earlier allocation gets
 * the same one again.
 */
public final class NetworkRule {

  /** The network to store with its allocation, or the reason why there is none. */
  public sealed interface Result {

    record Given(AllocatedNetwork network) implements Result {}

    /** @param shortOf a name from {@link Lack} */
    record Denied(String shortOf, String why) implements Result {}
  }

  private static final String DEFAULT_IPAM = "default";

  private NetworkRule() {}

  /** Whether the stored network has its allocation. */
  public static boolean allocated(Network stored) {
    return stored.hasDriverState() && stored.hasIpam();
  }

  public static boolean ingress(Network network) {
    return NetworkTraits.ingress(network);
  }

  /**
   * Chooses how a new encrypted network is encrypted, unless its user has chosen. Allocated networks stay as they are, because
   * tasks from before and after a change would not reach each other.
   *
   * @param engines whether any node is a Docker Engine, which supports IPsec only
   */
  public static Network withEncryption(Network network, BooleanSupplier engines) {
    if (network.hasDriverState() || !NetworkTraits.encrypted(network) || !NetworkTraits.overlay(network)
        || network.getSpec().getDriverConfig().containsOptions(NetworkTraits.ENCRYPTION)) {
      return network;
    }
    Network.Builder chosen = network.toBuilder();
    chosen.getDriverStateBuilder()
        .putOptions(NetworkTraits.ENCRYPTION, engines.getAsBoolean() ? NetworkTraits.ESP : NetworkTraits.WIREGUARD);
    return chosen.build();
  }

  /** Takes the network's resources from the book. The caller adds the network to the book once it is stored. */
  public static Result allocate(Network network, Book book) {
    String driver = NetworkKind.driver(network.getSpec());
    if (NetworkDrivers.hasGlobalDriver(network)) {
      return new Result.Denied(Lack.NOTHING, NetworkDrivers.globalScopeError(driver));
    }
    if (NetworkKind.nodeLocal(driver) || NetworkDrivers.isThirdParty(driver) && allocated(network)) {
      return new Result.Given(new AllocatedNetwork(NetworkTraits.allocatedAsNodeLocal(network), List.of(), List.of()));
    }
    if (!driver.equals(NetworkKind.OVERLAY)) {
      return new Result.Denied(Lack.NOTHING, "network driver " + driver + " not found");
    }
    Optional<String> invalid = network.hasDriverState() ? Optional.empty() : NetworkTraits.invalidEncryption(network.getSpec());
    if (invalid.isPresent()) {
      return new Result.Denied(Lack.NOTHING, invalid.get());
    }
    String ipam = network.getSpec().getIpam().getDriver().getName();
    if (!ipam.isEmpty() && !ipam.equals(DEFAULT_IPAM)) {
      return new Result.Denied(Lack.NOTHING, "ipam driver " + ipam + " not found");
    }
    return overlay(network, book);
  }

  /** Releases what {@link #allocate} took for a network that was not stored. */
  public static void giveBack(AllocatedNetwork network, Book book) {
    network.pools().forEach(pool -> book.subnetPools().undo(pool.subnet()));
    network.vxlanIds().forEach(book.vxlanIds()::release);
  }

  /** Continues after the resources that another leader allocated to this network. */
  public static void continueAfter(AllocatedNetwork network, Book book) {
    if (network.network().getSpec().getIpam().getConfigsList().stream().allMatch(asked -> asked.getSubnet().isEmpty())) {
      network.pools().stream().map(AddressPool::subnet).filter(Subnet::isIpv4)
          .forEach(book.subnets()::continueAfter);
    }
    if (!VxlanIds.asked(network.network())) {
      network.vxlanIds().forEach(book.vxlanIds()::continueAfter);
    }
  }

  private static Result overlay(Network network, Book book) {
    List<AddressPool> pools = new ArrayList<>();
    List<IPAMConfig> configs = new ArrayList<>();
    try {
      for (IPAMConfig wanted : wantedConfigs(network)) {
        AddressPool pool = SubnetChoice.take(wanted, network.getId(), book.subnetPools());
        pools.add(pool);
        configs.add(SubnetChoice.config(wanted, pool));
      }
      // Docker Engines expect one for each IPv4 subnet and none for IPv6.
      List<Integer> vxlanIds = VxlanIds.take(network,
          pools.stream().filter(pool -> pool.family() == AddressFamily.IPV4).toList(), book.vxlanIds());
      Driver ipamDriver = Driver.newBuilder().setName(DEFAULT_IPAM)
          .putAllOptions(network.getSpec().getIpam().getDriver().getOptionsMap()).build();
      Network stored = network.toBuilder()
          .setIpam(IPAMOptions.newBuilder().setDriver(ipamDriver).addAllConfigs(configs))
          .setDriverState(VxlanIds.driverState(network, vxlanIds))
          .build();
      return new Result.Given(new AllocatedNetwork(stored, List.copyOf(pools), vxlanIds));
    } catch (UnavailableException refusal) {
      pools.forEach(pool -> book.subnetPools().undo(pool.subnet()));
      return new Result.Denied(refusal.shortOf(), refusal.getMessage());
    }
  }

  /**
   * The subnets to allocate: those of an earlier allocation, or else those of the spec. For a family without any, one is added.
   */
  private static List<IPAMConfig> wantedConfigs(Network network) {
    if (network.getIpam().getConfigsCount() > 0) {
      return network.getIpam().getConfigsList();
    }
    List<IPAMConfig> wanted = new ArrayList<>(network.getSpec().getIpam().getConfigsList());
    if (!network.getSpec().getIpv6Enabled()) {
      wanted.stream().filter(config -> SubnetChoice.family(config) == AddressFamily.IPV6).findFirst().ifPresent(config -> {
        throw new UnavailableException(Lack.NOTHING, "its subnet " + config.getSubnet()
            + " is IPv6, which is not enabled for it");
      });
    }
    if (wanted.stream().noneMatch(config -> SubnetChoice.family(config) == AddressFamily.IPV4)) {
      wanted.addFirst(IPAMConfig.newBuilder().setFamily(IPAMConfig.AddressFamily.IPV4).build());
    }
    if (network.getSpec().getIpv6Enabled()
        && wanted.stream().noneMatch(config -> SubnetChoice.family(config) == AddressFamily.IPV6)) {
      wanted.add(IPAMConfig.newBuilder().setFamily(IPAMConfig.AddressFamily.IPV6).build());
    }
    return wanted;
  }

  /** The VXLAN ids of an overlay network, one for each subnet, and the driver state that contains them (3.5). */
  private static final class VxlanIds {

    private static final String OPTION = "com.docker.network.driver.overlay.vxlanid_list";

    private VxlanIds() {}

    /** Whether the spec sets the ids. */
    static boolean asked(Network network) {
      return network.getSpec().getDriverConfig().containsOptions(OPTION);
    }

    /** @throws UnavailableException if an id is not available; then none is taken */
    static List<Integer> take(Network network, List<AddressPool> pools, NumberPool ids) {
      String[] wanted = options(network).getOrDefault(OPTION, "").split(",");
      List<Integer> taken = new ArrayList<>();
      try {
        for (int i = 0; i < pools.size(); i++) {
          boolean named = i < wanted.length && !wanted[i].isBlank();
          taken.add(named ? takeNamed(wanted[i].strip(), pools.get(i), ids) : takeNext(ids));
        }
        return List.copyOf(taken);
      } catch (UnavailableException refusal) {
        taken.forEach(ids::release);
        throw refusal;
      }
    }

    static Driver driverState(Network network, List<Integer> ids) {
      String list = ids.stream().map(String::valueOf).collect(Collectors.joining(","));
      return Driver.newBuilder().setName(NetworkKind.OVERLAY)
          .putAllOptions(options(network)).putOptions(OPTION, list).build();
    }

    /** The options of the spec, replaced by those of an earlier allocation. */
    private static Map<String, String> options(Network network) {
      Map<String, String> options = new HashMap<>(network.getSpec().getDriverConfig().getOptionsMap());
      options.putAll(network.getDriverState().getOptionsMap());
      return options;
    }

    private static int takeNamed(String text, AddressPool pool, NumberPool ids) {
      int id = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
      String why = "could not assign vxlan id " + text + " to pool " + pool.subnet() + ": ";
      if (!ids.exists(id)) {
        throw new UnavailableException(Lack.NOTHING, why + "not a vxlan id");
      }
      if (!ids.take(id)) {
        throw new UnavailableException(Lack.VXLAN_ID, why + "it is in use");
      }
      return id;
    }

    private static int takeNext(NumberPool ids) {
      OptionalInt id = ids.takeNext();
      return id.orElseThrow(() -> new UnavailableException(Lack.VXLAN_ID, "could not obtain vxlan id"));
    }
  }

  /** Allocates one subnet of a network, with its gateway (scheduling sheet, 3.4). */
  private static final class SubnetChoice {

    private static final String SIZE_ONLY = "0.0.0.0/";

    private SubnetChoice() {}

    static AddressFamily family(IPAMConfig wanted) {
      return wanted.getFamily() == IPAMConfig.AddressFamily.IPV6 || wanted.getSubnet().contains(":")
          ? AddressFamily.IPV6 : AddressFamily.IPV4;
    }

    /**
     * Takes the subnet, and the gateway if the configuration names one.
     *
     * @throws UnavailableException if either is not available; then nothing is taken
     */
    static AddressPool take(IPAMConfig wanted, String networkId, Subnets subnets) {
      Subnet subnet = takeSubnet(wanted, networkId, subnets);
      try {
        AddressPool pool = new AddressPool(subnet, range(wanted.getRange(), subnet));
        takeGateway(wanted, pool);
        // Auxiliary addresses belong to machines outside the cluster.
        wanted.getReservedMap().values().forEach(address -> IpAddress.parse(address).ifPresent(pool::take));
        return pool;
      } catch (UnavailableException refusal) {
        subnets.undo(subnet);
        throw refusal;
      }
    }

    /**
     * The configuration to store, with the gateway as an address without prefix length. A missing gateway is chosen now. Every
     * Docker Engine gives the first free IPv6 address to its own load balancer, so that address is reserved: a task with it would
     * not start.
     */
    static IPAMConfig config(IPAMConfig wanted, AddressPool pool) {
      IPAMConfig.Builder config = wanted.toBuilder().setSubnet(pool.subnet().toString());
      gateway(wanted).or(pool::takeNext).ifPresent(gateway -> config.setGateway(gateway.toString()));
      if (pool.family() == AddressFamily.IPV6) {
        pool.takeNext();
      }
      return config.build();
    }

    private static Optional<IpAddress> gateway(IPAMConfig wanted) {
      return IpAddress.parse(wanted.getGateway()).or(() -> Subnet.parseAddress(wanted.getGateway()));
    }

    private static Subnet takeSubnet(IPAMConfig wanted, String networkId, Subnets subnets) {
      String text = wanted.getSubnet();
      if (text.isEmpty()) {
        return (family(wanted) == AddressFamily.IPV4 ? subnets.ipv4().takeNext() : subnets.ipv6().takeNext(networkId))
            .orElseThrow(SubnetChoice::usedUp);
      }
      Subnet subnet = Subnet.parse(text).orElseThrow(() -> new UnavailableException(Lack.NOTHING, "invalid subnet " + text));
      if (text.startsWith(SIZE_ONLY) && subnet.prefixLength() > 0) {
        return subnets.ipv4().takeNext(subnet.prefixLength()).orElseThrow(SubnetChoice::usedUp);
      }
      if (!subnets.take(subnet)) {
        throw new UnavailableException(Lack.SUBNET, "invalid pool request: Pool overlaps with other one on this address space");
      }
      return subnet;
    }

    private static UnavailableException usedUp() {
      return new UnavailableException(Lack.SUBNET, "all predefined address pools have been fully subnetted");
    }

    private static Optional<Subnet> range(String wanted, Subnet subnet) {
      if (wanted.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(Subnet.parse(wanted)
          .filter(range -> subnet.contains(range.base()) && range.prefixLength() >= subnet.prefixLength())
          .orElseThrow(() -> new UnavailableException(Lack.NOTHING, "ip range " + wanted + " is not inside subnet " + subnet)));
    }

    private static void takeGateway(IPAMConfig wanted, AddressPool pool) {
      if (wanted.getGateway().isEmpty()) {
        return;
      }
      IpAddress gateway = gateway(wanted).filter(pool::contains)
          .orElseThrow(() -> new UnavailableException(Lack.NOTHING, "requested address is out of range"));
      // The gateway may be one of the reserved addresses. They cannot be taken, but nobody else gets them either.
      pool.take(gateway);
    }
  }

  /** The kinds of networks that a spec can ask for (scheduling sheet, 3.3 and 3.6). */
  private static final class NetworkKind {

    static final String OVERLAY = "overlay";

    private static final Set<String> NODE_LOCAL = Set.of("bridge", "host", "ipvlan", "macvlan");

    private NetworkKind() {}

    static String driver(NetworkSpec spec) {
      String name = spec.getDriverConfig().getName();
      return name.isEmpty() ? OVERLAY : name;
    }

    /** Whether each node creates networks of this driver itself. */
    static boolean nodeLocal(String driver) {
      return NODE_LOCAL.contains(driver);
    }
  }
}
