package io.swarmd.dockerapi.cluster;

import io.swarmd.api.LogMessage;

/** The format in which a client gets log lines. */
public interface LineFormat {

  byte[] bytes(LogMessage message);

  /** Returns an error message that ends the stream. */
  byte[] failure(String reason);
}
