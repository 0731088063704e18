package io.swarmd.simulation.cluster;

import io.swarmd.alerts.AlertsFeature;
import io.swarmd.alerts.StatusBoard;
import io.swarmd.allocator.AllocatorSettings;
import io.swarmd.allocator.key.NetworkKeyRotation;
import io.swarmd.api.v1.CommandEnd;
import io.swarmd.api.v1.TaskCommand;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.backups.swarm.BackupKeepers;
import io.swarmd.backups.volume.BackupNodes;
import io.swarmd.backups.volume.Repositories;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.dispatcher.Dispatcher;
import io.swarmd.dispatcher.usage.UsageTracker;
import io.swarmd.identity.external.ExternalAuthorities;
import io.swarmd.leader.ImageCopiesFeature;
import io.swarmd.leader.LeaderLoop;
import io.swarmd.leader.StatusSource;
import io.swarmd.leader.data.HomesFeature;
import io.swarmd.leader.evacuation.EvacuationsFeature;
import io.swarmd.loop.Metrics;
import io.swarmd.loop.SharedLoop;
import io.swarmd.routes.RoutesFeature;
import io.swarmd.routes.certificate.HostAuthorities;
import io.swarmd.simulation.certificate.SimulatedIssuer;
import io.swarmd.simulation.machine.ProcessEnvironment;
import io.swarmd.simulation.observe.Observer;
import io.swarmd.simulation.storage.SimulatedImages;
import io.swarmd.stacks.StacksFeature;
import io.swarmd.store.Store;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageCopies;
import io.swarmd.volumes.DriverControllers;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Starts and stops the leader's components on one manager, as the daemon does. */
final class Leadership {

  private final ProcessEnvironment environment;
  private final Store store;
  private final ManagerGroup group;
  private final String nodeId;
  private final Observer observer;
  private final List<LeaderLoop> loops;
  private final ImageCopies imageCopies = new ImageCopies();
  private final StatusSource statuses;
  private final Deque<Runnable> stops = new ArrayDeque<>();
  private Optional<Long> term = Optional.empty();
  private Optional<Dispatcher> dispatcher = Optional.empty();

  Leadership(ProcessEnvironment environment, Store store, ManagerGroup group, String nodeId, DriverControllers drivers,
      HostAuthorities hosts, SimulatedImages images, BackupKeepers keepers,
      BackupNodes volumes, Repositories repositories, VolumeNodes volumeNodes, UsageTracker usage, StacksFeature stacks,
      Observer observer) {
    this.environment = environment;
    this.store = store;
    this.group = group;
    this.nodeId = nodeId;
    this.observer = observer;
    Secrets secrets = new Secrets(environment.random());
    RoutesFeature routes = new RoutesFeature(hosts, usage.proxies());
    BackupsFeature backups = BackupsFeature.simulated(volumes, repositories, keepers, secrets)
        .restoringWith(stacks.restorer(environment, Runnable::run));
    HomesFeature homes = new HomesFeature(volumeNodes);
    StatusBoard board = new StatusBoard(List.of(routes, backups, homes, stacks), imageCopies);
    this.statuses = board.source(environment, store, group);
    this.loops = LeaderLoop.all(environment, new SharedLoop(environment, "loops"), group, new LeaderLoop.Settings(
        secrets, NetworkKeyRotation.PERIOD, SimulatedIssuer::of,
        ExternalAuthorities.unreachable(), AllocatorSettings.DEFAULTS,
        drivers.whileLeading(store), this::runCommand, usage, usage.requests(), images.from(nodeId), stacks.activity()),
        List.of(routes, backups, homes, stacks, new AlertsFeature(observer::webhookIsCalled, board),
            new ImageCopiesFeature(images::call, secrets, imageCopies), new EvacuationsFeature(imageCopies),
            backups.ofImages(imageCopies)));
    store.onLeadership(environment.newLoop("leadership"), this::changed);
  }

  /** Simulated tasks have no programs, so each command ends at once, and only {@code false} fails. */
  private CompletableFuture<CommandEnd> runCommand(String taskId, String job, TaskCommand command) {
    observer.commandRuns(taskId, job);
    int code = command.getWordsList().contains("false") ? 1 : 0;
    return CompletableFuture.completedFuture(CommandEnd.newBuilder().setExitCode(code).build());
  }

  ImageCopies imageCopies() {
    return imageCopies;
  }

  StatusSource statuses() {
    return statuses;
  }

  Optional<Dispatcher> dispatcher() {
    return dispatcher;
  }

  private void changed(Optional<Long> leading) {
    if (leading.equals(term)) {
      return;
    }
    while (!stops.isEmpty()) {
      stops.pop().run();
    }
    term = leading;
    leading.ifPresent(this::start);
  }

  private void start(long won) {
    startDispatcher(won);
    for (LeaderLoop loop : loops) {
      stops.push(loop.start(observer.storeOf(loop.name(), store), won, Metrics.NONE));
    }
  }

  private void startDispatcher(long won) {
    Dispatcher started =
        new Dispatcher(environment, observer.storeOf("dispatcher", store), group, won, nodeId, Metrics.NONE);
    started.start();
    dispatcher = Optional.of(started);
    stops.push(() -> {
      dispatcher = Optional.empty();
      started.close();
    });
  }
}
