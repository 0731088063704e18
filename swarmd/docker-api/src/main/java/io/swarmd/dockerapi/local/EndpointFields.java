package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.EngineCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates the settings of a container's endpoint in a cluster network for the Engine's copy of that network, and back. */
final class EndpointFields {

  private enum Handling {
    /** Passed on, and also given to the driver, so that other nodes resolve the names. */
    NAMES,
    /** Moved to a driver option: the Engine rejects addresses in a network whose addresses it does not assign. */
    IPV4,
    IPV6,
    /** The Engine or the driver applies it. */
    PASSED_ON,
    /** Removed. It describes a running endpoint, and clients that copy a container send it back. */
    STATUS,
    /** Rejected, unless it is the status of a copied endpoint. */
    MAC
  }

  /** All fields of Docker's EndpointSettings, as JSON pointers. */
  private static final List<Map.Entry<String, Handling>> FIELDS = List.of(
      Map.entry("/Aliases", Handling.NAMES),
      Map.entry("/IPAMConfig/IPv4Address", Handling.IPV4),
      Map.entry("/IPAMConfig/IPv6Address", Handling.IPV6),
      Map.entry("/IPAMConfig/LinkLocalIPs", Handling.PASSED_ON),
      Map.entry("/Links", Handling.PASSED_ON),
      Map.entry("/DriverOpts", Handling.PASSED_ON),
      Map.entry("/GwPriority", Handling.PASSED_ON),
      Map.entry("/MacAddress", Handling.MAC),
      Map.entry("/NetworkID", Handling.STATUS),
      Map.entry("/EndpointID", Handling.STATUS),
      Map.entry("/Gateway", Handling.STATUS),
      Map.entry("/IPAddress", Handling.STATUS),
      Map.entry("/IPPrefixLen", Handling.STATUS),
      Map.entry("/IPv6Gateway", Handling.STATUS),
      Map.entry("/GlobalIPv6Address", Handling.STATUS),
      Map.entry("/GlobalIPv6PrefixLen", Handling.STATUS),
      Map.entry("/DNSNames", Handling.STATUS));

  private static final String OPTIONS = "DriverOpts";
  private static final String IPAM = "IPAMConfig";
  private static final String INVALID = "invalid endpoint settings: ";

  /** The attachment to request from the managers. */
  record Attachment(List<String> names, List<String> addresses) {}

  private EndpointFields() {}

  /**
   * Changes an endpoint's settings into those for the Engine.
   *
   * @param containerName empty if the Engine chooses it
   * @param subnets of the network; empty if they are unknown
   * @throws Failure for a field that cannot be applied
   */
  static Attachment translate(ObjectNode endpoint, String containerName, List<Subnet> subnets) {
    List<String> names = new ArrayList<>(containerName.isEmpty() ? List.of() : List.of(containerName));
    List<String> addresses = new ArrayList<>();
    boolean isCopied = !endpoint.path("NetworkID").asText("").isEmpty();
    for (Map.Entry<String, Handling> field : FIELDS) {
      JsonPointer path = JsonPointer.compile(field.getKey());
      switch (field.getValue()) {
        case NAMES -> endpoint.at(path).forEach(alias -> names.add(alias.asText()));
        case IPV4 -> removeField(endpoint, path).ifPresent(text -> addresses.add(checkAddress(text, "IPv4", subnets)));
        case IPV6 -> removeField(endpoint, path).ifPresent(text -> addresses.add(checkAddress(text, "IPv6", subnets)));
        case MAC -> removeField(endpoint, path).ifPresent(_ -> checkMacAddress(isCopied));
        case STATUS -> removeField(endpoint, path);
        case PASSED_ON -> { }
      }
    }
    if (endpoint.path(IPAM).isEmpty()) {
      endpoint.remove(IPAM);
    }
    ObjectNode options = child(endpoint, OPTIONS);
    if (!names.isEmpty()) {
      options.put(EngineCopy.NAMES, String.join(",", names));
    }
    if (!addresses.isEmpty()) {
      options.put(EngineCopy.ADDRESS, String.join(",", addresses));
    }
    return new Attachment(List.copyOf(names), List.copyOf(addresses));
  }

  /** Removes a field, and returns its text unless that is empty. */
  private static Optional<String> removeField(ObjectNode endpoint, JsonPointer path) {
    String text = endpoint.at(path).asText("");
    if (endpoint.at(path.head()) instanceof ObjectNode parent) {
      parent.remove(path.last().getMatchingProperty());
    }
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  private static String checkAddress(String text, String family, List<Subnet> subnets) {
    IpAddress address = IpAddress.parse(text).filter(_ -> familyOf(text).equals(family))
        .orElseThrow(() -> Failure.invalid(INVALID + "invalid " + family + " address: " + text));
    if (!subnets.isEmpty() && subnets.stream().noneMatch(subnet -> subnet.contains(address))) {
      throw Failure.invalid(INVALID + "no configured subnet or ip-range contain the IP address " + text);
    }
    return text;
  }

  private static String familyOf(String address) {
    return address.contains(":") ? "IPv6" : "IPv4";
  }

  private static void checkMacAddress(boolean isCopied) {
    if (!isCopied) {
      throw Failure.invalid(INVALID + "MacAddress cannot be set in an overlay network, which derives it from the IPv4 address");
    }
  }

  /** Whether the settings are those of a running container. */
  static boolean isActive(JsonNode endpoint) {
    return !endpoint.path("EndpointID").asText("").isEmpty();
  }

  /** Changes the Engine's settings into those for clients: with addresses in their fields, and without our driver options. */
  static void translateForClient(ObjectNode endpoint) {
    String requested = endpoint.path(OPTIONS).path(EngineCopy.ADDRESS).asText("");
    Stream.concat(Stream.of(requested.split(",")), Stream.of(endpoint.path("IPAddress").asText("")))
        .filter(address -> !address.isEmpty())
        .forEach(address -> child(endpoint, IPAM).put(familyOf(address) + "Address", address));
    if (endpoint.path(OPTIONS) instanceof ObjectNode options) {
      options.properties().removeIf(EndpointFields::isOwnOption);
      if (options.isEmpty()) {
        endpoint.putNull(OPTIONS);
      }
    }
  }

  /** Whether the Engine's settings contain swarmd's driver options. A container that never ran has no network id to check. */
  static boolean isTranslated(JsonNode endpoint) {
    return endpoint.path(OPTIONS).properties().stream().anyMatch(EndpointFields::isOwnOption);
  }

  private static boolean isOwnOption(Map.Entry<String, JsonNode> option) {
    return option.getKey().startsWith(EngineCopy.DRIVER + ".");
  }

  private static ObjectNode child(ObjectNode parent, String name) {
    return parent.path(name) instanceof ObjectNode given ? given : parent.putObject(name);
  }
}
