package io.swarmd.stacks.plan;

import io.swarmd.api.Annotations;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.DeployStep.Action;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.stacks.revision.Specs;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Orders the steps of a deploy: jobs with their dependencies, then servers, then workers. Pure. */
final class Stages {

  private final Map<String, ServiceSpec> specs;
  private final Map<String, DeployStep.Builder> steps;
  private final Set<String> early = new HashSet<>();
  private final Map<String, Integer> depths = new HashMap<>();
  private final boolean isVerified;

  private Stages(Map<String, ServiceSpec> specs, Map<String, DeployStep.Builder> steps) {
    this.specs = specs;
    this.steps = steps;
    this.isVerified = steps.values().stream().anyMatch(DeployStep.Builder::getVerified);
  }

  /** Sets the stage of each step. All maps are by service name. */
  static void assign(Map<String, ServiceSpec> specs, Map<String, ServiceSpec> old, Map<String, DeployStep.Builder> steps) {
    Stages stages = new Stages(specs, steps);
    specs.keySet().stream().filter(stages::runsFirst).forEach(stages::addEarly);
    specs.keySet().forEach(name -> steps.get(name).setStage(stages.stage(name)));
    specs.keySet().stream().filter(name -> steps.get(name).getAction() == Action.UPDATE && old.containsKey(name))
        .forEach(name -> stages.alignWithSuccessors(name, old.get(name)));
  }

  /** A job that nothing waits for may need a new service without saying so. Then they start together. */
  private boolean runsFirst(String name) {
    return Specs.isJob(specs.get(name)) && (hasDependents(name) || specs.keySet().stream()
        .noneMatch(other -> steps.get(other).getAction() == Action.CREATE && !Specs.isJob(specs.get(other))));
  }

  private boolean hasDependents(String name) {
    return specs.keySet().stream().flatMap(this::dependencies).anyMatch(name::equals);
  }

  private Stream<String> dependencies(String name) {
    Annotations labels = specs.get(name).getAnnotations();
    return StartOrder.of(labels).stream().map(dependency -> dependency.name(labels)).filter(specs::containsKey);
  }

  private void addEarly(String name) {
    if (early.add(name)) {
      dependencies(name).forEach(this::addEarly);
    }
  }

  /** No depth reaches the number of services. */
  private int stage(String name) {
    if (early.contains(name)) {
      return depth(name);
    }
    DeployStep.Builder step = steps.get(name);
    boolean isWorker = step.getVerified() && step.hasBaseline() && step.getBaseline().getPortsCount() == 0;
    return specs.size() + (isWorker && !hasDependents(name) ? specs.size() : depth(name));
  }

  /** Without verification, the start order alone holds a service until its dependencies run. */
  private int depth(String name) {
    if (depths.putIfAbsent(name, 0) == null) {
      depths.put(name, dependencies(name).filter(other -> early.contains(other) == early.contains(name))
          .mapToInt(other -> depth(other) + (isAwaited(other) ? 1 : 0)).max().orElse(0));
    }
    return depths.get(name);
  }

  private boolean isAwaited(String name) {
    return steps.get(name).getAction() != Action.KEEP && (isVerified || Specs.isJob(specs.get(name)));
  }

  /** A port must be free for its next owner, and a route must not be left before that exists. */
  private void alignWithSuccessors(String name, ServiceSpec old) {
    DeployStep.Builder step = steps.get(name);
    specs.forEach((other, spec) -> {
      if (Specs.sharePort(old, spec)) {
        step.setStage(Math.min(step.getStage(), steps.get(other).getStage()));
      } else if (Specs.shareRoute(old, spec)) {
        step.setStage(Math.max(step.getStage(), steps.get(other).getStage()));
      }
    });
  }
}
