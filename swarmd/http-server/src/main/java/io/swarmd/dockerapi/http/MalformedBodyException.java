package io.swarmd.dockerapi.http;

/** A request's body is not what its route expects. The client gets status 400 with the message. */
public class MalformedBodyException extends RuntimeException {

  private static final long serialVersionUID = 1;

  protected MalformedBodyException(String message) {
    super(message, null, false, false);
  }
}
