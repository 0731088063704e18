package io.swarmd.dispatcher.stream;

/** The dispatcher refused a call or ended a stream. Nodes depend on the texts (dispatch sheet, 1.2). */
public final class Refusal extends RuntimeException {

  /** The reason, which determines the gRPC status code. */
  public enum Reason {
    /** The node has no session here: it never registered, was down, or was removed. */
    NODE_NOT_REGISTERED("node not registered"),
    /** The session id is missing or belongs to an earlier session. */
    SESSION_INVALID("session invalid"),
    TOO_MANY_REGISTRATIONS("exceeded rate limit count of registrations"),
    /** Another process uses the identity of a node that has an open session. */
    SECOND_OF_A_NODE("is already running in another process"),
    /** Another process of the node is alive, or may be. */
    CLONE("is already running"),
    NODE_NOT_FOUND("node not found"),
    /** This manager is not the leader. */
    STOPPED("dispatcher is stopped"),
    /** The leadership ended while the stream was open. */
    NODE_MUST_DISCONNECT("node must disconnect"),
    FOREIGN_TASK("task belongs to another node"),
    /** A limit of this manager was reached; the node must try again later. */
    BUSY("too much is waiting to be stored, report again"),
    /** The node has more open streams than a session needs. */
    TOO_MANY_STREAMS("too many open streams for one node"),
    /** The store refused the write, and would refuse it again. */
    NOT_STORED("report could not be stored"),
    /** The request is invalid; the text says why. */
    INVALID_REQUEST("invalid request"),
    /** There is no open subscription with this id. */
    UNKNOWN_SUBSCRIPTION("subscription not found"),
    FOREIGN_LINES("log lines of another node"),
    /** All available lines were sent; the text says what is missing. */
    INCOMPLETE_LOGS("incomplete log stream"),
    TOO_MANY_SUBSCRIPTIONS("too many log subscriptions are open, try again later"),
    /** This manager is not the leader and does not serve logs. */
    NO_BROKER("broker is not running"),
    /** This manager cannot determine whether its state is as recent as the node's. */
    BEHIND("this manager has lost contact with the other managers, try another one"),
    /** An internal error, which is logged by this manager. */
    FAILED("the dispatcher failed");

    private final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  private final Reason reason;

  public Refusal(Reason reason) {
    this(reason, reason.text);
  }

  public Refusal(Reason reason, String text) {
    super(text, null, false, false);
    this.reason = reason;
  }

  /** A node has registered too often. */
  public static Refusal tooManyRegistrations(String nodeId) {
    return new Refusal(
        Reason.TOO_MANY_REGISTRATIONS, "node " + nodeId + " " + Reason.TOO_MANY_REGISTRATIONS.text);
  }

  /** Two processes take the node's session from each other. */
  public static Refusal secondOfNode(String nodeId) {
    return new Refusal(Reason.SECOND_OF_A_NODE, "node " + nodeId + " " + Reason.SECOND_OF_A_NODE.text
        + " whose session is open: two use one identity, perhaps a copied state directory; stop one of them, empty "
        + "its state directory and join again");
  }

  public static Refusal cloneOf(String node, String address) {
    return new Refusal(Reason.CLONE, "node " + node + " " + Reason.CLONE.text + " at " + address + ", so this clone of it gets "
        + "no tasks: stop it, empty its state directory and join again");
  }

  public Reason reason() {
    return reason;
  }
}
