package io.swarmd.swarmd.manager;

import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.swarmd.allocator.AllocatorSettings;
import io.swarmd.backups.BackupsFeature;
import io.swarmd.ca.service.NodeCertificateService;
import io.swarmd.controlapi.data.VolumeNodes;
import io.swarmd.controlapi.forward.LeaderChannels;
import io.swarmd.controlapi.forward.LeaderProxy;
import io.swarmd.controlapi.forward.Port;
import io.swarmd.controlapi.health.HealthService;
import io.swarmd.dispatcher.image.ImageCalls;
import io.swarmd.dispatcher.secret.SecretProvider;
import io.swarmd.history.SwarmHistory;
import io.swarmd.history.segment.MemoryFiles;
import io.swarmd.identity.tls.NodeIdentity;
import io.swarmd.identity.transport.HostAndPort;
import io.swarmd.loop.Environment;
import io.swarmd.loop.Metrics;
import io.swarmd.orchestrator.image.ImagesOnNodes;
import io.swarmd.orchestrator.schedule.TaskCommands;
import io.swarmd.store.ReplicatedLog;
import io.swarmd.store.Store;
import io.swarmd.store.Transaction;
import io.swarmd.store.group.ManagerGroup;
import io.swarmd.store.image.ImageLookup;
import io.swarmd.store.local.LocalStore;
import io.swarmd.store.stack.TaskProbes;
import io.swarmd.swarmd.failure.CleanupStack;
import io.swarmd.volumes.DriverControllers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A manager without files and ports: it uses a given log, and serves the program that contains it. It makes the same decisions as
 * a {@link Manager}, because it has the same parts.
 */
public final class MemoryManager implements AutoCloseable {

  private static final int STOP_SECONDS = 8;

  /**
   * The environment of an embedded manager.
   *
   * @param log for its store; closed with this manager
   * @param group the managers, including this one
   * @param others the channels to the leader
   * @param server for all services, once the callers are authenticated; not built yet
   */
  public record Connections(ReplicatedLog log, ManagerGroup group, LeaderChannels others, ServerBuilder<?> server) {}

  /** Writes the objects of a new cluster, other than its networks. */
  public interface InitialObjects extends Consumer<Transaction> {}

  private final OwnedLoops loops;
  private final ReplicatedLog log;
  private final LocalStore store;
  private final ManagerParts parts;
  private final Leadership leadership;
  private final Server server;

  /**
   * Starts the manager; it serves when this returns.
   *
   * @param initialObjects writes the required objects into an empty store
   * @param onLeading called each time this manager leads and has started all of the leader's parts
   */
  public MemoryManager(Environment environment, NodeIdentity identity, Connections connections, InitialObjects initialObjects,
      Runnable onLeading) {
    CleanupStack undo = new CleanupStack();
    try {
      loops = undo.keep(new OwnedLoops(environment));
      log = undo.keep(connections.log());
      store = undo.keep(LocalStore.start(environment, log, Metrics.NONE));
      parts = undo.keep(new ManagerParts(environment, loops, Metrics.NONE, store, connections.group(), store::readBarrier,
          new ManagerParts.Self(identity, new HostAndPort("127.0.0.1", 0), AllocatorSettings.DEFAULTS,
              NodeCertificateService.LATE_RENEWAL, SecretProvider.NONE), BackupsFeature.withoutStorage(), VolumeNodes.NONE,
          TaskProbes.NONE, ImageLookup.NONE, ImageCalls.NONE, Optional.empty(),
          SwarmHistory.Storage.of(new MemoryFiles(), connections.others()), connections.others()));
      List<Leadership.Part> leading = new ArrayList<>(
          parts.leaderParts(DriverControllers.NONE, TaskCommands.NONE, ImagesOnNodes.NONE));
      leading.add(new Leadership.Part("news", term -> {
        onLeading.run();
        return () -> {};
      }));
      leadership = undo.keep(new Leadership(environment, store,
          () -> store.update(transaction -> writeMissing(transaction, initialObjects, environment.random())), leading));
      ServerInterceptor proxy = new LeaderProxy(Port.CONTROL_SOCKET, loops, store, connections.group(), connections.others());
      services().forEach(service -> connections.server().addService(ServerInterceptors.intercept(service,
          parts.accessWithAuthors(), proxy)));
      server = connections.server().build().start();
    } catch (IOException failed) {
      undo.all();
      throw new UncheckedIOException(failed);
    } catch (RuntimeException | Error failed) {
      undo.all();
      throw failed;
    }
  }

  private static Void writeMissing(Transaction transaction, InitialObjects initialObjects, RandomGenerator random) {
    if (transaction.version() == 0) {
      initialObjects.accept(transaction);
      FirstNetworks.writeIngress(transaction, random);
      FirstNetworks.writePredefined(transaction, random);
    }
    return null;
  }

  private List<BindableService> services() {
    HealthService health = new HealthService(HealthService.RAFT);
    health.set(HealthService.RAFT, true);
    List<BindableService> all = new ArrayList<>(parts.services());
    all.add(health);
    return all;
  }

  /** Its copy of the cluster's objects. */
  public Store store() {
    return store;
  }

  /** Stops the leader's parts, the calls and the log; the log's content is kept for the next start. */
  @Override
  public void close() {
    leadership.stop().orTimeout(STOP_SECONDS, TimeUnit.SECONDS).exceptionally(late -> null).join();
    parts.closeStreams();
    server.shutdownNow();
    log.close();
    store.close();
    try {
      server.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    parts.close();
    loops.close();
  }
}
