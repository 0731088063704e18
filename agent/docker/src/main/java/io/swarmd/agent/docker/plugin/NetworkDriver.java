package io.swarmd.agent.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.network.EngineCopy;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the Engine's network driver protocol. The Engine has no timeout and blocks the container while it waits, so every
 * call gets a timely response, an error if necessary. Nothing here may call the Engine: during startup, it serves no API until
 * its plugin calls return.
 */
final class NetworkDriver {

  private static final Logger log = LoggerFactory.getLogger(NetworkDriver.class);
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  /** The field in which an Engine passes the options of a network. */
  private static final String OPTIONS = "com.docker.network.generic";
  /** The type of a route without a gateway. */
  private static final int DIRECT = 1;

  private final Endpoints endpoints;
  private final ManualContainers manualContainers;
  private final Executor threads;
  private final Duration timeout;

  /** @param timeout timeout for slow operations */
  NetworkDriver(Endpoints endpoints, ManualContainers manualContainers, Executor threads, Duration timeout) {
    this.endpoints = endpoints;
    this.manualContainers = manualContainers;
    this.threads = threads;
    this.timeout = timeout;
  }

  /** The response to a call, possibly an error; empty for an unknown method. */
  Optional<JsonNode> handle(String method, JsonNode call) {
    try {
      return switch (method) {
        case "NetworkDriver.CreateNetwork" -> Optional.of(createNetwork(call));
        case "NetworkDriver.CreateEndpoint" -> Optional.of(createEndpoint(call));
        case "NetworkDriver.Join" -> Optional.of(join(call));
        case "NetworkDriver.DeleteEndpoint" -> Optional.of(deleteEndpoint(call));
        case "NetworkDriver.EndpointOperInfo" -> {
          // From version 28 on, this call comes after the interface was moved and before the first process runs.
          awaitResult(endpoints.renameInterface(call.path("EndpointID").asText()));
          yield StandbyDriver.response(method);
        }
        case "NetworkDriver.DeleteNetwork" -> {
          manualContainers.removeNetwork(call.path("NetworkID").asText());
          yield Optional.of(NODES.objectNode());
        }
        default -> StandbyDriver.response(method);
      };
    } catch (RuntimeException rejection) {
      log.info("{} rejected: {}", method, rejection.getMessage());
      return Optional.of(NODES.objectNode().put("Err", String.valueOf(rejection.getMessage())));
    }
  }

  private ObjectNode createNetwork(JsonNode call) {
    String id = call.path("Options").path(OPTIONS).path(EngineCopy.NETWORK).asText();
    if (id.isEmpty()) {
      throw new IllegalArgumentException("the driver " + EngineCopy.DRIVER + " only attaches containers to cluster networks and "
          + "cannot create networks: create one with the driver overlay on a manager");
    }
    manualContainers.addNetwork(call.path("NetworkID").asText(), new ClusterNetwork(id, endpoints.networkName(id)));
    return NODES.objectNode();
  }

  private ObjectNode createEndpoint(JsonNode call) {
    JsonNode options = call.path("Options");
    String id = call.path("EndpointID").asText();
    Optional<String> interfaceName = InterfaceNames.parse(options);
    ContainerEndpoint endpoint = options.has(EngineCopy.TASK)
        ? endpoints.create(id, options.path(EngineCopy.TASK).asText(), options.path(EngineCopy.NETWORK).asText())
        : awaitResult(CompletableFuture.supplyAsync(() -> manualContainers.attach(id, call.path("NetworkID").asText(), options),
            threads),
            timeout.plus(AddressRequests.REQUEST_TIMEOUT.multipliedBy(2)));
    interfaceName.ifPresent(name -> endpoints.requestInterfaceName(endpoint, name));
    ObjectNode answer = NODES.objectNode();
    answer.set("Interface", InterfaceResponse.of(endpoint.addresses()));
    return answer;
  }

  private ObjectNode join(JsonNode call) {
    String link = awaitResult(endpoints.join(call.path("EndpointID").asText(), call.path("SandboxKey").asText()));
    ObjectNode answer = NODES.objectNode();
    answer.putObject("InterfaceName").put("SrcName", link).put("DstPrefix", "eth");
    endpoints.otherSubnets(call.path("EndpointID").asText()).forEach(subnet -> answer.withArray("StaticRoutes").addObject()
        .put("Destination", subnet.toString()).put("RouteType", DIRECT));
    return answer;
  }

  /** Always succeeds, because the Engine cannot undo the deletion. Unfinished work continues in the background. */
  private ObjectNode deleteEndpoint(JsonNode call) {
    String id = call.path("EndpointID").asText();
    try {
      awaitResult(endpoints.remove(id));
    } catch (RuntimeException failure) {
      log.warn("endpoint {} may be left: {}", id, failure.getMessage());
    }
    return NODES.objectNode();
  }

  private <T> T awaitResult(CompletableFuture<T> work) {
    return awaitResult(work, timeout);
  }

  private static <T> T awaitResult(CompletableFuture<T> work, Duration timeout) {
    try {
      return work.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException late) {
      throw new IllegalStateException("this node's network is not ready after " + timeout.toSeconds() + " s", late);
    } catch (ExecutionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failure.getCause());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", interrupted);
    }
  }

  /** Describes a container's interface to the Engine, which also shows it in {@code docker inspect}. */
  static final class InterfaceResponse {

    private InterfaceResponse() {}

    /** @param addresses with the prefix length of their subnet, at most one of each family */
    static ObjectNode of(List<String> addresses) {
      ObjectNode answer = JsonNodeFactory.instance.objectNode();
      for (String address : addresses) {
        if (address.contains(":")) {
          answer.put("AddressIPv6", address);
        } else {
          answer.put("Address", address).put("MacAddress", macAddress(address));
        }
      }
      return answer;
    }

    /** The hardware address that the interface has already. All nodes derive it from the IP address in the same way. */
    private static String macAddress(String address) {
      long bits = IpAddress.parse(address.substring(0, address.indexOf('/')))
          .orElseThrow(() -> new IllegalArgumentException("\"" + address + "\" is not an address")).ipv4Bits();
      return "02:42:" + HexFormat.ofDelimiter(":").formatHex(new byte[] {
          (byte) (bits >> 24), (byte) (bits >> 16), (byte) (bits >> 8), (byte) bits});
    }
  }
}
