package io.swarmd.allocator;

import com.google.protobuf.Message;
import io.swarmd.allocator.Allocation.Change;
import io.swarmd.allocator.book.Book;
import io.swarmd.allocator.book.Subject;
import io.swarmd.allocator.book.Subject.Kind;
import io.swarmd.allocator.rule.Lack;
import io.swarmd.allocator.rule.NetworkRule;
import io.swarmd.allocator.rule.NodeRule;
import io.swarmd.allocator.rule.ProxyRule;
import io.swarmd.allocator.rule.ServiceRule;
import io.swarmd.allocator.rule.TaskRule;
import io.swarmd.allocator.rule.Verdict;
import io.swarmd.api.Network;
import io.swarmd.api.NetworkAttachmentConfig;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.model.node.NetworkCarrier;
import io.swarmd.model.rollout.ServingVersion;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.route.RouteTable;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Decides what to write for an object, or what the object must wait for. */
final class Decisions {

  private final Book book;
  private final Networks networks;
  private final WaitingSubjects waiting;
  private final NetworkUse use;
  private final Set<String> settledServices;
  private final Consumer<String> reconsiderAll;
  private final TaskDecision tasks;
  private final AddressShares shares;
  /** The networks of routes; empty until a door needs them. */
  private Optional<SortedSet<String>> routed = Optional.empty();

  /**
   * @param settledServices ids of the services that have all resources; updated here and also read elsewhere
   * @param stirAll has the objects that wait for a resource decided again
   */
  Decisions(Book book, Networks networks, WaitingSubjects waiting, NetworkUse use, Set<String> settledServices,
      Consumer<String> stirAll) {
    this.book = book;
    this.networks = networks;
    this.waiting = waiting;
    this.use = use;
    this.settledServices = settledServices;
    this.reconsiderAll = stirAll;
    this.shares = new AddressShares(book);
    this.tasks = new TaskDecision();
  }

  Optional<Change> of(Subject subject, StoreView view, Instant now) {
    String id = subject.id();
    return switch (subject.kind()) {
      case NETWORK -> view.get(Table.NETWORK, id).flatMap(network ->
          decideNetwork(subject, NetworkRule.withEncryption(network, () -> hasEngines(view))));
      case SERVICE -> view.get(Table.SERVICE, id).flatMap(service -> decideService(subject, service, view));
      case TASK -> view.get(Table.TASK, id).flatMap(task -> decideTask(subject, task, view, now));
      case NODE -> view.get(Table.NODE, id).flatMap(node ->
          apply(subject, NodeRule.decide(node, use.on(id), book, networks.ingress(), now)));
    };
  }

  /** Nodes that are still joining have no description and do not count. */
  private static boolean hasEngines(StoreView view) {
    return view.all(Table.NODE).stream()
        .anyMatch(node -> node.hasDescription() && NetworkCarrier.of(node) == NetworkCarrier.DOCKER_ENGINE);
  }

  private Optional<Change> decideNetwork(Subject subject, Network network) {
    return switch (networks.decide(network)) {
      case NetworkRule.Result.Denied denied -> {
        String why = "network " + network.getId() + " is not allocated: " + denied.why();
        waiting.add(subject, List.of(denied.shortOf()), why);
        reconsiderAll.accept(Lack.network(network.getId()));
        yield Optional.empty();
      }
      case NetworkRule.Result.Given given -> {
        waiting.remove(subject);
        yield Optional.of(new Change(subject, given.network().network()));
      }
    };
  }

  private Optional<Change> decideService(Subject subject, Service service, StoreView view) {
    Verdict<Service> verdict =
        shares.limit(subject, service.getId(), view, () -> ServiceRule.decide(service, book, networks.ingress()));
    if (verdict instanceof Verdict.Settled) {
      settledServices.add(service.getId());
    }
    if (verdict instanceof Verdict.Waits<Service> waits) {
      verdict = new Verdict.Waits<>(waits.shortOf(), tasks.reason(waits));
    }
    Optional<Change> change = apply(subject, verdict);
    if (change.isEmpty()) {
      reconsiderAll.accept(Lack.service(service.getId()));
    }
    return change;
  }

