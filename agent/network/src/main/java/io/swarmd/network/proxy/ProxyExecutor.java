package io.swarmd.network.proxy;

import io.swarmd.agent.exec.ForwardingController;
import io.swarmd.agent.exec.TaskController;
import io.swarmd.agent.exec.TaskDependencies;
import io.swarmd.agent.exec.TaskExecutor;
import io.swarmd.agent.exec.TemporaryFailure;
import io.swarmd.agent.process.ProcessExecutor;
import io.swarmd.api.Node;
import io.swarmd.api.NodeDescription;
import io.swarmd.api.Task;
import io.swarmd.api.v1.ReportProxyChecksRequest;
import io.swarmd.api.v1.ReportProxyChecksResponse;
import io.swarmd.api.v1.TaskCounters;
import io.swarmd.loop.FailureCause;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.task.ShownTask;
import io.swarmd.model.task.TaskStates;
import io.swarmd.model.time.WireTime;
import io.swarmd.network.NodeNetworks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs proxies as processes, even on nodes with an Engine, and delegates all other tasks. Like any process, a proxy outlives the
 * daemon.
 */
public final class ProxyExecutor implements TaskExecutor {

  private static final Logger log = LoggerFactory.getLogger(ProxyExecutor.class);

  private static final Path RUNTIME_DIR = Path.of("/run/swarmd/doors");

  private final TaskExecutor others;
  private final NodeNetworks networks;
  private final Path records;
  private final HaproxyDetector detector = new HaproxyDetector();
  private final OutdatedProxies outdated = new OutdatedProxies();
  /** Opened for the first proxy. */
  private Optional<ProcessExecutor> processes = Optional.empty();

  /** @param records a directory for the proxies' processes alone */
  public ProxyExecutor(TaskExecutor others, NodeNetworks networks, Path records) {
    this.others = others;
    this.networks = networks;
    this.records = records;
  }

  @Override
  public CompletableFuture<NodeDescription> describe() {
    return others.describe()
        .thenApplyAsync(node -> outdated.addTo(detector.detect().addTo(node), Instant.now()), Thread::startVirtualThread);
  }

  @Override
  public TaskController controller(Task task, TaskDependencies dependencies) {
    if (!RouteProxy.is(task)) {
      return others.controller(task, dependencies);
    }
    ProxyFiles files = new ProxyFiles(RUNTIME_DIR.resolve(task.getId()));
    Task process = asProcess(task, files);
    Task.Builder fastStop = process.toBuilder();
    fastStop.getSpecBuilder().getContainerBuilder().setStopGracePeriod(WireTime.span(ShownTask.GRACE));
    return new ProxyController(task, processes().controller(process, dependencies),
        () -> processes().controller(fastStop.build(), dependencies), files);
  }

  /** The proxy joins its other networks later. */
  private static Task asProcess(Task task, ProxyFiles files) {
    Task.Builder process = task.toBuilder().clearLogDriver().clearNetworks().addAllNetworks(
        task.getNetworksList().stream().filter(attachment -> NetworkTraits.ingress(attachment.getNetwork())).toList());
    process.getSpecBuilder().getContainerBuilder().clearArgs().clearCommand()
        .addAllCommand(files.command());
    return process.build();
  }

