package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.ANNOTATIONS;
import static io.swarmd.dockerapi.object.CommonShapes.DRIVER;
import static io.swarmd.dockerapi.object.CommonShapes.META;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkSpec;
import io.swarmd.dockerapi.shape.Shape;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.network.SubnetUse;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** JSON of networks, which differs between {@code docker network} and tasks (engine sheet, 5.7 and 5.8). */
public final class NetworkShapes {

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private static final Shape POOL = Shape.of(IPAMConfig.getDefaultInstance())
      .field("Subnet", "subnet")
      .field("Range", "range")
      .field("Gateway", "gateway").build();

  private static final Shape ADDRESSES = Shape.of(IPAMOptions.getDefaultInstance())
      .field("Driver", "driver", DRIVER)
      .field("Configs", "configs", POOL).build();

  private static final Shape SPEC = Shape.of(NetworkSpec.getDefaultInstance())
      .flat("annotations", ANNOTATIONS)
      .field("DriverConfiguration", "driver_config", DRIVER)
      .field("IPv6Enabled", "ipv6_enabled")
      .field("Internal", "internal")
      .field("Attachable", "attachable")
      .field("Ingress", "ingress")
      .field("IPAMOptions", "ipam", ADDRESSES)
      .shown("ConfigFrom", (NetworkSpec spec) -> spec.getNetwork().isEmpty() ? null
          : NODES.objectNode().put("Network", spec.getNetwork()))
      .shown("Scope", (NetworkSpec spec) -> new TextNode("swarm")).build();

  /** A network within a task. */
  static final Shape IN_TASK = Shape.of(Network.getDefaultInstance())
      .always("ID", "id")
      .flat("meta", META)
      .always("Spec", "spec", SPEC)
      .always("DriverState", "driver_state", DRIVER)
      .field("IPAMOptions", "ipam", ADDRESSES).build();

  /** A network as in {@code docker network}: allocated values, not requested ones. */
  public static final Shape NETWORK = Shape.of(Network.getDefaultInstance())
      .shown("Name", (Network network) -> new TextNode(network.getSpec().getAnnotations().getName()))
      .always("Id", "id")
      .shown("Created", (Network network) -> META.toJson(network.getMeta()).get("CreatedAt"))
      .shown("Scope", (Network network) -> new TextNode("swarm"))
      .shown("Driver", (Network network) -> new TextNode(network.getDriverState().getName()))
      .shown("EnableIPv4", (Network network) -> BooleanNode.TRUE)
      .shown("EnableIPv6", (Network network) -> BooleanNode.valueOf(network.getSpec().getIpv6Enabled()))
      .shown("IPAM", (Network network) -> addresses(network.getIpam()))
      .shown("Internal", (Network network) -> BooleanNode.valueOf(network.getSpec().getInternal()))
      .shown("Attachable", (Network network) -> BooleanNode.valueOf(network.getSpec().getAttachable()))
      .shown("Ingress", (Network network) -> BooleanNode.valueOf(NetworkTraits.ingress(network)))
      .shown("ConfigFrom", (Network network) -> NODES.objectNode().put("Network", network.getSpec().getNetwork()))
      .shown("ConfigOnly", (Network network) -> BooleanNode.FALSE)
      .shown("Containers", (Network network) -> NODES.objectNode())
      .shown("Options", (Network network) -> texts(network.getDriverState().getOptionsMap()))
      .shown("Labels", (Network network) -> texts(network.getSpec().getAnnotations().getLabelsMap()))
      .shown("Status", (Network network) -> status(SubnetUse.unpacked(network.getExtra()))).build();

  private NetworkShapes() {}

  private static ObjectNode status(List<SubnetUse> uses) {
    if (uses.isEmpty()) {
      return null;
    }
    ObjectNode json = NODES.objectNode();
    ObjectNode subnets = json.putObject("IPAM").putObject("Subnets");
    uses.forEach(use -> subnets.putObject(use.subnet().toString()).put("IPsInUse", unsigned(use.taken()))
        .put("DynamicIPsAvailable", unsigned(use.left())));
    return json;
  }

  private static BigInteger unsigned(long number) {
    return new BigInteger(Long.toUnsignedString(number));
  }

  private static ObjectNode texts(Map<String, String> texts) {
    ObjectNode json = NODES.objectNode();
    new TreeMap<>(texts).forEach(json::put);
    return json;
  }

  private static ObjectNode addresses(IPAMOptions options) {
    ObjectNode json = NODES.objectNode().put("Driver", options.getDriver().getName());
    json.putNull("Options");
    if (options.getDriver().getOptionsCount() > 0) {
      // Both Docker and swarmd assign addresses serially. Docker says so only next to other options.
      json.putObject("Options").put("com.docker.network.ipam.serial", "true").setAll(texts(options.getDriver().getOptionsMap()));
    }
    ArrayNode pools = json.putArray("Config");
    for (IPAMConfig pool : options.getConfigsList()) {
      ObjectNode shown = pools.addObject().put("Subnet", pool.getSubnet());
      if (!pool.getRange().isEmpty()) {
        shown.put("IPRange", pool.getRange());
      }
      if (!pool.getGateway().isEmpty()) {
        shown.put("Gateway", pool.getGateway());
      }
      if (pool.getReservedCount() > 0) {
        shown.set("AuxiliaryAddresses", texts(pool.getReservedMap()));
      }
    }
    return json;
  }
}
