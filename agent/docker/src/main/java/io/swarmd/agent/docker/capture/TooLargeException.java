package io.swarmd.agent.docker.capture;

import java.io.IOException;

/** The files exceed the free disk space, or a limit of a local copy. */
public final class TooLargeException extends IOException {

  private static final long serialVersionUID = 1;

  public TooLargeException(String message) {
    super(message);
  }
}
