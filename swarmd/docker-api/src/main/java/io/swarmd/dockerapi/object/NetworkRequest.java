package io.swarmd.dockerapi.object;

import static io.swarmd.dockerapi.object.CommonShapes.ANNOTATIONS;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarmd.api.Driver;
import io.swarmd.api.IPAMConfig;
import io.swarmd.api.IPAMOptions;
import io.swarmd.api.NetworkSpec;
import io.swarmd.dockerapi.shape.BodyFault;
import io.swarmd.dockerapi.shape.FieldLocation;
import io.swarmd.dockerapi.shape.Member;
import io.swarmd.dockerapi.shape.Shape;

/** The request of {@code docker network create}, whose JSON differs from that of existing networks (engine sheet, 5.8). */
public final class NetworkRequest {

  private static final Shape FLAGS = Shape.of(NetworkSpec.getDefaultInstance())
      .flat("annotations", ANNOTATIONS)
      .field("EnableIPv6", "ipv6_enabled")
      .field("Internal", "internal")
      .field("Attachable", "attachable")
      .field("Ingress", "ingress").build();

  private static final Shape DRIVER = Shape.of(Driver.getDefaultInstance())
      .field("Driver", "name")
      .field("Options", "options").build();

  private static final Shape POOL = Shape.of(IPAMConfig.getDefaultInstance())
      .field("Subnet", "subnet")
      .field("IPRange", "range")
      .field("Gateway", "gateway")
      .field("AuxiliaryAddresses", "reserved").build();

  private static final Shape POOLS = Shape.of(IPAMOptions.getDefaultInstance())
      .field("Config", "configs", POOL).build();

  private static final FieldLocation IPAM = FieldLocation.body(Integer.MAX_VALUE).member("IPAM");

  private NetworkRequest() {}

  public static NetworkSpec read(JsonNode body) {
    if (Member.find(body, "ConfigOnly").filter(JsonNode::asBoolean).isPresent()) {
      throw new BodyFault("a network of the cluster cannot be config-only (ConfigOnly): create that on the nodes' Engines");
    }
    if (Member.find(body, "EnableIPv4").filter(wanted -> !wanted.asBoolean(true)).isPresent()) {
      throw new BodyFault("IPv4 cannot be disabled in a Swarm scoped network: EnableIPv4 must not be false");
    }
    NetworkSpec.Builder spec = ((NetworkSpec) FLAGS.fromJson(body)).toBuilder();
    Driver driver = (Driver) DRIVER.fromJson(body);
    if (!driver.equals(Driver.getDefaultInstance())) {
      spec.setDriverConfig(driver);
    }
    Member.find(body, "IPAM").ifPresent(ipam -> spec.setIpam(addresses(ipam)));
    Member.find(body, "ConfigFrom").flatMap(from -> Member.find(from, "Network")).map(JsonNode::asText)
        .filter(name -> !name.isEmpty()).ifPresent(spec::setNetwork);
    return spec.build();
  }

  private static IPAMOptions addresses(JsonNode ipam) {
    IPAMOptions.Builder options = ((IPAMOptions) POOLS.read(ipam, IPAM)).toBuilder();
    Driver driver = (Driver) DRIVER.read(ipam, IPAM);
    options.setDriver(driver.getName().isEmpty() ? driver.toBuilder().setName("default").build() : driver);
    options.getConfigsBuilderList().forEach(pool -> pool.setFamily(
        pool.getSubnet().contains(":") ? IPAMConfig.AddressFamily.IPV6 : IPAMConfig.AddressFamily.IPV4));
    return options.build();
  }
}
