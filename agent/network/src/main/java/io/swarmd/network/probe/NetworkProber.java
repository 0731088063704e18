package io.swarmd.network.probe;

import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.api.v1.NetworkProbe;
import io.swarmd.api.v1.NetworkProbeResult;
import io.swarmd.api.v1.ProbeTarget;
import io.swarmd.loop.Environment;
import io.swarmd.model.address.IpAddress;
import io.swarmd.model.address.Subnet;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.network.kernel.KernelObject;
import io.swarmd.network.kernel.Link;
import io.swarmd.network.kernel.LinkAddress;
import io.swarmd.network.kernel.NetworkNamespace;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

/**
 * Tests networks from inside a task of this node. It accepts only addresses of the network itself as targets, so that nobody can
 * use a node to scan other machines. Thread-safe.
 */
public final class NetworkProber {

  /** Maximum number of tests at the same time. Each has some hundred sockets. */
  private static final int MAX_RUNNING = 4;

  private final Environment environment;
  private final Semaphore permits = new Semaphore(MAX_RUNNING);

  public NetworkProber(Environment environment) {
    this.environment = environment;
  }

  /**
   * Tests the path to each target; blocks for a few seconds.
   *
   * @param namespace the task's own
   * @throws IllegalStateException if the task is not in the network, a target is outside it, or too many tests run
   */
  public NetworkProbeResult probe(Task task, NetworkNamespace namespace, NetworkProbe probe) throws IOException {
    NetworkAttachment attachment = attachment(task, probe.getNetworkId()).orElseThrow(
        () -> new IllegalStateException("the task is in no overlay network " + probe.getNetworkId()));
    Map<ProbeTarget, IpAddress> targets = targets(attachment.getNetwork(), probe.getTargetsList());
    int mtu = mtu(attachment, namespace.read()).orElseThrow(
        () -> new IllegalStateException("the task has no interface in network " + name(attachment.getNetwork())));
    if (!permits.tryAcquire()) {
      throw new IllegalStateException("this node is testing networks already: try again in a few seconds");
    }
    try (ProbeRun run = new ProbeRun(environment, namespace, mtu)) {
      return NetworkProbeResult.newBuilder().setMtu(mtu).addAllAnswers(run.test(targets)).build();
    } finally {
      permits.release();
    }
  }

  private static Optional<NetworkAttachment> attachment(Task task, String networkId) {
    return task.getNetworksList().stream().filter(each -> each.getNetwork().getId().equals(networkId)
        && NetworkTraits.overlay(each.getNetwork())).findFirst();
  }

  private static String name(Network network) {
    return network.getSpec().getAnnotations().getName();
  }

  private static Map<ProbeTarget, IpAddress> targets(Network network, List<ProbeTarget> requested) {
    List<Subnet> subnets = network.getIpam().getConfigsList().stream()
        .flatMap(config -> Subnet.parse(config.getSubnet()).stream()).toList();
    Map<ProbeTarget, IpAddress> targets = new LinkedHashMap<>();
    requested.forEach(target -> targets.put(target, IpAddress.parse(target.getAddress())
        .filter(address -> subnets.stream().anyMatch(subnet -> subnet.contains(address)))
        .orElseThrow(() -> new IllegalStateException(
            "address " + target.getAddress() + " is not in network " + name(network)))));
    return targets;
  }

  /** Returns the MTU of the interface that has the task's address; empty if there is none. */
  private static OptionalInt mtu(NetworkAttachment attachment, Set<KernelObject> actual) {
    Set<IpAddress> addresses = attachment.getAddressesList().stream()
        .flatMap(address -> Subnet.parseAddress(address).stream()).collect(Collectors.toSet());
    Set<String> links = actual.stream().filter(LinkAddress.class::isInstance).map(LinkAddress.class::cast)
        .filter(held -> addresses.contains(held.address())).map(LinkAddress::link).collect(Collectors.toSet());
    return actual.stream().filter(Link.class::isInstance).map(Link.class::cast)
        .filter(link -> links.contains(link.name())).mapToInt(Link::mtu).findFirst();
  }
}
