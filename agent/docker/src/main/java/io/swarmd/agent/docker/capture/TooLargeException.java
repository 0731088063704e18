package io.swarmd.agent.docker.capture;

import java.io.IOException;

/** The files exceed a limit of a local copy. */
public final class TooLargeException extends IOException {

  private static final long serialVersionUID = 1;

  TooLargeException(String message) {
    super(message);
  }
}
