package io.swarmd.model.network;

import io.swarmd.api.Annotations;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The addresses that each task of a single replica gets (docs/reference/orchestration/groups.md). They are in a label, because
 * Docker's API has no field for them, and {@code docker service update} would drop them. Pure.
 */
public final class FixedAddresses {

  public static final String LABEL = "swarmd.addresses";
  /** On a network. It keeps addresses free for services that are created after others. */
  public static final String RESERVED_LABEL = "swarmd.reserved-addresses";

  private FixedAddresses() {}

  public static boolean areSet(Annotations service) {
    return service.containsLabels(LABEL);
  }

  public static List<IpAddress> of(Annotations service) {
    return parse(service.getLabelsOrDefault(LABEL, ""));
  }

  public static List<IpAddress> reservedIn(Network network) {
    return parse(network.getSpec().getAnnotations().getLabelsOrDefault(RESERVED_LABEL, ""));
  }

  private static List<IpAddress> parse(String text) {
    return text.isEmpty() ? List.of() : words(text).flatMap(word -> IpAddress.parse(word).stream()).toList();
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip);
  }

  /** Those of a service that belong to a network. */
  public static List<IpAddress> in(Network network, Annotations service) {
    return !areSet(service) ? List.of() : of(service).stream().filter(address -> pool(network, address).isPresent()).toList();
  }

  /** The subnet that contains an address, also before the network is allocated. */
  public static Optional<IPAMConfig> pool(Network network, IpAddress address) {
    return (network.hasIpam() ? network.getIpam() : network.getSpec().getIpam()).getConfigsList().stream()
        .filter(pool -> Subnet.parse(pool.getSubnet()).filter(subnet -> subnet.contains(address)).isPresent()).findFirst();
  }

  /** Returns why managers reject the label. */
  public static Optional<String> validate(ServiceSpec spec) {
    return !areSet(spec.getAnnotations()) ? Optional.empty() : words(spec.getAnnotations().getLabelsOrThrow(LABEL))
        .filter(word -> IpAddress.parse(word).isEmpty()).findFirst().map(word -> "'" + word + "' is not an IP address")
        .or(() -> secondTask(spec).map(fix -> "only one task can have a fixed address: " + fix))
        .map(why -> "label " + LABEL + ": " + why);
  }

  private static Optional<String> secondTask(ServiceSpec spec) {
    if (ServiceMode.of(spec).everyNode() || Sticky.hasSeveralSlots(spec) || spec.getReplicatedJob().getMaxConcurrent() > 1) {
      return Optional.of("run one replica");
    }
    boolean overlaps = spec.getUpdate().getOrder() == UpdateOrder.START_FIRST
        || spec.getRollback().getOrder() == UpdateOrder.START_FIRST || RolloutPolicy.of(spec).isPresent()
        || ServiceOption.REBALANCE.isOn(spec);
    return overlaps ? Optional.of("remove start-first, canaries, blue-green updates and rebalancing") : Optional.empty();
  }
}
