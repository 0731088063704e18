package io.swarmd.network.liveness;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.loop.Timer;
import io.swarmd.model.network.NetworkTraits;
import io.swarmd.model.node.PathFault;
import io.swarmd.model.port.PortRange;
import io.swarmd.network.liveness.FailureDetector.Status;
import io.swarmd.network.state.ClusterNetworks;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Probes the nodes that this one may send traffic to. It has no timer while there are none, and pauses while all of them answer
 * and no traffic flows. Not thread-safe: runs on one loop.
 */
public final class PeerMonitor {

  static final Duration ROUND = Duration.ofMillis(200);

  static final Duration PAUSE = Duration.ofSeconds(5);

  /** Under traffic, it checks for more only after this many rounds. */
  private static final int ROUNDS_AFTER_TRAFFIC = 5;
  private static final int PATHS_PER_ROUND = 32;
  private static final int BEACONS_PER_ROUND = 16;

  /** In rounds. Large probes take most of the bandwidth, and beacons are the most numerous. */
  private static final int LARGE_INTERVAL = 3;
  private static final int BEACON_INTERVAL = 2;

  private final EventLoop loop;
  private final String nodeId;
  private final ProbeTransport transport;
  private final OutgoingTraffic traffic;
  private final FailureDetector small;
  private final FailureDetector large;
  private final FailureDetector beacons;
  private final List<FailureDetector> detectors;
  private final TrafficView view;
  private final PathReport report;
  private Runnable verdictChanged = () -> { };
  private ClusterNetworks state = ClusterNetworks.NOTHING;
  private List<String> ingressAddresses = List.of();
  private ProbePlan plan;
  private boolean planOutdated;
  private boolean running;
  /** The timer that ends the pause, while there is one. */
  private Optional<Timer> pause = Optional.empty();
  private int roundsUntilPause;
  private boolean hasFailedCheck;
  private Verdict verdict = Verdict.NONE;

  /** @param reportChanged called when {@link #brokenPaths} has changed */
  public PeerMonitor(Environment environment, EventLoop loop, String nodeId, ProbeTransport transport, OutgoingTraffic traffic,
      Runnable reportChanged) {
    this.loop = loop;
    this.nodeId = nodeId;
    this.transport = transport;
    this.traffic = traffic;
    LongSupplier random = () -> environment.random().nextLong();
    this.small = new FailureDetector(PATHS_PER_ROUND, 1, random, (to, number) -> transport.send(to, false, number));
    this.large = new FailureDetector(PATHS_PER_ROUND, LARGE_INTERVAL, random, (to, number) -> transport.send(to, true, number));
    this.beacons =
        new FailureDetector(BEACONS_PER_ROUND, BEACON_INTERVAL, random, (to, number) -> transport.send(to, false, number));
    this.detectors = List.of(small, large, beacons);
    this.view = new TrafficView(nodeId);
    this.report = new PathReport(loop, reportChanged);
    this.plan = new ProbePlan(nodeId, state, ingressAddresses, Map.of());
  }

  /** Sets the callback for when {@link #view} may have changed. */
  public void onVerdictChange(Runnable action) {
    verdictChanged = action;
  }

  /** @param ownAddresses of this node in the ingress network */
  public void update(ClusterNetworks latest, List<String> ownAddresses) {
    planOutdated |= latest != state || !ownAddresses.equals(ingressAddresses);
    state = latest;
    ingressAddresses = ownAddresses;
    if (planOutdated && !running) {
      running = true;
      loop.schedule(ROUND, this::runRound);
    } else if (planOutdated && pause.isPresent()) {
      endPause();
      loop.schedule(ROUND, this::runRound);
    }
  }

  /**
   * Returns the state without the targets to avoid; the same instance while nothing changes.
   *
   * @param ownPorts the published ports that have a serving task on this node
   */
  public ClusterNetworks view(Set<PortRange> ownPorts) {
    return view.of(state, verdict, ownPorts);
  }

  /** Returns the lasting faults of paths to ready nodes, by node id. Thread-safe. */
  public Map<String, PathFault> brokenPaths() {
    return report.lasting();
  }

  private void runRound() {
    try {
      transport.receive().forEach(reply -> detectors.forEach(detector -> detector.onReply(reply)));
      if (isSettled() && isWithoutTraffic()) {
        traffic.onNextPacket(() -> loop.execute(this::resume));
        pause = Optional.of(loop.schedule(PAUSE, this::resume));
      } else {
        probe();
      }
    } finally {
      running = !plan.isEmpty();
      if (!running) {
        release();
      } else if (pause.isEmpty()) {
        // Counted from now, so that replies have a whole round however late this one was.
        loop.schedule(ROUND, this::runRound);
      }
    }
  }

  private boolean isSettled() {
    return !planOutdated && !hasFailedCheck && small.isSettled() && large.isSettled() && beacons.isSettled();
  }

  private boolean isWithoutTraffic() {
    if (roundsUntilPause == 0 && traffic.hasFlowed()) {
      roundsUntilPause = ROUNDS_AFTER_TRAFFIC;
    }
    return roundsUntilPause == 0;
  }

  private void resume() {
    if (pause.isPresent()) {
      endPause();
      runRound();
    }
  }

  private void endPause() {
    pause.ifPresent(Timer::cancel);
    pause = Optional.empty();
    detectors.forEach(FailureDetector::makeAllDue);
  }

  private void release() {
    transport.release();
    traffic.release();
  }

  private void probe() {
    roundsUntilPause = Math.max(0, roundsUntilPause - 1);
    boolean changed = planOutdated;
    if (planOutdated) {
      planOutdated = false;
      plan = new ProbePlan(nodeId, state, ingressAddresses, plan.sources());
      small.update(plan.smallPackets());
      large.update(plan.largePackets());
      beacons.update(plan.beacons());
    }
    for (FailureDetector detector : detectors) {
      changed |= detector.runRound();
    }
    if (changed) {
      updateVerdict();
    }
  }

  private void updateVerdict() {
    Map<Check, Status> statuses = new HashMap<>(beacons.statuses());
    statuses.values().removeIf(status -> status != Status.FAILED);
    statuses.putAll(small.statuses());
    statuses.putAll(large.statuses());
    hasFailedCheck = statuses.containsValue(Status.FAILED);
    Verdict latest = new Verdict(Map.copyOf(statuses), state.ingress().filter(NetworkTraits::tunnelled).isPresent());
    if (!latest.equals(verdict)) {
      verdict = latest;
      verdictChanged.run();
    }
    report.update(verdict.faults(), state);
  }

  /** Stops probing until the next update. */
  public void stop() {
    update(ClusterNetworks.NOTHING, List.of());
    release();
  }
}
