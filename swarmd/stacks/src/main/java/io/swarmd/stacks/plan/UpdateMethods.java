package io.swarmd.stacks.plan;

import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.api.v1.DeployStep.Baseline;
import io.swarmd.api.v1.GoodBaseline;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.model.rollout.DeployLabels;
import io.swarmd.model.route.Route;
import io.swarmd.model.stack.StackRecord;
import io.swarmd.model.update.HealthChecks;
import io.swarmd.model.update.SpecChange;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.stacks.verify.Baselines;
import io.swarmd.stacks.verify.DeclaredPorts;
import io.swarmd.stacks.verify.Expectation;
import io.swarmd.store.rules.ServiceTraits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Decides for each service of a deploy whether it is verified, against what, and whether its versions overlap.
 * Create one for each plan.
 */
final class UpdateMethods {

  private static final int MAX_DESCRIBED = 5;

  private final StackView before;
  private final StackView after;
  private final Map<String, Service> services;
  private final Map<String, DeployStep.Builder> steps;
  private final Map<String, CompletableFuture<Optional<Baseline>>> baselines = new LinkedHashMap<>();
  private final Map<Service, CompletableFuture<Optional<Baseline>>> unlisted = new LinkedHashMap<>();

  /** @param services those that the deploy lists, as it would store them; all maps are by name */
  UpdateMethods(StackView before, StackView after, Map<String, Service> services, Map<String, DeployStep.Builder> steps) {
    this.before = before;
    this.after = after;
    this.services = services;
    this.steps = steps;
  }

  private boolean verifiesAny() {
    return services.keySet().stream().anyMatch(name -> needsVerification(name) && reasonNotVerified(name).isEmpty());
  }

  /** Asks nodes what the running versions serve: those that are replaced, and those through which clients reach them. */
  CompletableFuture<Void> askNodes(Baselines nodes, StackRevision superseded) {
    boolean verifiesAny = verifiesAny();
    for (String name : services.keySet()) {
      if (needsVerification(name) || (verifiesAny && before.service(name).isPresent() && isEntryPoint(traits(name)))) {
        baselines.put(name, baseline(name, nodes, superseded));
      }
    }
    for (Service service : before.services()) {
      boolean isListed = steps.containsKey(Specs.name(service.getSpec()));
      if (verifiesAny && !isListed && isEntryPoint(new ServiceTraits(service, before.store()))) {
        unlisted.put(service, nodes.of(new ServiceTasks(service, before.store()), service.getSpec()));
      }
    }
    return CompletableFuture.allOf(
        Stream.concat(baselines.values().stream(), unlisted.values().stream()).toArray(CompletableFuture[]::new));
  }

