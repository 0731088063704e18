package io.swarmd.simulation;

import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.simulation.cluster.Cluster;
import io.swarmd.simulation.cluster.SimulatedManager;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Elects leaders among the managers that reach each other, as Raft would: after a timeout, and only with a majority. */
final class Elections {

  /** The election timeout is between once and twice this long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final Environment environment;
  private final Cluster cluster;
  private final History history;
  private final EventLoop loop;
  private final Set<Integer> cutOff = new TreeSet<>();

  Elections(Environment environment, Cluster cluster, History history) {
    this.environment = environment;
    this.cluster = cluster;
    this.history = history;
    this.loop = environment.newLoop("elections");
  }

  void cutOff(SimulatedManager manager) {
    cutOff.add(manager.member());
    cluster.group().isolate(manager.member());
    scheduleElection();
  }

  void reconnected(SimulatedManager manager) {
    cutOff.remove(manager.member());
    cluster.group().heal(manager.member());
    scheduleElection();
  }

  /** Schedules an election. Call this after managers were added, lost or reconnected. */
  void scheduleElection() {
    loop.schedule(TIMEOUT.plusNanos(environment.random().nextLong(TIMEOUT.toNanos())), this::elect);
  }

  private void elect() {
    List<SimulatedManager> there = cluster.managers().stream()
        .filter(manager -> manager.isRunning() && !cutOff.contains(manager.member())).toList();
    if (2 * there.size() <= cluster.managers().size()) {
      if (cluster.leader().isPresent()) {
        history.addEvent("no manager leads: too few are left");
      }
      cluster.group().depose();
    } else if (there.stream().noneMatch(SimulatedManager::isLeader)) {
      history.addEvent(there.getFirst().place() + " leads");
      cluster.group().elect(there.getFirst().member());
    }
  }
}
