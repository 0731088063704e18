package io.swarmd.simulation;

import io.swarmd.api.Annotations;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.EndpointSpec.ResolutionMode;
import io.swarmd.api.PortConfig;
import io.swarmd.api.PortConfig.PublishMode;
import io.swarmd.api.ReplicatedJob;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.api.UpdateConfig.FailureAction;
import io.swarmd.api.UpdateConfig.UpdateOrder;
import io.swarmd.model.data.Sticky;
import io.swarmd.model.rollout.RolloutPolicy;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.ServiceOption;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.model.startorder.StartOrder.Condition;
import io.swarmd.model.startorder.StartOrder.Dependency;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Creates random specs of services that the control API accepts. */
final class ServiceSpecs {

  private static final int REPLICAS = 7;
  private static final int MOST_AT_ONCE = 4;
  private static final int COMPLETIONS = 9;
  private static final int SOME_PORT = 8000;
  private static final int PORTS = 5;

  private final Random random;
  private final TaskSpecs tasks;

  ServiceSpecs(Random random) {
    this.random = random;
    this.tasks = new TaskSpecs(random);
  }

  /** @param networkIds ids of the existing networks */
  ServiceSpec create(String name, List<String> networkIds) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    tasks.fill(spec.getTaskBuilder(), networkIds);
    switch (random.nextInt(10)) {
      case 0, 1 -> spec.getGlobalBuilder();
      case 2 -> spec.getGlobalJobBuilder();
      case 3, 4 -> spec.setReplicatedJob(counts());
      default -> spec.getReplicatedBuilder().setReplicas(random.nextInt(REPLICAS));
    }
    endpoint(spec);
    options(spec);
    updates(spec);
    return spec.build();
  }

  /** Returns the spec with a random change. */
  ServiceSpec change(ServiceSpec before, List<String> networkIds) {
    ServiceSpec.Builder spec = before.toBuilder();
    TaskSpec.Builder task = spec.getTaskBuilder();
    switch (random.nextInt(16)) {
      case 0, 1, 2 -> rescale(spec);
      case 3, 4, 5, 6 -> tasks.image(task);
      case 7 -> task.setForceUpdate(before.getTask().getForceUpdate() + 1);
      case 8 -> tasks.placement(task);
      case 9 -> tasks.restarts(task);
      case 10 -> tasks.reservations(task);
      case 11 -> endpoint(spec);
      case 12 -> tasks.networks(task, networkIds);
      case 13 -> options(spec);
      case 14 -> tasks.volumes(task);
      default -> spec.getAnnotationsBuilder().putLabels("changed", "" + random.nextInt(3));
    }
    if (random.nextInt(5) == 0) {
      updates(spec);
    }
    return spec.build();
  }

  private void rescale(ServiceSpec.Builder spec) {
    switch (spec.getModeCase()) {
      case REPLICATED -> spec.getReplicatedBuilder().setReplicas(random.nextInt(REPLICAS));
      case REPLICATED_JOB -> spec.setReplicatedJob(counts());
      default -> { }
    }
  }

  /** Sometimes the concurrency exceeds the number of completions, and sometimes both are 0. */
  private ReplicatedJob counts() {
    return ReplicatedJob.newBuilder().setMaxConcurrent(random.nextInt(1 + MOST_AT_ONCE))
        .setTotalCompletions(random.nextInt(COMPLETIONS)).build();
  }

  private void options(ServiceSpec.Builder spec) {
    option(spec, ServiceOption.REBALANCE, 3);
    option(spec, ServiceOption.REPLACE_AT_ONCE, 4);
    option(spec, ServiceOption.SPREAD_BY_RESERVATION, 4);
    option(spec, ServiceOption.UNLABELLED_LAST, 4);
    option(spec, ServiceOption.AVOID, 4);
    startOrder(spec);
    carefulUpdates(spec);
  }

  /** A service that fits everywhere, so that its trials get far. */
  ServiceSpec createCareful(String name) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder();
    spec.getAnnotationsBuilder().setName(name);
    tasks.image(spec.getTaskBuilder());
    tasks.restarts(spec.getTaskBuilder());
    if (random.nextInt(4) == 0) {
      spec.getGlobalBuilder();
    } else {
      spec.getReplicatedBuilder().setReplicas(1 + random.nextInt(REPLICAS));
    }
    option(spec, ServiceOption.REBALANCE, 3);
    updates(spec);
    while (RolloutPolicy.of(spec.build()).isEmpty()) {
      carefulUpdates(spec);
    }
    return spec.build();
  }

  ServiceSpec changeCareful(ServiceSpec before) {
    ServiceSpec.Builder spec = before.toBuilder();
    switch (random.nextInt(12)) {
      case 0, 1, 2 -> rescale(spec);
      case 3 -> carefulUpdates(spec);
      case 4 -> endpoint(spec);
      case 5 -> tasks.placement(spec.getTaskBuilder());
      case 6 -> { }
      default -> tasks.image(spec.getTaskBuilder());
    }
    return spec.build();
  }

  private void carefulUpdates(ServiceSpec.Builder spec) {
    Annotations.Builder labels = spec.getAnnotationsBuilder();
    List.of(RolloutPolicy.CANARY, RolloutPolicy.UPDATE, RolloutPolicy.KEEP_OLD, RolloutPolicy.FOR, RolloutPolicy.ON_FAILURE)
        .forEach(labels::removeLabels);
    if (ServiceMode.of(spec.build()).job() || random.nextBoolean()) {
      return;
    }
    labels.putLabels(RolloutPolicy.UPDATE, RolloutPolicy.BLUE_GREEN)
        .putLabels(RolloutPolicy.KEEP_OLD, 20 * random.nextInt(4) + "s");
    if (random.nextBoolean() || RolloutPolicy.validate(spec.build()).isPresent() || Sticky.of(labels.build()) != Sticky.OFF) {
      labels.removeLabels(RolloutPolicy.UPDATE).removeLabels(RolloutPolicy.KEEP_OLD)
          .putLabels(RolloutPolicy.CANARY, List.of("1", "2", "30%", "50%").get(random.nextInt(4)));
    }
    if (random.nextBoolean()) {
      labels.putLabels(RolloutPolicy.FOR, 1 + random.nextInt(30) + "s");
    }
    if (random.nextInt(3) == 0) {
      labels.putLabels(RolloutPolicy.ON_FAILURE, "pause");
    }
  }

  /** Names services that are mostly there, or were. Some of them never become ready. */
  private void startOrder(ServiceSpec.Builder spec) {
    spec.getAnnotationsBuilder().removeLabels(StartOrder.LABEL);
    String name = spec.getAnnotations().getName();
    int number = Integer.parseInt(name.substring(name.lastIndexOf('-') + 1)) - 1 - random.nextInt(4);
    if (number >= 0 && random.nextInt(3) == 0) {
      Condition condition = Condition.values()[random.nextInt(Condition.values().length)];
      spec.getAnnotationsBuilder().putLabels(StartOrder.LABEL, new Dependency(
          name.substring(0, name.lastIndexOf('-') + 1) + number, condition, random.nextBoolean(), random.nextInt(4) != 0)
          .toString());
    }
  }

  private void option(ServiceSpec.Builder spec, ServiceOption option, int oneIn) {
    if (random.nextInt(oneIn) == 0) {
      spec.getAnnotationsBuilder().putLabels(option.label(),
          option == ServiceOption.AVOID ? TaskSpecs.ZONE + "=" + TaskSpecs.USUAL_ZONE : "true");
    } else {
      spec.getAnnotationsBuilder().removeLabels(option.label());
    }
  }

  private void endpoint(ServiceSpec.Builder spec) {
    spec.clearEndpoint();
    EndpointSpec.Builder endpoint = EndpointSpec.newBuilder();
    switch (random.nextInt(6)) {
      case 0 -> endpoint.setMode(ResolutionMode.DNSRR);
      case 1 -> endpoint.addPorts(port(80, 0, PublishMode.INGRESS));
      case 2 -> endpoint.addPorts(port(80, SOME_PORT + random.nextInt(PORTS), PublishMode.INGRESS))
          .addPorts(port(81, 0, PublishMode.INGRESS));
      case 3 -> endpoint.addPorts(port(80, SOME_PORT + random.nextInt(PORTS), PublishMode.HOST));
      default -> {
        return;
      }
    }
    spec.setEndpoint(endpoint);
  }

  private static PortConfig port(int target, int published, PublishMode mode) {
    return PortConfig.newBuilder().setTargetPort(target).setPublishedPort(published).setPublishMode(mode).build();
  }

  /** Jobs may have no update settings. */
  private void updates(ServiceSpec.Builder spec) {
    spec.clearUpdate().clearRollback();
    if (ServiceMode.of(spec.build()).job()) {
      return;
    }
    if (random.nextInt(5) != 0) {
      spec.setUpdate(updates(FailureAction.forNumber(random.nextInt(3))));
    }
    if (random.nextInt(3) != 0) {
      spec.setRollback(updates(FailureAction.forNumber(random.nextInt(2))));
    }
  }

  private UpdateConfig updates(FailureAction action) {
    UpdateConfig.Builder config = UpdateConfig.newBuilder()
        .setParallelism(random.nextInt(4))
        .setDelay(WireTime.span(Duration.ofSeconds(random.nextInt(3))))
        .setFailureAction(action)
        .setMaxFailureRatio(random.nextInt(3) * 0.3f)
        .setOrder(random.nextInt(3) == 0 ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST);
    if (random.nextInt(3) != 0) {
      config.setMonitor(WireTime.span(Duration.ofSeconds(1 + random.nextInt(20))));
    }
    return config.build();
  }
}