  /** A service that keeps its tasks gets its new routes at once, so their ports are checked before anything is written. */
  CompletableFuture<Optional<DeployFailure>> brokenRoute(String name, Baselines nodes) {
    ServiceTraits next = traits(name);
    Optional<ServiceTasks> kept = before.service(name).filter(old -> !SpecChange.replacesTasks(old, next.service()))
        .map(old -> new ServiceTasks(old, before.store())).filter(old -> DeclaredPorts.changesRoute(old.traits(), next));
    if (kept.isEmpty() || !Specs.isServer(next.spec()) || reasonNotVerified(name).isPresent()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return nodes.listeningPorts(kept.get()).thenApply(ports -> DeclaredPorts.brokenRoute(kept.get().traits(), next, ports));
  }

  /** A file may have only a part of the stack, while clients reach that part through the rest. */
  List<DeployStep> unlistedEntries() {
    List<DeployStep> entries = new ArrayList<>();
    unlisted.forEach((service, response) -> response.join().ifPresent(baseline -> entries.add(DeployStep.newBuilder()
        .setName(Specs.name(service.getSpec())).setServiceId(service.getId()).setBaseline(baseline).build())));
    return entries;
  }

  private ServiceTraits traits(String name) {
    return new ServiceTraits(services.get(name), after.store());
  }

  private Optional<String> reasonNotVerified(String name) {
    return Overlap.ownRules(traits(name), services.values());
  }

  private boolean needsVerification(String name) {
    Service next = services.get(name);
    if (!Specs.isServer(next.getSpec())) {
      return false;
    }
    return predecessor(name).filter(old -> isRenamed(name) || SpecChange.replacesTasks(old, next)
        || !traits(name).declaredPorts().containsAll(new ServiceTraits(old, before.store()).declaredPorts())).isPresent();
  }

  private static boolean isEntryPoint(ServiceTraits service) {
    return Specs.isServer(service.spec()) && !DeployLabels.optsOut(service.spec()) && !service.declaredPorts().isEmpty();
  }

  private boolean isRenamed(String name) {
    return before.service(name).isEmpty() && predecessor(name).isPresent();
  }

  /** The service itself, or the pruned one whose published port or route it takes over. */
  private Optional<Service> predecessor(String name) {
    ServiceSpec spec = services.get(name).getSpec();
    return before.service(name).or(() -> steps.values().stream().filter(step -> step.getAction() == Action.REMOVE)
        .flatMap(step -> before.service(step.getName()).stream())
        .filter(old -> Specs.sharePort(old.getSpec(), spec) || Specs.shareRoute(old.getSpec(), spec)).findFirst());
  }

  /** The tasks of a superseded deploy may be broken, so its baseline still counts. */
  private CompletableFuture<Optional<Baseline>> baseline(String name, Baselines nodes, StackRevision superseded) {
    Optional<Baseline> known = StackRecord.step(superseded, name).filter(DeployStep::hasBaseline).map(DeployStep::getBaseline);
    if (known.isPresent() || (needsVerification(name) && reasonNotVerified(name).isPresent())) {
      return CompletableFuture.completedFuture(known);
    }
    return nodes.of(new ServiceTasks(predecessor(name).orElseThrow(), before.store()), services.get(name).getSpec());
  }

  /** Writes the decisions into the steps. Call this once the nodes have responded. */
  void choose(Expectation.Tolerance tolerance) {
    Overlap overlap = new Overlap(before.store(), services.values().stream().map(Service::getSpec).toList());
    baselines.forEach((name, baseline) -> {
      DeployStep.Builder step = steps.get(name);
      if (!needsVerification(name)) {
        baseline.join().ifPresent(step::setBaseline);
      } else if (reasonNotVerified(name).isPresent()) {
        step.setNoOverlapReason(reasonNotVerified(name).orElseThrow());
      } else {
        verify(step, baseline.join(), overlap);
        step.addAllChecks(describeChecks(step, tolerance));
      }
    });
  }

  /** For a restore, which restarts all tasks. The current tasks may be broken, so they are not used as a baseline. */
  void verifyAll(List<GoodBaseline> known) {
    for (String name : services.keySet()) {
      if (Specs.isServer(services.get(name).getSpec()) && reasonNotVerified(name).isEmpty()) {
        DeployStep.Builder step = steps.get(name).setVerified(true);
        known.stream().filter(good -> good.getService().equals(name)).forEach(good -> step.setBaseline(good.getBaseline()));
        step.addAllChecks(describeChecks(step, Expectation.Tolerance.ROLLBACK));
      }
    }
  }

  private void verify(DeployStep.Builder step, Optional<Baseline> baseline, Overlap overlap) {
    Service old = predecessor(step.getName()).orElseThrow();
    ServiceTraits next = traits(step.getName());
    step.setVerified(true);
    if (isRenamed(step.getName())) {
      baseline.map(UpdateMethods::declaredPart).ifPresent(step::setBaseline);
      if (Specs.sharePort(old.getSpec(), next.spec()) || Specs.shareData(old.getSpec(), next.spec())) {
        step.setNoOverlapReason("it takes over the published port or the data of " + Specs.name(old.getSpec()));
      }
      return;
    }
    baseline.ifPresent(step::setBaseline);
    if (SpecChange.replacesTasks(old, next.service())) {
      overlap.obstacle(old, next, baseline).ifPresentOrElse(step::setNoOverlapReason, () -> step.setOverlaps(true));
      step.setStartsFirst(!step.getOverlaps() && next.chosenOrder().equals(Optional.of(UpdateOrder.START_FIRST)));
    }
  }

  /** A renamed service may be another program, so only what the files declare counts. */
  private static Baseline declaredPart(Baseline known) {
    Baseline.Builder part = known.toBuilder().clearPorts()
        .addAllPorts(known.getPortsList().stream().filter(known.getDeclaredPortsList()::contains).toList());
    part.getResponsesBuilderList().forEach(DeployStep.Response.Builder::clearStatus);
    return part.build();
  }

  private List<String> describeChecks(DeployStep.Builder step, Expectation.Tolerance tolerance) {
    ServiceTraits next = traits(step.getName());
    Expectation expected = Expectation.of(step.getBaseline(), next, tolerance);
    List<String> checks = new ArrayList<>(List.of("keeps running"));
    if (HealthChecks.isDefinedIn(next.spec())) {
      checks.add("passes its health check");
    }
    expected.describe().stream().limit(MAX_DESCRIBED).forEach(checks::add);
    if (checks.size() == 1) {
      checks.add("nothing else is known");
    } else if (expected.responses().isEmpty() && !HealthChecks.isDefinedIn(next.spec())) {
      checks.add("no response of it was checked");
    } else if (next.routes().stream().anyMatch(Route::h2c) && !HealthChecks.isDefinedIn(next.spec())) {
      checks.add("no gRPC call was checked");
    }
    return checks;
  }
}