  void forgetRoutes() {
    routed = Optional.empty();
  }

  private Optional<Change> decideTask(Subject subject, Task task, StoreView view, Instant now) {
    if (RouteProxy.is(task) && task.getStatus().getState() != TaskState.NEW) {
      routed = routed.or(() -> Optional.of(RouteTable.of(view).networkIds()));
      return apply(subject, ProxyRule.decide(task, routed.orElseThrow(), book));
    }
    Verdict<Task> verdict = shares.limit(subject, task.getServiceId(), view, () -> tasks.of(task, view, now));
    Optional<Change> change = apply(subject, verdict);
    String why = verdict instanceof Verdict.Waits<Task> waits ? tasks.reason(waits) : task.getStatus().getErr();
    if (change.isPresent() || why.isEmpty() || why.equals(task.getStatus().getErr())) {
      return change;
    }
    waiting.remove(subject);
    return Optional.of(new Change(subject, TaskRule.explain(task, why, now)));
  }

  private <T extends Message> Optional<Change> apply(Subject subject, Verdict<T> verdict) {
    switch (verdict) {
      case Verdict.Settled<T> settled -> waiting.remove(subject);
      case Verdict.Waits<T> waits -> waiting.add(subject, waits.shortOf(), waits.why());
      case Verdict.Write<T> write -> {
        waiting.remove(subject);
        return Optional.of(new Change(subject, write.object()));
      }
    }
    return Optional.empty();
  }

  /**
   * Decides tasks. A task waits for its service. If it attaches a container that the node started itself, it also waits for the
   * node's address in the network, because the attachment would fail without it (dispatch sheet, 8.4).
   */
  private final class TaskDecision {

    Verdict<Task> of(Task task, StoreView view, Instant now) {
      if (task.getStatus().getState() != TaskState.NEW) {
        // It has ended while a failed write waited for its next try.
        return new Verdict.Settled<>();
      }
      String serviceId = task.getServiceId();
      Optional<Service> service = view.get(Table.SERVICE, serviceId).map(stored -> ServingVersion.ofTask(stored, task));
      if (!serviceId.isEmpty() && !(service.isPresent() && settledServices.contains(serviceId))) {
        return Verdict.waits(Lack.service(serviceId), "");
      }
      if (task.getSpec().hasAttachment() && nodeLacksAddress(task, view)) {
        return new Verdict.Waits<>(Stream.concat(Stream.of(Lack.node(task.getNodeId())),
            targets(task).map(Lack::network)).toList(), "");
      }
      return alsoWaitingFor(Lack.service(serviceId), TaskRule.decide(task, service, book, networks.ingress(), now));
    }

    /** The reason for a wait. If the awaited service or network waits too, its reason is more helpful. */
    String reason(Verdict.Waits<?> waits) {
      String lack = waits.shortOf().getFirst();
      return Stream.of(Kind.SERVICE, Kind.NETWORK, Kind.NODE)
          .filter(kind -> lack.startsWith(new Subject(kind, "").key()))
          .map(kind -> new Subject(kind, lack.substring(lack.indexOf('/') + 1)))
          .flatMap(subject -> waiting.why(subject).stream()).findFirst().orElse(waits.why());
    }

    private boolean nodeLacksAddress(Task task, StoreView view) {
      return targets(task)
          .filter(id -> book.network(id).filter(network -> !network.nodeLocal()).isPresent())
          .anyMatch(id -> view.get(Table.NODE, task.getNodeId())
              .filter(node -> NodeRule.attached(node, id)).isEmpty());
    }

    private static Stream<String> targets(Task task) {
      return task.getSpec().getNetworksList().stream().map(NetworkAttachmentConfig::getTarget);
    }

    /** Adds another condition to a waiting task, which is decided again when its service changes. */
    private static Verdict<Task> alsoWaitingFor(String lack, Verdict<Task> verdict) {
      return verdict instanceof Verdict.Waits<Task> waits
          ? new Verdict.Waits<>(List.of(waits.shortOf().getFirst(), lack), waits.why()) : verdict;
    }
  }
}
