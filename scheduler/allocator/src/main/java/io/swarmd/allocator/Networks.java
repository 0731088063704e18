package io.swarmd.allocator;

import io.swarmd.allocator.book.AllocatedNetwork;
import io.swarmd.allocator.book.Book;
import io.swarmd.allocator.rule.Lack;
import io.swarmd.allocator.rule.NetworkRule;
import io.swarmd.allocator.rule.NetworkRule.Result;
import io.swarmd.api.Network;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Networks that are being allocated. A network enters the book only after it is stored with its allocation. Also tracks the
 * ingress network.
 */
final class Networks {

  /** The result of observing a stored network. */
  enum Observation {
    /** It was in the book already. */
    KNOWN,
    /** It has an allocation and was added to the book. */
    ADDED,
    /** It has no allocation yet. */
    UNALLOCATED
  }

  private final Book book;
  private final Map<String, AllocatedNetwork> proposed = new HashMap<>();
  private Optional<String> ingressId = Optional.empty();

  Networks(Book book) {
    this.book = book;
  }

  /** The ingress network, if it is allocated. */
  Optional<AllocatedNetwork> ingress() {
    return ingressId.flatMap(book::network);
  }

  boolean isIngress(String id) {
    return ingressId.filter(id::equals).isPresent();
  }

  Observation observe(Network network) {
    if (!NetworkRule.allocated(network)) {
      return Observation.UNALLOCATED;
    }
    Optional<AllocatedNetwork> known = book.network(network.getId());
    if (known.isPresent()) {
      book.add(known.get().as(network));
      return Observation.KNOWN;
    }
    AllocatedNetwork own = proposed.remove(network.getId());
    if (own != null && own.sameState(network)) {
      add(own.as(network));
      return Observation.ADDED;
    }
    if (own != null) {
      NetworkRule.giveBack(own, book);
    }
    if (NetworkRule.allocate(network, book) instanceof Result.Given given) {
      NetworkRule.continueAfter(given.network(), book);
      add(given.network().as(network));
      return Observation.ADDED;
    }
    return Observation.UNALLOCATED;
  }

  /** Allocates resources for a proposal. */
  Result decide(Network network) {
    Result result = anotherIngress(network)
        .<Result>map(id -> new Result.Denied(Lack.network(id), "there is an ingress network already"))
        .orElseGet(() -> NetworkRule.allocate(network, book));
    if (result instanceof Result.Given given) {
      proposed.put(network.getId(), given.network());
    }
    return result;
  }

  /** Releases the resources of a failed proposal. */
  void proposalFailed(String id) {
    AllocatedNetwork network = proposed.remove(id);
    if (network != null) {
      NetworkRule.giveBack(network, book);
    }
  }

  void forget(String id) {
    proposalFailed(id);
    book.removeNetwork(id);
    if (isIngress(id)) {
      ingressId = Optional.empty();
    }
  }

  private void add(AllocatedNetwork network) {
    book.add(network);
    if (NetworkRule.ingress(network.network()) && ingressId.isEmpty()) {
      ingressId = Optional.of(network.network().getId());
    }
  }

  /** The other ingress network that exists or is about to; empty if there is none or this network is not an ingress network. */
  private Optional<String> anotherIngress(Network network) {
    if (!NetworkRule.ingress(network)) {
      return Optional.empty();
    }
    return ingressId.or(() -> proposed.values().stream().map(AllocatedNetwork::network)
        .filter(NetworkRule::ingress).map(Network::getId).findFirst()).filter(id -> !id.equals(network.getId()));
  }
}
