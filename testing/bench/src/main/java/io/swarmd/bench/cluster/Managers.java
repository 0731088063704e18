package io.swarmd.bench.cluster;

import java.time.Duration;
import java.util.List;

/** Managers of one swarm that were started for a measurement and may be killed. Closing ends all of them. */
public interface Managers extends AutoCloseable {

  /** The number of managers that were started. */
  int count();

  /** Connects to the swarm through one of its managers, counted from 0. */
  ClusterUnderTest attach(int number);

  /** Connects to the swarm through its first manager. */
  default ClusterUnderTest attach() {
    return attach(0);
  }

  /** The process ids of the running managers. */
  List<Long> pids();

  /** Waits for a leader and returns its number, counted from 0. Host names end in this number. */
  default int leader(ClusterUnderTest seen) {
    Polling.until("a leader", Duration.ofMillis(50), Duration.ofSeconds(60), () -> seen.leader().isPresent());
    return Integer.parseInt(seen.leader().orElseThrow().substring(1)) - 1;
  }

  /** Kills a manager. */
  void kill(int number);

  /** Restarts a killed manager with its state, and waits until all managers know each other again. */
  void restart(int number);

  /** Starts a worker with the same program as the managers. Returns its process id once it is READY. */
  long startWorker();

  /** The shell command that lists the nodes. */
  List<String> nodeList();

  @Override
  void close();
}
