package io.swarmd.gossip;

import io.swarmd.model.address.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * The names and the virtual IP of an endpoint: a row of Docker's {@code endpoint_table} (docs/reference/gossip.md, 4.2).
 *
 * @param name of the task or container; never empty
 * @param service its name; empty for containers outside services
 * @param serviceId empty for containers outside services
 * @param virtualIp of the service in this network; empty if its name resolves to the tasks themselves
 * @param ports published by the ingress network, in the order of the task, because Engines distinguish services by this list
 * @param aliases further names of the service in this network
 * @param taskAliases further names of the task alone
 * @param disabled whether the endpoint is about to stop: it keeps its connections but gets no new ones
 */
public record ServiceRecord(String name, String service, String serviceId, Optional<IpAddress> virtualIp,
    List<IngressPort> ports, List<String> aliases, List<String> taskAliases, boolean disabled) {

  public ServiceRecord {
    ports = List.copyOf(ports);
    aliases = List.copyOf(aliases);
    taskAliases = List.copyOf(taskAliases);
  }

  /** Returns the same record, marked as about to stop. */
  public ServiceRecord disable() {
    return new ServiceRecord(name, service, serviceId, virtualIp, ports, aliases, taskAliases, true);
  }
}
