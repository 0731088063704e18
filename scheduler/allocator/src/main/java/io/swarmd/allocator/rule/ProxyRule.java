package io.swarmd.allocator.rule;

import io.swarmd.allocator.book.AllocatedNetwork;
import io.swarmd.allocator.book.Book;
import io.swarmd.allocator.book.Subject;
import io.swarmd.api.NetworkAttachment;
import io.swarmd.api.Task;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.task.TaskStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Gives a proxy an address in each network that has a route, while the proxy runs (docs/reference/routes.md, 2.3). These networks
 * are not in its spec: each new stack would then replace the proxy, and the proxy would keep {@code stack rm} from removing a
 * network.
 */
public final class ProxyRule {

  private ProxyRule() {}

  /** @param routed ids of networks */
  public static Verdict<Task> decide(Task proxy, SortedSet<String> routed, Book book) {
    if (!TaskStates.onAgent(proxy)) {
      return new Verdict.Settled<>();
    }
    List<NetworkAttachment> attachments = new ArrayList<>(proxy.getNetworksList());
    attachments.removeIf(old -> !NetworkTraits.ingress(old.getNetwork()) && !routed.contains(old.getNetwork().getId()));
    SortedSet<String> missing = TaskStates.wanted(proxy) ? new TreeSet<>(routed) : new TreeSet<>();
    attachments.forEach(kept -> missing.remove(kept.getNetwork().getId()));
    List<String> shortOf = new ArrayList<>();
    for (String id : missing) {
      Optional<AllocatedNetwork> network = book.network(id);
      network.flatMap(found -> book.takeAddress(new Subject(Subject.Kind.TASK, proxy.getId()), found, AddressFamily.IPV4)
              .map(address -> NetworkAttachment.newBuilder().setNetwork(found.network()).addAddresses(found.withPrefix(address))))
          .ifPresentOrElse(given -> attachments.add(given.build()),
              () -> shortOf.add(network.isPresent() ? Lack.address(id) : Lack.network(id)));
    }
    return !attachments.equals(proxy.getNetworksList())
        ? Verdict.write(proxy.toBuilder().clearNetworks().addAllNetworks(attachments).build())
        : shortOf.isEmpty() ? new Verdict.Settled<>() : new Verdict.Waits<>(shortOf, "could not find an available IP");
  }
}
