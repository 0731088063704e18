package io.swarmd.stacks.verify;

import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.DeployFailure;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.port.UnavailablePorts;
import io.swarmd.stacks.revision.ServiceTasks;
import io.swarmd.stacks.revision.Specs;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.Optional;
import java.util.function.Consumer;

/** Fails a deploy if no node can take a published port of a service, or serve its routes (docs/reference/data-plane.md, 4.3). */
public final class NodePortCheck {

  /** The program that has the port may be stopping. Nodes try again every 2 s. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final Consumer<Instant> wakeAt;
  private Optional<Instant> deadline = Optional.empty();

  NodePortCheck(Consumer<Instant> wakeAt) {
    this.wakeAt = wakeAt;
  }

  /** What the nodes' reports show now. Nodes report only ports that are already published, and their tunnel's. */
  public static Optional<DeployFailure> failure(ServiceSpec spec, StoreView view) {
    if (!VolumeWriter.isActive(spec)) {
      return Optional.empty();
    }
    String name = Specs.name(spec);
    Optional<String> ofPorts = spec.getEndpoint().getPortsCount() == 0 ? Optional.empty()
        : UnavailablePorts.onAllNodes(spec, view.all(Table.NODE), EnumSet.allOf(UnavailablePorts.Holder.class));
    return ofPorts.or(() -> ProxyCheck.obstacle(spec, view))
        .map(why -> DeployFailure.newBuilder().setReason(DeployFailure.Reason.NOT_CONVERGED).setService(name)
            .setMessage("service " + name + " is unreachable: " + why).build());
  }

  /** For a service whose tasks run. Empty if some node has each of its ports. */
  Optional<Verdict> untilReady(ServiceTasks tasks, Instant now) {
    return afterReady(tasks, now).<Verdict>map(Verdict.Failed::new)
        .or(() -> deadline.map(_ -> new Verdict.Waiting("waiting, as no node can take a published port or run a proxy")));
  }

  /** The new ports of versions that overlap are published only with the switch of the traffic. */
  Optional<DeployFailure> afterReady(ServiceTasks tasks, Instant now) {
    Optional<DeployFailure> failure = failure(tasks.service().getSpec(), tasks.view());
    deadline = failure.isEmpty() ? Optional.empty() : Optional.of(deadline.orElse(now.plus(GRACE)));
    if (deadline.filter(now::isBefore).isEmpty()) {
      return failure;
    }
    wakeAt.accept(deadline.get());
    return Optional.empty();
  }
}
