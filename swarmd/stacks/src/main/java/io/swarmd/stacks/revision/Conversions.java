package io.swarmd.stacks.revision;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployStep;
import io.swarmd.api.v1.StackRevision;
import io.swarmd.store.rules.ServiceTraits;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which changes may convert the data of a stack, so that the version before cannot use it. Pure. */
public final class Conversions {

  private Conversions() {}

  /** Whether the revision has started another image or command, or a job, in a stack with data. */
  public static boolean mayHaveHappened(StackView stack, StackRevision revision) {
    Map<String, ServiceSpec> before = stack.specs(revision.getBase());
    Map<String, ServiceSpec> after = stack.specs(revision.getNumber());
    boolean hasData = before.values().stream().anyMatch(spec -> ServiceTraits.writtenMount(spec).isPresent());
    return hasData && revision.getStepsList().stream().filter(DeployStep::hasStartedAt).map(DeployStep::getName)
        .filter(after::containsKey).anyMatch(name -> runsOtherCode(Optional.ofNullable(before.get(name)), after.get(name)));
  }

  private static boolean runsOtherCode(Optional<ServiceSpec> old, ServiceSpec next) {
    return Specs.isJob(next) || !old.map(Conversions::code).equals(Optional.of(code(next)));
  }

  private static List<Object> code(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    return List.of(Specs.image(spec), container.getCommandList(), container.getArgsList());
  }
}
