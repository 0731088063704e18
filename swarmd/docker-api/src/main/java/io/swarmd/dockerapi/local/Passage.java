package io.swarmd.dockerapi.local;

import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.http.Target;
import io.swarmd.dockerapi.swarm.NodeLife;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Forwards requests about containers and images to the Engine of this node. Bodies are streamed unless they may need a change.
 * While no Engine answers, {@link WithoutEngine} handles them.
 */
public final class Passage extends Handler.Abstract {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final LocalEngine engine;
  private final EngineRequests requests;
  private final Predicate<Request> intercepted;
  private final BooleanSupplier startingContainers;
  private final Routes local = new Routes();

  public Passage(LocalEngine engine) {
    this(engine, network -> Optional.empty());
  }

  /** @param node has the networks of the cluster */
  public Passage(LocalEngine engine, NodeLife node) {
    this(engine, new NetworkedContainers(engine, node::admit, new PodmanNetworks(engine, node::enter)),
        new VolumePruning(engine, node::keepsVolume)::intercepts, node::isStartingContainers);
  }

  /**
   * @param cluster copies a network to the Engine, by id or name, and returns its name; empty when the cluster does not have it
   */
  public Passage(LocalEngine engine, Function<String, Optional<String>> cluster) {
    this(engine, new NetworkedContainers(engine, cluster), _ -> false, () -> false);
  }

  private Passage(LocalEngine engine, NetworkedContainers containers, Predicate<Request> intercepted,
      BooleanSupplier startingContainers) {
    this.startingContainers = startingContainers;
    this.intercepted = intercepted;
    this.engine = engine;
    this.requests = new EngineRequests(engine, containers);
    WithoutEngine.routes(local, engine);
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    Target target = Target.of(request);
    if (!local.has(request.getMethod(), target.path()) || intercepted.test(request)) {
      return false;
    }
    Optional<EngineExchange> connected = engine.connect();
    if (connected.isEmpty()) {
      return false;
    }
    // Docker starts the containers with a restart policy before it answers.
    while (target.path().startsWith("/containers") && startingContainers.getAsBoolean()) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    new Relay(connected.get(), engine::remember, "the Engine of this node")
        .forward(request, () -> requests.prepare(request), response, callback);
    return true;
  }
}
