package io.swarmd.stacks.deploy;

import io.swarmd.api.Annotations;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.model.drift.EffectiveService;
import io.swarmd.model.history.SpecDifference;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.scaling.Scaling;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.update.SpecChange;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.store.Table;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Says what a deploy would do to each service, as {@code --dry-run} prints it. Call {@link #describe} only once. */
final class ServiceChanges {

  private final StackView before;
  private final StackView after;

  /** The services so far whose tasks are replaced. */
  private final Set<String> restarted = new HashSet<>();

  ServiceChanges(StackView before, StackView after) {
    this.before = before;
    this.after = after;
  }

  /**
   * Returns a line for each service that is created or changed, by its name.
   *
   * @param steps in dependency order
   * @param unbuilt the services whose steps only assume a new image
   */
  Map<String, String> describe(List<DeployStep> steps, List<String> unbuilt) {
    Map<String, String> lines = new HashMap<>();
    for (DeployStep step : steps) {
      String name = step.getName();
      Optional<Service> stored = before.service(name);
      Optional<Service> next = after.service(name);
      if (next.isEmpty()) {
        continue;
      }
      if (stored.isEmpty()) {
        lines.put(name, "Would create service " + name);
        continue;
      }
      update(stored.get(), next.get()).ifPresent(line -> lines.put(name, line));
      if (step.getAction() == DeployStep.Action.UPDATE && !unbuilt.contains(name) && !Specs.isJob(next.get().getSpec())) {
        // Such as a paused update that resumes, or a tag that has moved on the nodes.
        lines.putIfAbsent(name, "Would update service " + name);
      }
    }
    return lines;
  }

  private Optional<String> update(Service stored, Service written) {
    String name = Specs.name(stored.getSpec());
    ServiceSpec.Builder spec = ResolvedImages.without(written.getSpec()).toBuilder();
    if (Scaling.isSet(spec.getAnnotations()) && stored.hasScaling()) {
      spec.setReplicated(stored.getSpec().getReplicated());
    }
    Service old = stored.toBuilder().setSpec(ResolvedImages.without(stored.getSpec())).build();
    Service next = stored.toBuilder().setSpec(spec).build();
    String changes = SpecDifference.between(old.getSpec(), next.getSpec(), this::networkName).stream()
        .map(SpecDifference::summary).collect(Collectors.joining(", "));
    String update = "Would update service " + name;
    boolean runsTasks = !EffectiveService.isScheduled(next) && !EffectiveService.isStopped(next.getSpec());
    if (runsTasks && ServiceMode.of(stored).job()) {
      return Optional.of(changes.isEmpty() ? "Would run job " + name + " again" : update + " and run it again: " + changes);
    }
    if (runsTasks && !changes.isEmpty() && SpecChange.replacesTasks(old, next)) {
      restarted.add(name);
      return Optional.of(update + " and replace its tasks: " + changes);
    }
    Optional<String> dependency = restartedDependency(next.getSpec().getAnnotations());
    if (runsTasks && dependency.isPresent()) {
      restarted.add(name);
      return Optional.of("Would restart service " + name + " after " + dependency.get()
          + (changes.isEmpty() ? "" : ": " + changes));
    }
    return changes.isEmpty() ? Optional.empty() : Optional.of(update + ": " + changes);
  }

  private Optional<String> restartedDependency(Annotations service) {
    return StartOrder.of(service).stream().filter(StartOrder.Dependency::restart).map(other -> other.name(service))
        .filter(restarted::contains).findFirst();
  }

  private String networkName(String id) {
    return after.store().get(Table.NETWORK, id).map(Table.NETWORK::objectName).orElse(id);
  }
}
