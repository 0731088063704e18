package io.swarmd.agent.docker;

import io.swarmd.agent.docker.plugin.FakeNetworks;
import io.swarmd.agent.network.ContainerEndpoint;
import io.swarmd.testtools.engine.Machine;
import java.util.concurrent.CompletableFuture;

/** Networks within one machine: a bridge for each, without rules in the containers' namespaces. */
final class MachineNetworks extends FakeNetworks {

  private final Machine machine;
  /** Opening a network named "stuck" waits for this. */
  final CompletableFuture<Void> stuck = new CompletableFuture<>();

  MachineNetworks(Machine machine) {
    this.machine = machine;
  }

  /** Docker's rules for forwarded packets also apply to packets within a bridge. */
  static void prepare(Machine machine) {
    machine.run("iptables", "-I", "FORWARD", "-i", "net-+", "-j", "ACCEPT").orFail();
  }

  @Override
  public String connect(ContainerEndpoint endpoint) {
    String network = endpoint.network().getSpec().getAnnotations().getName();
    if (network.equals("full")) {
      throw new IllegalStateException("network full has no room");
    }
    if (network.equals("stuck")) {
      stuck.join();
    }
    String link = super.connect(endpoint);
    String bridge = "net-" + network;
    String here = "h" + link;
    ip("link", "add", bridge, "type", "bridge");
    ip("link", "set", bridge, "up");
    machine.run("ip", "link", "add", link, "type", "veth", "peer", "name", here).orFail();
    machine.run("ip", "link", "set", here, "master", bridge, "up").orFail();
    return link;
  }

  /** Ignores objects that exist already. */
  private void ip(String... arguments) {
    String[] command = new String[arguments.length + 1];
    command[0] = "ip";
    System.arraycopy(arguments, 0, command, 1, arguments.length);
    machine.run(command);
  }

  @Override
  public void disconnect(String endpointId) {
    ip("link", "delete", "h" + link(endpointId));
    super.disconnect(endpointId);
  }

  /** Whether any interface of a container is left. */
  boolean hasLinks() {
    return machine.run("ip", "-o", "link").orFail().lines().anyMatch(line -> line.matches("\\d+: hsw.*"));
  }
}
