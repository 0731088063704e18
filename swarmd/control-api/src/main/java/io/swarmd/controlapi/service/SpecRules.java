package io.swarmd.controlapi.service;

import com.google.protobuf.Duration;
import io.grpc.Status;
import io.swarmd.api.Annotations;
import io.swarmd.api.EndpointSpec;
import io.swarmd.api.GenericRuntimeSpec;
import io.swarmd.api.Placement;
import io.swarmd.api.ReplicatedJob;
import io.swarmd.api.ResourceRequirements;
import io.swarmd.api.Resources;
import io.swarmd.api.RestartPolicy;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.TaskSpec;
import io.swarmd.api.UpdateConfig;
import io.swarmd.controlapi.call.KnownValues;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.controlapi.call.Spans;
import io.swarmd.controlapi.listing.Names;
import io.swarmd.controlapi.network.Ingress;
import io.swarmd.model.address.Nameservers;
import io.swarmd.model.backup.BackupLabels;
import io.swarmd.model.constraint.Constraint;
import io.swarmd.model.constraint.InvalidConstraintException;
import io.swarmd.model.constraint.KnownKeys;
import io.swarmd.model.label.KnownLabels;
import io.swarmd.model.port.PortConflict;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.startorder.StartOrder;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.util.List;
import java.util.Locale;

/** Validates service specs by themselves. The order of the checks decides which error is reported (control sheet, 7.1). Pure. */
final class SpecRules {

  private SpecRules() {}

  static void check(boolean present, ServiceSpec spec) {
    Refusal.unlessGiven(present);
    Names.checkDnsName(spec.getAnnotations().getName());
    checkTask(spec.getTask(), spec.getAnnotations());
    ModeRules.check(spec);
    EndpointRules.check(spec.getEndpoint());
    KnownLabels.validate(spec).or(() -> BackupLabels.validate(spec)).ifPresent(problem -> {
      throw Refusal.invalidArgument(problem);
    });
    KnownValues.check(spec);
  }

  /** Refuses a service that would wait for itself. Uses only indexes. */
  static void checkStartOrder(StoreView view, ServiceSpec spec) {
    StartOrder.findCycle(spec.getAnnotations(), name -> view.byName(Table.SERVICE, name).stream().findFirst()
        .map(service -> service.getSpec().getAnnotations())).ifPresent(circle -> {
          throw Refusal.invalidArgument("label " + StartOrder.LABEL + ": these services would wait for each other: "
              + String.join(" -> ", circle));
        });
  }

  /** Accepts constraints that were stored before, so that their service can still be updated. */
  static void checkNewConstraints(ServiceSpec spec, ServiceSpec stored) {
    List<String> before = stored.getTask().getPlacement().getConstraintsList();
    try {
      KnownKeys.check(Constraint.parseAll(spec.getTask().getPlacement().getConstraintsList().stream()
          .filter(constraint -> !before.contains(constraint)).toList()));
    } catch (InvalidConstraintException unknown) {
      throw Refusal.invalidArgument(unknown.getMessage());
    }
  }

  /** Accepts invalid DNS servers that an older release has stored, so that their service can still be updated. */
  static void checkNewNameservers(ServiceSpec spec, ServiceSpec stored) {
    List<String> before = stored.getTask().getContainer().getDnsConfig().getNameserversList();
    for (String server : spec.getTask().getContainer().getDnsConfig().getNameserversList()) {
      if (!Nameservers.isValid(server) && !before.contains(server)) {
        throw Refusal.invalidArgument("ContainerSpec: DNS server \"" + server + "\" must be an IP address without a port");
      }
    }
  }

  private static void checkTask(TaskSpec task, Annotations service) {
    ResourceRules.check(task.getResources());
    checkRestart(task.getRestart());
    checkConstraints(task.getPlacement());
    References.checkForm(task.getContainer());
    RuntimeRules.check(task, service);
  }

  private static void checkRestart(RestartPolicy restart) {
    checkSpan("restart-delay", restart.getDelay());
    checkSpan("restart-window", restart.getWindow());
  }

  private static void checkConstraints(Placement placement) {
    try {
      Constraint.parseAll(placement.getConstraintsList());
    } catch (InvalidConstraintException unreadable) {
      throw Refusal.invalidArgument(unreadable.getMessage());
    }
  }

  private static void checkSpan(String name, Duration span) {
    if (!Spans.wellFormed(span)) {
      throw Refusal.of(Status.UNKNOWN, "TaskSpec: " + name + " is not a well-formed duration");
    }
    if (Spans.negative(span)) {
      throw Refusal.invalidArgument("TaskSpec: " + name + " cannot be negative");
    }
  }

  /** Validates the number of tasks and how they are updated (control sheet, 7.1). Pure. */
  private static final class ModeRules {

    /** The store and the control loops are not made for more, and a typing error must not fill the managers' memory. */
    private static final long MAX_TASKS = 1_000_000;

    private ModeRules() {}

    static void check(ServiceSpec spec) {
      checkCounts(spec);
      checkUpdate(spec);
    }

