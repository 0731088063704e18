package io.swarmd.dockerapi;

import io.grpc.Channel;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.dockerapi.access.AccessCheck;
import io.swarmd.dockerapi.access.KnownPolicy;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.dependency.Configs;
import io.swarmd.dockerapi.dependency.Secrets;
import io.swarmd.dockerapi.event.EventLog;
import io.swarmd.dockerapi.event.EventRoutes;
import io.swarmd.dockerapi.http.CrossOriginGuard;
import io.swarmd.dockerapi.http.FrontHandler;
import io.swarmd.dockerapi.http.HttpEndpoint;
import io.swarmd.dockerapi.http.HttpEndpoint.Listener;
import io.swarmd.dockerapi.http.Limits;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.image.BuiltImages;
import io.swarmd.dockerapi.image.ImageDigests;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.dockerapi.local.Passage;
import io.swarmd.dockerapi.local.TaskProxy;
import io.swarmd.dockerapi.local.ViewerRoutes;
import io.swarmd.dockerapi.local.VolumePruning;
import io.swarmd.dockerapi.local.WithoutEngine;
import io.swarmd.dockerapi.log.LogRoutes;
import io.swarmd.dockerapi.login.CallGateway;
import io.swarmd.dockerapi.login.Logins;
import io.swarmd.dockerapi.network.Networks;
import io.swarmd.dockerapi.node.Nodes;
import io.swarmd.dockerapi.service.Services;
import io.swarmd.dockerapi.swarm.ManagerGate;
import io.swarmd.dockerapi.swarm.NodeGate;
import io.swarmd.dockerapi.swarm.NodeLife;
import io.swarmd.dockerapi.swarm.Swarm;
import io.swarmd.dockerapi.system.Program;
import io.swarmd.dockerapi.system.SystemRoutes;
import io.swarmd.dockerapi.task.Tasks;
import io.swarmd.dockerapi.volume.VolumeRemoval;
import io.swarmd.dockerapi.volume.Volumes;
import io.swarmd.proto.AuditReporter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves the Docker Engine API of one node while the node runs, also outside a cluster, so that it can create or join one. */
public final class EngineApi implements AutoCloseable {

  private final HttpEndpoint endpoint;
  private final EventLog events;
  private final KnownPolicy policy;

  private EngineApi(HttpEndpoint endpoint, EventLog events, KnownPolicy policy) {
    this.policy = policy;
    this.endpoint = endpoint;
    this.events = events;
  }

  /**
   * Starts the server.
   *
   * @param engine answers requests about this node's own containers
   * @throws IOException when it cannot listen on one of the addresses
   */
  public static EngineApi start(List<Listener> listeners, Program program, NodeLife life,
      LocalEngine engine) throws IOException {
    NodeLife node = new NodeGate(life);
    Managers own = ManagerGate.managers(node);
    Managers awaited = ManagerGate.awaitingStart(node);
    Managers managers = awaited.forUsers();
    EventLog events = EventLog.start(own, node::nextChange);
    KnownPolicy policy = KnownPolicy.start(node, Path.of(program.stateDirectory()));
    try {
      Map<String, String> headers = SystemRoutes.headers(program);
      OwnAudit audit = new OwnAudit(node);
      Logins logins = new Logins(own, audit);
      AccessCheck check = new AccessCheck(policy, audit, logins, new CallGateway(awaited)::handle,
          List.of(new TaskProxy(engine, managers)::handle, new Passage(engine, node)::handle),
          new TaskProxy(LocalEngine.hidden(), managers)::handle,
          new FrontHandler(forOthers(program, node, managers, events, engine, policy), headers, Limits.USUAL),
          new FrontHandler(forViewerSocket(program, node, managers, events, engine.viewed(), policy), headers, Limits.USUAL));
      List<Listener> withTokens = listeners.stream()
          .map(listener -> listener instanceof Listener.Tls tls ? new Listener.TlsOrToken(tls, policy::isTlsOpen) : listener)
          .toList();
      return new EngineApi(HttpEndpoint.start(withTokens, forAdmins(program, node, managers, events, engine), headers,
          new CrossOriginGuard(), logins, check), events, policy);
    } catch (IOException | RuntimeException failure) {
      events.close();
      policy.close();
      throw failure;
    }
  }

  private static Routes forAdmins(Program program, NodeLife node, Managers managers, EventLog events, LocalEngine engine) {
    Routes routes = new Routes();
    new SystemRoutes(program, node, engine).routes(routes);
    new Networks(managers, engine, node::overlayMembers).routes(routes);
    new Swarm(node, managers, events::catchUp).routes(routes);
    BuiltImages built = new BuiltImages();
    new ImageDigests(node, managers, engine, built).routes(routes);
    new EventRoutes(events, engine).routes(routes);
    new VolumePruning(engine, node::keepsVolume).routes(routes);
    new VolumeRemoval(managers, engine, node::keepsVolume).routes(routes);
    return withObjects(routes, managers, engine, built);
  }

  /** @param engine is asked about registries alone; all other routes have a hidden one */
  private static Routes forOthers(Program program, NodeLife node, Managers managers, EventLog events, LocalEngine engine,
      KnownPolicy policy) {
    Routes routes = new Routes();
    LocalEngine hidden = LocalEngine.hidden();
    new Networks(managers, hidden).routes(routes);
    new SystemRoutes(program, node, hidden).routes(routes);
    ImageDigests.registryOnlyRoutes(routes, engine);
    new EventRoutes(events, hidden, policy::rightsOfLimited).routes(routes);
    return withObjects(routes, managers, hidden, new BuiltImages());
  }

  /** The owner of this machine has opened that socket, so it shows the machine's containers too. */
  private static Routes forViewerSocket(Program program, NodeLife node, Managers managers, EventLog events, LocalEngine viewed,
      KnownPolicy policy) {
    Routes routes = new Routes();
    new Networks(managers, viewed).routes(routes);
    new SystemRoutes(program, node, viewed).routes(routes);
    new EventRoutes(events, viewed, policy::rightsOfLimited).routes(routes);
    new ViewerRoutes(viewed).routes(routes);
    return withObjects(routes, managers, viewed, new BuiltImages());
  }

  private static Routes withObjects(Routes routes, Managers managers, LocalEngine engine, BuiltImages built) {
    new Services(managers, built).routes(routes);
    new LogRoutes(managers).routes(routes);
    new Tasks(managers).routes(routes);
    new Nodes(managers).routes(routes);
    new Secrets(managers).routes(routes);
    new Configs(managers).routes(routes);
    new Volumes(managers, engine).routes(routes);
    WithoutEngine.routes(routes, engine);
    return routes;
  }

  @Override
  public void close() {
    endpoint.close();
    events.close();
    policy.close();
  }

  /** Reports to the manager that this node has at the moment; without one a report is lost. */
  private static final class OwnAudit implements AuditReporter {

    private final NodeLife node;
    private Optional<Channel> manager = Optional.empty();
    private AuditReporter reporter = NONE;

    OwnAudit(NodeLife node) {
      this.node = node;
    }

    @Override
    public void report(AuditEvent event) {
      reporter().report(event);
    }

    private synchronized AuditReporter reporter() {
      Optional<Channel> now = node.standing().managers();
      if (!now.equals(manager)) {
        manager = now;
        reporter = now.map(AuditReporter::to).orElse(NONE);
      }
      return reporter;
    }
  }
}
