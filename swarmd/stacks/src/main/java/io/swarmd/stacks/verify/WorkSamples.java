package io.swarmd.stacks.verify;

import io.swarmd.api.v1.TaskWork;
import io.swarmd.api.v1.TaskWork.Connection;
import io.swarmd.model.time.WireTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compares two measurements of a task, to tell work from a loop that retries a connection. Pure. */
record WorkSamples(TaskWork before, TaskWork after, Duration between) {

  static boolean hasWritten(TaskWork task, Duration within) {
    return task.hasSinceWrite() && WireTime.duration(task.getSinceWrite()).compareTo(within) < 0;
  }

  boolean hasWritten() {
    return hasWritten(after, between);
  }

  /** A script that starts a program again and again has another process each time. */
  boolean computes() {
    return !Collections.disjoint(before.getBusyProcessesList(), after.getBusyProcessesList());
  }

  /** The addresses that it has certainly used. */
  Set<String> usedServers() {
    return servers(connection -> WireTime.duration(connection.getIdle()).compareTo(between) < 0);
  }

  /** The addresses that may be working on a long request of it. */
  Set<String> awaitedServers() {
    return servers(Connection::getMayBeWaiting);
  }

  /** Only lasting connections count. A rejected login, or a refused connection, leaves none. */
  private Set<String> servers(Predicate<Connection> selected) {
    Set<Connection> earlier = before.getConnectionsList().stream().map(WorkSamples::ends).collect(Collectors.toSet());
    return after.getConnectionsList().stream().filter(connection -> earlier.contains(ends(connection))).filter(selected)
        .map(Connection::getServer).collect(Collectors.toCollection(TreeSet::new));
  }

  private static Connection ends(Connection connection) {
    return connection.toBuilder().clearIdle().clearMayBeWaiting().build();
  }
}