    /** Counts above the largest signed number are negative numbers that were cast. */
    private static void checkCounts(ServiceSpec spec) {
      switch (spec.getModeCase()) {
        case REPLICATED -> {
          if (spec.getReplicated().getReplicas() < 0) {
            throw Refusal.invalidArgument("Number of replicas must be non-negative");
          }
          checkNotTooMany("Number of replicas", spec.getReplicated().getReplicas());
        }
        case REPLICATED_JOB -> checkCounts(spec.getReplicatedJob());
        case GLOBAL, GLOBAL_JOB -> { }
        case MODE_NOT_SET -> throw Refusal.invalidArgument("Unrecognized service mode");
      }
    }

    private static void checkCounts(ReplicatedJob job) {
      if (job.getMaxConcurrent() < 0) {
        throw Refusal.invalidArgument("Maximum concurrent jobs must not be negative");
      }
      if (job.getTotalCompletions() < 0) {
        throw Refusal.invalidArgument("Total completed jobs must not be negative");
      }
      checkNotTooMany("Maximum concurrent jobs", job.getMaxConcurrent());
      checkNotTooMany("Total completed jobs", job.getTotalCompletions());
    }

    private static void checkNotTooMany(String what, long count) {
      if (count > MAX_TASKS) {
        throw Refusal.invalidArgument(what + " must be at most " + MAX_TASKS + ", and " + count + " were requested");
      }
    }

    /** Does not check the rollback configuration, like SwarmKit. */
    private static void checkUpdate(ServiceSpec spec) {
      if (!spec.hasUpdate()) {
        return;
      }
      if (ServiceMode.of(spec).job()) {
        throw Refusal.invalidArgument("Jobs may not have an update config");
      }
      UpdateConfig update = spec.getUpdate();
      if (Spans.negative(update.getDelay())) {
        throw Refusal.invalidArgument("TaskSpec: update-delay cannot be negative");
      }
      if (Spans.negative(update.getMonitor())) {
        throw Refusal.invalidArgument("TaskSpec: update-monitor cannot be negative");
      }
      if (!(update.getMaxFailureRatio() >= 0 && update.getMaxFailureRatio() <= 1)) {
        throw Refusal.invalidArgument("TaskSpec: update-maxfailureratio cannot be less than 0 or bigger than 1");
      }
    }
  }

  /** Validates endpoint specs (control sheet, 7.1). Pure. */
  private static final class EndpointRules {

    private EndpointRules() {}

    static void check(EndpointSpec endpoint) {
      if (endpoint.getMode() == EndpointSpec.ResolutionMode.DNSRR && Ingress.neededBy(endpoint)) {
        throw Refusal.invalidArgument("EndpointSpec: port published with ingress mode can't be used with dnsrr mode");
      }
      PortConflict.withinSpec(endpoint).ifPresent(conflict -> {
        throw Refusal.invalidArgument(conflict);
      });
    }
  }

  /** Validates reservations and limits (control sheet, 7.1). Pure. */
  private static final class ResourceRules {

    private static final long LEAST_NANO_CPUS = 1_000_000;
    private static final long LEAST_MEMORY_BYTES = 4L << 20;

    private ResourceRules() {}

    static void check(ResourceRequirements requirements) {
      check(requirements.getLimits());
      check(requirements.getReservations());
    }

    private static void check(Resources resources) {
      long cpus = resources.getNanoCpus();
      if (cpus != 0 && cpus < LEAST_NANO_CPUS) {
        throw Refusal.invalidArgument("invalid cpu value " + Amounts.cpus(cpus) + ": Must be at least 0.001");
      }
      long memory = resources.getMemoryBytes();
      if (memory != 0 && memory < LEAST_MEMORY_BYTES) {
        throw Refusal.invalidArgument("invalid memory value " + memory + ": Must be at least 4MiB");
      }
    }
  }

  /** Validates the runtime of a task (control sheet, 7.1). Pure. */
  private static final class RuntimeRules {

    private static final int SHORTEST_KIND = 3;

    private RuntimeRules() {}

    /** @param service name and labels, which templates may use */
    static void check(TaskSpec task, Annotations service) {
      switch (task.getRuntimeCase()) {
        case RUNTIME_NOT_SET -> throw Refusal.invalidArgument("TaskSpec: missing runtime");
        case ATTACHMENT -> throw Refusal.unimplemented("RuntimeSpec: unimplemented runtime in service spec");
        case GENERIC -> checkGeneric(task.getGeneric());
        case CONTAINER -> ContainerRules.check(task, service);
      }
    }

    private static void checkGeneric(GenericRuntimeSpec generic) {
      String kind = generic.getKind();
      if (kind.length() < SHORTEST_KIND) {
        throw Refusal.invalidArgument("Generic runtime: Invalid name \"" + kind + "\"");
      }
      String lower = kind.toLowerCase(Locale.ROOT);
      if (lower.equals("container") || lower.equals("attachment")) {
        throw Refusal.invalidArgument("Generic runtime: \"" + kind + "\" is a reserved name");
      }
      if (!generic.hasPayload()) {
        throw Refusal.invalidArgument("Generic runtime is missing payload");
      }
      if (generic.getPayload().getTypeUrl().isEmpty()) {
        throw Refusal.invalidArgument("Generic runtime is missing payload type");
      }
      if (generic.getPayload().getValue().isEmpty()) {
        throw Refusal.invalidArgument("Generic runtime has an empty payload");
      }
    }
  }
}
