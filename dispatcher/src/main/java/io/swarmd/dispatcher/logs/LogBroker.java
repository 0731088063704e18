package io.swarmd.dispatcher.logs;

import io.swarmd.api.Node;
import io.swarmd.api.PublishLogsMessage;
import io.swarmd.api.Service;
import io.swarmd.api.SubscribeLogsMessage;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.SubscriptionMessage;
import io.swarmd.api.Task;
import io.swarmd.dispatcher.stream.OpenStream;
import io.swarmd.dispatcher.stream.Outlet;
import io.swarmd.dispatcher.stream.Refusal;
import io.swarmd.dispatcher.stream.StreamHandle;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.id.ObjectId;
import io.swarmd.model.node.NodeName;
import io.swarmd.model.task.TaskStates;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Passes task logs from nodes to readers during one leadership term, without a transport (dispatch sheet, section 7).
 * Thread-safe. Its state belongs to an event loop of its own, so that log lines never delay heartbeats. Calls before
 * {@link #start} or after {@link #close} are refused with {@code NO_BROKER}.
 */
public final class LogBroker implements AutoCloseable {

  /** Receives the events of a stream of log lines, in order and from any thread. */
  public interface Publishing {
    void message(PublishLogsMessage message);

    void ended();

    /** The connection broke. */
    void broken();
  }

  private final Environment environment;
  private final Store store;
  private final LogLimits limits;
  private final EventLoop loop;
  private final SubscriptionIndex interests = new SubscriptionIndex();
  private final Listeners listeners;
  private final Completion completion;
  private final Set<Publication> publications = new HashSet<>();
  private Optional<Subscription> changes = Optional.empty();
  private volatile boolean running;

  /** @param term the leadership term */
  public LogBroker(Environment environment, Store store, long term, LogLimits limits) {
    this.environment = environment;
    this.store = store;
    this.limits = limits;
    this.loop = environment.newLoop("log-broker-" + term);
    this.listeners = new Listeners(limits.listenersOfNode());
    this.completion = new Completion();
  }

  /** Starts the broker. Must be called once. */
  public void start() {
    running = true;
  }

  /** Opens a stream with the selected log lines. */
  public OpenStream subscribe(SubscribeLogsRequest request, Outlet<SubscribeLogsMessage> outlet) {
    return open(outlet, handle -> accept(request, outlet, handle));
  }

  private void accept(SubscribeLogsRequest request, Outlet<SubscribeLogsMessage> outlet, StreamHandle handle) {
    Selection selection = Selection.of(request);
    if (request.getOptions().getTail() > 0) {
      throw new Refusal(Refusal.Reason.INVALID_REQUEST, "tail must not be positive: no node counts from the first "
          + "line; 0 asks for all lines, -n for the last n-1");
    }
    if (interests.size() >= limits.subscriptions()) {
      throw new Refusal(Refusal.Reason.TOO_MANY_SUBSCRIPTIONS);
    }
    if (handle.isCancelled()) {
      return;
    }
    LogSubscription subscription = new LogSubscription(
        new LogSubscription.BrokerContext(environment, loop, limits, this::nodeName), ObjectId.next(environment.random()),
        selection, request, outlet);
    handle.bind(subscription::pump, () -> completion.readerGone(subscription));
    begin(subscription);
  }

  private String nodeName(String id) {
    return NodeName.of(store.view().get(Table.NODE, id), id);
  }

  private void begin(LogSubscription subscription) {
    followChanges();
    StoreView view = store.view();
    Selection.Targets targets = subscription.selection().targets(view);
    interests.add(subscription);
    targets.nodes().forEach(node -> addSource(subscription, node));
    if (subscription.isSearch()) {
      completion.expectNodes(subscription, view);
      completion.limitSearch(subscription);
    } else if (!subscription.follows()) {
      subscription.unscheduled(targets.unscheduled());
      completion.expectNodes(subscription, view);
    }
    completion.check(subscription, view);
  }

  /** Subscribes to the store only while there are readers, which is rare. Otherwise every task change would wake this loop. */
  private void followChanges() {
    if (changes.isEmpty()) {
      changes = Optional.of(store.watch(loop, new SourceWatch()));
    }
  }

  private void stopFollowing() {
    changes.ifPresent(Subscription::close);
    changes = Optional.empty();
  }

  /** Asks a node for its lines, once; a node that is not connected is asked when it connects. */
  private void addSource(LogSubscription subscription, String nodeId) {
    if (subscription.add(nodeId)) {
      interests.link(nodeId, subscription);
      if (listeners.isConnected(nodeId)) {
        listeners.send(nodeId, subscription.opening(nodeId));
      }
    }
  }

  /** Opens the stream that sends subscriptions to a node, beginning with the open ones. */
  public OpenStream listen(String nodeId, Outlet<SubscriptionMessage> outlet) {
    return open(outlet, handle -> {
      if (handle.isCancelled()) {
        return;
      }
      Listener listener = new Listener(outlet);
      handle.bind(listener::pump, () -> silent(nodeId, listener));
      listeners.add(nodeId, listener);
      interests.in(nodeId).stream().filter(subscription -> subscription.awaits(nodeId))
          .forEach(subscription -> listener.send(subscription.opening(nodeId)));
    });
  }

  private void silent(String nodeId, Listener listener) {
    if (listeners.remove(nodeId, listener)) {
      interests.in(nodeId).forEach(subscription -> completion.awaitReconnect(subscription, nodeId));
    }
  }

  /** Opens a stream of log lines from a node. */
  Publishing publish(String nodeId, Publisher publisher) {
    Publication publication = new Publication(nodeId, publisher, interests::find,
        subscription -> completion.check(subscription, store.view()),
        subscription -> completion.awaitReconnect(subscription, nodeId), publications::remove);
    loop.execute(() -> publications.add(publication));
    if (!running) {
      publisher.fail(new Refusal(Refusal.Reason.NO_BROKER));
    } else {
      for (int message = 0; message < limits.messagesUnderWay(); message++) {
        publisher.next();
      }
    }
    return new Publishing() {
      @Override
      public void message(PublishLogsMessage message) {
        loop.execute(() -> publication.message(message));
      }

      @Override
      public void ended() {
        loop.execute(publication::ended);
      }

      @Override
      public void broken() {
        loop.execute(publication::broken);
      }
    };
  }

  /** Opens a stream on the loop. If the broker refuses it or has stopped meanwhile, the stream ends with the reason. */
  private OpenStream open(Outlet<?> outlet, Consumer<StreamHandle> opening) {
    StreamHandle handle = new StreamHandle(loop);
    loop.execute(() -> {
      try {
        if (!running) {
          throw new Refusal(Refusal.Reason.NO_BROKER);
        }
        opening.accept(handle);
      } catch (Refusal refused) {
        outlet.fail(refused);
      }
    });
    if (!running) {
      outlet.fail(new Refusal(Refusal.Reason.NO_BROKER));
    }
    return handle;
  }

  /** Ends all streams because the leadership is over: readers get an error, and nodes look for the new leader. Does not block. */
  @Override
  public void close() {
    running = false;
    loop.execute(() -> {
      stopFollowing();
      interests.all().forEach(subscription -> subscription.fail(new Refusal(Refusal.Reason.NO_BROKER)));
      Set.copyOf(publications).forEach(publication -> publication.refuse(new Refusal(Refusal.Reason.NO_BROKER)));
      listeners.endAll();
      loop.close();
    });
  }

  /**
   * Updates the subscriptions when the cluster changes: selected tasks get new nodes, nodes go down, tasks and services end
   * (dispatch sheet, 7). Only subscriptions that a change concerns are checked. Runs on the broker's loop.
   */
  private final class SourceWatch implements Subscription.Watcher {

    @Override
    public Collection<Table<?>> kinds() {
      return List.of(Table.NODE, Table.SERVICE, Table.TASK);
    }

    @Override
    public void onChanges(ChangeSet changes) {
      if (interests.size() == 0) {
        stopFollowing();
        return;
      }
      for (Change<?> change : changes.changes()) {
        boolean deleted = change instanceof Change.Deleted<?>;
        switch (change.object()) {
          case Task task -> taskChanged(task, deleted || TaskStates.terminal(task), changes.after());
          case Node node -> nodeChanged(node, deleted || !Selection.isUp(node), changes.after());
          case Service service when deleted -> checkAll(service.getId(), changes.after());
          default -> { }
        }
      }
    }

    private void taskChanged(Task task, boolean ended, StoreView after) {
      Stream.of(task.getServiceId(), task.getId()).flatMap(name -> interests.in(name).stream())
          .filter(LogSubscription::follows).forEach(subscription -> {
            if (!task.getNodeId().isEmpty()) {
              addSource(subscription, task.getNodeId());
            }
            if (ended) {
              completion.check(subscription, after);
            }
          });
    }

    private void nodeChanged(Node node, boolean gone, StoreView after) {
      if (gone) {
        interests.in(node.getId()).forEach(subscription -> completion.nodeGone(subscription, node.getId(), after));
      }
    }

    private void checkAll(String object, StoreView after) {
      interests.in(object).forEach(subscription -> completion.check(subscription, after));
    }

    @Override
    public void onResync(StoreView view) {
      for (LogSubscription subscription : interests.all()) {
        if (subscription.follows()) {
          subscription.selection().targets(view).nodes().forEach(node -> addSource(subscription, node));
        }
        completion.check(subscription, view);
      }
    }
  }

  /**
   * Decides when a subscription ends. Without {@code follow}, it ends when every node has sent all lines or is lost. With
   * {@code follow}, it ends when no selected task can write any more and the remaining lines have arrived (dispatch sheet, 7.2
   * and 7.3). Runs on the broker's loop.
   */
  private final class Completion {

    private static final String UNAVAILABLE = "is not available";
    private static final Duration SEARCH_RESPONSE_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(8);

    /**
     * Gives up at once on nodes that cannot connect, and on others after some time, because nodes need a while to find a new
     * leader.
     */
    void expectNodes(LogSubscription subscription, StoreView view) {
      subscription.unasked().stream().filter(node -> !Selection.mayConnect(node, view))
          .forEach(node -> subscription.lost(node, UNAVAILABLE));
      if (!subscription.unasked().isEmpty()) {
        loop.schedule(limits.connecting(), () -> {
          subscription.unasked().forEach(node -> subscription.lost(node, UNAVAILABLE));
          check(subscription, store.view());
        });
      }
    }

    /** A node replaces its session whenever its description changes, and is asked again when it is back. */
    void awaitReconnect(LogSubscription subscription, String nodeId) {
      if (subscription.follows() || !subscription.awaits(nodeId)) {
        return;
      }
      int contacts = subscription.contacts(nodeId);
      loop.schedule(limits.connecting(), () -> {
        if (subscription.contacts(nodeId) == contacts) {
          subscription.lost(nodeId, LogSubscription.DISCONNECTED);
          check(subscription, store.view());
        }
      });
    }

    /** A reader of a search shows nothing until it ends, so one node must not delay it for long. */
    void limitSearch(LogSubscription subscription) {
      loop.schedule(SEARCH_RESPONSE_TIMEOUT, () -> {
        subscription.silentNodes().forEach(node -> subscription.lost(node, "does not respond"));
        check(subscription, store.view());
      });
      loop.schedule(SEARCH_TIMEOUT, () -> {
        subscription.nodes().forEach(node -> subscription.lost(node, "did not finish the search in time"));
        check(subscription, store.view());
      });
    }

    /** Stops waiting for the lines of a node that went down or was removed. */
    void nodeGone(LogSubscription subscription, String nodeId, StoreView view) {
      subscription.lost(nodeId, UNAVAILABLE);
      check(subscription, view);
    }

    /** Ends the subscription if it is complete. */
    void check(LogSubscription subscription, StoreView view) {
      if (subscription.isFinishing()) {
        return;
      }
      if (subscription.isComplete()) {
        finish(subscription);
      } else if (subscription.follows() && !subscription.selection().mayWriteMore(view) && subscription.beginSettling()) {
        settle(subscription, view);
      }
    }

    /**
     * Waits a little for the last lines: they may arrive after the status that says the task has ended, and from nodes that are
     * not connected yet.
     */
    private void settle(LogSubscription subscription, StoreView view) {
      long before = subscription.lines();
      boolean waitsForNodes = subscription.unasked().stream().anyMatch(node -> Selection.mayConnect(node, view));
      loop.schedule(waitsForNodes ? limits.connecting() : limits.settling(), () -> {
        if (subscription.isIdleSince(before)) {
          finish(subscription);
        } else if (!subscription.isFinishing()) {
          settle(subscription, store.view());
        }
      });
    }

    private void finish(LogSubscription subscription) {
      if (subscription.isFinishing()) {
        return;
      }
      forget(subscription);
      subscription.finish();
    }

    /** The reader has gone; nodes are asked to stop sending. */
    void readerGone(LogSubscription subscription) {
      forget(subscription);
      subscription.close();
    }

    private void forget(LogSubscription subscription) {
      interests.remove(subscription);
      subscription.nodes().forEach(node -> listeners.send(node, subscription.closing()));
    }
  }
}
