package io.swarmd.dispatcher.logs;

import io.swarmd.api.LogMessage;
import io.swarmd.api.PublishLogsMessage;
import io.swarmd.dispatcher.stream.Refusal;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A stream of log lines from a node. Its first message names the subscription (dispatch sheet, 7). Runs on the broker's loop.
 */
final class Publication {

  private final String nodeId;
  private final Publisher publisher;
  private final Function<String, Optional<LogSubscription>> subscriptions;
  private final Consumer<LogSubscription> settled;
  private final Consumer<LogSubscription> interrupted;
  private final Consumer<Publication> forget;
  private Optional<LogSubscription> bound = Optional.empty();
  private boolean over;

  /**
   * @param subscriptions finds an open subscription by id
   * @param settled called when the node has finished sending for the subscription
   * @param interrupted called when the connection broke before that
   * @param forget called when this stream has ended
   */
  Publication(String nodeId, Publisher publisher, Function<String, Optional<LogSubscription>> subscriptions,
      Consumer<LogSubscription> settled, Consumer<LogSubscription> interrupted, Consumer<Publication> forget) {
    this.nodeId = nodeId;
    this.publisher = publisher;
    this.subscriptions = subscriptions;
    this.settled = settled;
    this.interrupted = interrupted;
    this.forget = forget;
  }

  String nodeId() {
    return nodeId;
  }

  void message(PublishLogsMessage message) {
    if (over) {
      return;
    }
    try {
      LogSubscription subscription = bind(message.getSubscriptionId());
      for (LogMessage line : message.getMessagesList()) {
        requireOwn(line);
        subscription.line(nodeId, line);
      }
      if (message.getClose()) {
        ended();
      } else {
        subscription.whenReady(this::proceed);
      }
    } catch (Refusal refused) {
      refuse(refused);
    }
  }

  /** Ends the stream with an error. */
  void refuse(Refusal why) {
    if (!over) {
      publisher.fail(why);
      over();
      bound.ifPresent(subscription -> {
        subscription.lost(nodeId, LogSubscription.DISCONNECTED);
        settled.accept(subscription);
      });
    }
  }

  private void proceed() {
    if (!over) {
      publisher.next();
    }
  }

  private LogSubscription bind(String id) {
    if (id.isEmpty()) {
      throw new Refusal(Refusal.Reason.INVALID_REQUEST, "missing subscription ID");
    }
    if (bound.isEmpty()) {
      bound = Optional.of(subscriptions.apply(id).filter(found -> found.awaits(nodeId))
          .orElseThrow(() -> new Refusal(Refusal.Reason.UNKNOWN_SUBSCRIPTION)));
      bound.get().attach(this);
    }
    return bound.filter(subscription -> subscription.id().equals(id)).orElseThrow(
        () -> new Refusal(Refusal.Reason.INVALID_REQUEST, "different subscription IDs in the same session"));
  }

  private void requireOwn(LogMessage line) {
    if (!line.getContext().getNodeId().equals(nodeId)) {
      throw new Refusal(Refusal.Reason.FOREIGN_LINES);
    }
  }

  /** The node has sent all lines, with or without saying so, or the subscription has ended. */
  void ended() {
    if (!over) {
      over();
      publisher.complete();
      bound.ifPresent(subscription -> {
        subscription.done(nodeId);
        settled.accept(subscription);
      });
    }
  }

  /** The connection broke. */
  void broken() {
    if (!over) {
      over();
      bound.ifPresent(interrupted);
    }
  }

  /** The node sends its lines again on another stream, so the rest of this one and its end mean nothing. */
  void supersede() {
    over();
    publisher.complete();
  }

  private void over() {
    over = true;
    bound.ifPresent(subscription -> subscription.detach(this));
    forget.accept(this);
  }
}