  private synchronized ProcessExecutor processes() {
    try {
      if (processes.isEmpty()) {
        processes = Optional.of(ProcessExecutor.open(records, Optional.of(networks)));
      }
      return processes.orElseThrow();
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }

  @Override
  public void configure(Node node) {
    others.configure(node);
  }

  @Override
  public void sweep(Set<String> knownTaskIds) {
    if (ProcessExecutor.hasTasks(records)) {
      processes().sweep(knownTaskIds);
    }
    others.sweep(knownTaskIds);
  }

  @Override
  public void close() {
    others.close();
  }

  /** A proxy has started when it has all routes, so it gets no connection before. */
  private final class ProxyController extends ForwardingController {
    private final Supplier<TaskController> fastStop;
    private final ProxyFiles files;
    private final CheckReporter checks;
    private volatile ProxyFeeder feeder;
    private volatile Task task;

    /** @param fastStop controls the same process with a short grace period */
    ProxyController(Task task, TaskController process, Supplier<TaskController> fastStop, ProxyFiles files) {
      super(process);
      this.task = task;
      this.fastStop = fastStop;
      this.files = files;
      this.checks = new CheckReporter(task.getId());
      this.feeder = new ProxyFeeder(task, networks, files.directory(), checks);
    }

    @Override
    public void update(Task latest) {
      task = latest;
      feeder.update(latest);
    }

    @Override
    public CompletableFuture<Void> prepare() {
      return writeConfig().thenCompose(_ -> controller.prepare());
    }

    /** If HAProxy is missing, the task waits until it is installed. */
    private CompletableFuture<Void> writeConfig() {
      return CompletableFuture.runAsync(() -> {
        detector.detect().problem("this node").ifPresent(problem -> {
          throw new TemporaryFailure(problem);
        });
        try {
          files.write();
        } catch (IOException unwritable) {
          throw new TemporaryFailure("cannot write " + files.directory() + ": " + unwritable.getMessage());
        }
      }, Thread::startVirtualThread);
    }

    @Override
    public CompletableFuture<Void> start() {
      return startAndFeed(controller::start);
    }

    @Override
    public boolean canRestart() {
      return controller.canRestart();
    }

    @Override
    public CompletableFuture<Void> restart() {
      feeder.close();
      feeder = new ProxyFeeder(task, networks, files.directory(), checks);
      warnWithoutRoutes();
      return startAndFeed(controller::restart);
    }

    private void warnWithoutRoutes() {
      Runnable unsubscribe = networks.subscribe(state -> {
        if (state.proxy().config().isEmpty()) {
          log.warn("the proxy waits for a manager: private keys and passwords of routes are not stored on this node");
        }
      });
      unsubscribe.run();
    }

    private CompletableFuture<Void> startAndFeed(Supplier<CompletableFuture<Void>> start) {
      return writeConfig().thenCompose(_ -> start.get()).thenCompose(_ -> {
        CompletableFuture<Void> ended = watched();
        return feeder.start().acceptEither(ended, _ -> { }).whenComplete((_, _) -> ended.cancel(false));
      });
    }

    @Override
    public CompletableFuture<Void> awaitEnd() {
      CompletableFuture<Void> ended = watched();
      var _ = feeder.start();
      outdated.watch(task.getId(), files);
      return ended;
    }

    /** The agent cancels the wait with each update of the task, and repeats it after a temporary failure. */
    private CompletableFuture<Void> watched() {
      CompletableFuture<Void> ended = controller.awaitEnd();
      var _ = ended.whenComplete((_, failure) -> {
        if (!ended.isCancelled() && (failure == null || !(FailureCause.of(failure) instanceof TemporaryFailure))) {
          feeder.close();
        }
      });
      return ended;
    }

    /** A proxy must not delay its node's shutdown by an hour. */
    @Override
    public CompletableFuture<Void> shutdown() {
      feeder.close();
      outdated.forget(task.getId());
      if (!TaskStates.wanted(task)) {
        return controller.shutdown();
      }
      TaskController once = fastStop.get();
      controller.close();
      return once.shutdown().whenComplete((_, _) -> once.close());
    }

    @Override
    public CompletableFuture<Void> remove() {
      feeder.close();
      return controller.remove().thenRunAsync(() -> {
        try {
          files.delete();
        } catch (IOException left) {
          throw new UncheckedIOException(left);
        }
      }, Thread::startVirtualThread);
    }

    @Override
    public void reportChecksTo(Function<ReportProxyChecksRequest, CompletableFuture<ReportProxyChecksResponse>> leader) {
      checks.sendTo(leader);
    }

    @Override
    public Optional<TaskCounters> counters() {
      Optional<TaskCounters> used = controller.counters();
      return feeder.counters().map(proxy -> used.orElse(TaskCounters.getDefaultInstance()).toBuilder().setDoor(proxy).build())
          .or(() -> used);
    }

    @Override
    public void close() {
      feeder.close();
      outdated.forget(task.getId());
      controller.close();
    }
  }
}
