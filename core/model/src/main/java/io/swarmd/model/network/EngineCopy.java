package io.swarmd.model.network;

import io.swarmd.api.IPAMConfig;
import io.swarmd.api.Network;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The representation of a cluster network in a Docker Engine, for containers of its node: the Engine has a network of its own
 * with the same name, whose driver swarmd provides. These are the options and labels that the Engine stores for the driver and
 * for swarmd.
 */
public final class EngineCopy {

  /** The driver's name, also used for its socket. */
  public static final String DRIVER = "swarmd";

  /** The label with the network's id in the cluster. */
  public static final String LABEL = "com.docker.swarm.network.id";

  /** The option with the network's id in the cluster. */
  public static final String NETWORK = "swarmd.network";

  /** The task that the container belongs to. */
  public static final String TASK = "swarmd.task";

  /** Comma-separated DNS names of a container that was started by hand. */
  public static final String NAMES = "swarmd.names";

  /** Comma-separated requested addresses of a container that was started by hand. */
  public static final String ADDRESS = "swarmd.address";

  /** Comma-separated subnets, each followed by a blank and its gateway. */
  private static final String SUBNETS = "swarmd.subnets";
  private static final String ATTACHABLE = "swarmd.attachable";
  /** The prefix for the network's own labels. */
  private static final String OWN_LABEL = "swarmd.label.";

  private EngineCopy() {}

  /** The options for a network; they are complete enough for a node without a manager to show it. */
  public static Map<String, String> options(Network network) {
    Map<String, String> options = new TreeMap<>(Map.of(NETWORK, network.getId()));
    if (network.getSpec().getAttachable()) {
      options.put(ATTACHABLE, "true");
    }
    if (network.getIpam().getConfigsCount() > 0) {
      options.put(SUBNETS, network.getIpam().getConfigsList().stream()
          .map(config -> config.getSubnet() + " " + config.getGateway()).collect(Collectors.joining(",")));
    }
    network.getSpec().getAnnotations().getLabelsMap().forEach((name, value) -> options.put(OWN_LABEL + name, value));
    return options;
  }

  /**
   * Restores the network from its options.
   *
   * @param options as returned by {@link #options}, or those of an older version, which have only the id
   */
  public static Network network(String name, Map<String, String> options) {
    Network.Builder network = Network.newBuilder().setId(options.getOrDefault(NETWORK, ""));
    network.getDriverStateBuilder().setName("overlay");
    network.getSpecBuilder().setAttachable(options.containsKey(ATTACHABLE)).getAnnotationsBuilder().setName(name);
    network.getIpamBuilder().getDriverBuilder().setName("default");
    options.forEach((option, value) -> {
      if (option.startsWith(OWN_LABEL)) {
        network.getSpecBuilder().getAnnotationsBuilder().putLabels(option.substring(OWN_LABEL.length()), value);
      }
    });
    for (String subnet : options.getOrDefault(SUBNETS, "").split(",")) {
      String[] words = subnet.split(" ", 2);
      if (words.length == 2) {
        network.getIpamBuilder().addConfigs(IPAMConfig.newBuilder().setSubnet(words[0]).setGateway(words[1]));
      }
    }
    return network.build();
  }
}
