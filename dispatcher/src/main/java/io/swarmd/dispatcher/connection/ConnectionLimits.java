package io.swarmd.dispatcher.connection;

import java.time.Duration;

/**
 * Limits for connections to tasks and calls to nodes.
 *
 * @param open maximum number of connections to tasks through one manager; further ones are rejected
 * @param calls the same for the manager's own calls to nodes
 * @param opening how long a node may take to open a connection
 * @param connecting how much of that time the leader waits for a node that has not connected to it yet
 * @param idle time without data after which a connection is closed; long, because people leave shells open overnight
 */
public record ConnectionLimits(int open, int calls, Duration opening, Duration connecting, Duration idle) {

  public static ConnectionLimits standard() {
    return new ConnectionLimits(1000, 1000, Duration.ofSeconds(20), Duration.ofSeconds(10), Duration.ofDays(1));
  }
}
