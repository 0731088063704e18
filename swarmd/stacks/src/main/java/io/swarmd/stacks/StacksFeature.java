package io.swarmd.stacks;

import io.grpc.BindableService;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.controlapi.call.Author;
import io.swarmd.controlapi.call.ManagerContext;
import io.swarmd.controlapi.data.RevisionRestorer;
import io.swarmd.controlapi.data.VolumeInventory;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.ManagerFeature;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.rollout.RequestCounts;
import io.swarmd.stacks.apply.DeployLoop;
import io.swarmd.stacks.deploy.Deployment;
import io.swarmd.stacks.deploy.UploadedData;
import io.swarmd.stacks.plan.Planner;
import io.swarmd.stacks.restore.ManifestRestorer;
import io.swarmd.stacks.revision.StackView;
import io.swarmd.stacks.verify.BaselineRecorder;
import io.swarmd.stacks.verify.Baselines;
import io.swarmd.stacks.verify.ReadinessLoop;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.stack.DeployActivity;
import io.swarmd.store.stack.StoredStacks;
import io.swarmd.store.stack.TaskProbes;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The deploys and revisions of stacks.
 *
 * @param advice the scheduler's warnings about a service
 * @param authors learns for whom a deploy writes
 */
public record StacksFeature(Store store, DeployActivity activity, ImageLookup images, TaskProbes probes, RequestCounts counts,
    VolumeNodes volumes, BiFunction<Service, StoreView, List<String>> advice, Author.Listener authors) implements ManagerFeature {

  @Override
  public List<LeaderLoop> loops(Environment environment, ManagerGroup managers) {
    Baselines baselines = new Baselines(probes, counts, environment.newLoop("baselines"));
    return List.of(new LeaderLoop(ReadinessLoop.NAME, environment, () -> new ReadinessLoop(baselines)),
        new LeaderLoop(BaselineRecorder.NAME, environment, () -> new BaselineRecorder(baselines)),
        new LeaderLoop(DeployLoop.NAME, environment, () -> new DeployLoop(environment, store, probes, counts, authors)));
  }

  @Override
  public List<BindableService> services(ManagerContext manager) {
    return List.of(service(manager));
  }

  public StacksService service(ManagerContext manager) {
    Environment environment = manager.environment();
    EventLoop loop = environment.newLoop("stack-plans");
    VolumeInventory withoutBackups = new VolumeInventory(environment, store, manager.managers(), volumes, (_, _) -> "");
    return new StacksService(manager, activity,
        new Planner.Parts(environment, images, new Baselines(probes, counts, loop), advice),
        new Deployment.Parts(manager, images, withoutBackups, new UploadedData(environment, loop)));
  }

  /** @param workers threads that may block */
  public RevisionRestorer restorer(Environment environment, Executor workers) {
    Baselines baselines = new Baselines(probes, counts, environment.newLoop("stack-restores"));
    return new ManifestRestorer(new Planner.Parts(environment, images, baselines, advice), store, workers, authors);
  }

  @Override
  public Stream<ObjectStatus> statuses(StoreView all, StoreView visible, Instant now) {
    return StoredStacks.all(all).filter(history -> !StoredStacks.services(visible, history.getStack()).isEmpty())
        .flatMap(history -> DeployStatuses.of(new StackView(all, history.getStack())).stream());
  }
}
