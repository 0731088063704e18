package io.swarmd.allocator;

import io.swarmd.allocator.book.AllocatedNetwork;
import io.swarmd.allocator.book.Book;
import io.swarmd.allocator.book.Claim;
import io.swarmd.allocator.book.Subject;
import io.swarmd.allocator.rule.Lack;
import io.swarmd.allocator.rule.Verdict;
import io.swarmd.api.v1.Team;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Share;
import io.swarmd.model.address.AddressFamily;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps one team from taking all addresses of a network that it does not own, such as ingress (docs/reference/teams/quotas.md,
 * 7.4).
 */
final class AddressShares {

  /** Objects over their share wait for this as well as an address. */
  static final String POLICY = "policy";

  private final Book book;

  AddressShares(Book book) {
    this.book = book;
  }

  /** Allocates for a service or one of its tasks, and rolls back if that exceeds the team's share. */
  <T> Verdict<T> limit(Subject subject, String serviceId, StoreView view, Supplier<Verdict<T>> decision) {
    Optional<Policy> policy = Teams.policy(view).filter(found -> found.message().getTeamsCount() > 1);
    Optional<Team> team = policy.flatMap(_ -> teamOf(serviceId, view));
    if (team.isEmpty()) {
      return decision.get();
    }
    Set<Claim> before = book.heldBy(subject);
    Verdict<T> verdict = decision.get();
    Optional<AllocatedNetwork> full = book.heldBy(subject).stream().filter(claim -> !before.contains(claim))
        .flatMap(claim -> claim instanceof Claim.Address taken && taken.address().family() == AddressFamily.IPV4
            ? book.network(taken.networkId()).stream() : Stream.empty())
        .filter(network -> !policy.get().ownerOf(network.network().getSpec().getAnnotations()).equals(team))
        .filter(network -> isBeyondShare(team, network, view)).min(Comparator.comparing(network -> network.network().getId()));
    if (full.isEmpty()) {
      return verdict;
    }
    book.settle(subject, before);
    String address = Lack.address(full.get().network().getId());
    return new Verdict.Waits<>(
        subject.kind() == Subject.Kind.TASK ? List.of(address, POLICY, Lack.service(serviceId)) : List.of(address, POLICY),
        "team " + team.get().getName() + " has used up its share of the addresses in network "
            + full.get().network().getSpec().getAnnotations().getName());
  }

  /** The new address is already counted as held, and not as free. */
  private boolean isBeyondShare(Optional<Team> team, AllocatedNetwork network, StoreView view) {
    long free = network.free(AddressFamily.IPV4) + 1;
    // Most networks are empty enough to skip counting.
    return !Share.allowsMore(network.taken(AddressFamily.IPV4) - 1, free)
        && !Share.allowsMore(book.addressesByService(network.network().getId()).entrySet().stream()
            .filter(held -> teamOf(held.getKey(), view).equals(team)).mapToLong(held -> held.getValue()).sum() - 1, free);
  }

  private static Optional<Team> teamOf(String serviceId, StoreView view) {
    return view.get(Table.SERVICE, serviceId).flatMap(service -> Teams.of(service, view));
  }
}
