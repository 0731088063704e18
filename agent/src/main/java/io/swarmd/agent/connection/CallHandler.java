package io.swarmd.agent.connection;

import io.swarmd.api.v1.OpenConnection;
import java.io.IOException;
import java.io.OutputStream;

/** Handles one kind of call from a manager to this node (docs/reference/dispatch/connections.md, 12.8). */
@FunctionalInterface
public interface CallHandler {

  /**
   * Runs on its own thread and may block. Writing blocks while the manager reads more slowly, and fails once the manager has
   * cancelled. The caller receives the message of an exception, also after the first byte.
   */
  void handle(OpenConnection request, OutputStream answer) throws IOException;
}
