package io.swarmd.controlapi.watch;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.swarmd.api.Cluster;
import io.swarmd.api.Config;
import io.swarmd.api.Extension;
import io.swarmd.api.Network;
import io.swarmd.api.Node;
import io.swarmd.api.Object;
import io.swarmd.api.Resource;
import io.swarmd.api.Secret;
import io.swarmd.api.Service;
import io.swarmd.api.Task;
import io.swarmd.api.Version;
import io.swarmd.api.Volume;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.access.Rights;
import io.swarmd.model.image.ResolvedImages;
import io.swarmd.model.secret.InternalSecrets;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.access.AuditNote;
import io.swarmd.store.access.StoredPolicy;
import io.swarmd.store.access.VisibleObjects;
import io.swarmd.store.local.StoreLimits;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The watch of one client. Runs on the loop of the watch service. */
final class ClientWatch implements Subscription.Watcher {

  /**
   * Limit of messages that a slow client has not read yet. Beyond that its watch ends with the same error as a request for a
   * version that is too old.
   */
  static final int MAX_UNSENT = 10_000;
  /** The limit for their size, as a spec may have hundreds of kilobytes. The replay of the store's whole history must fit. */
  private static final long MAX_UNSENT_BYTES = 2 * StoreLimits.DEFAULT.historyBytes();

  private final WatchRequest request;
  private final ServerCallStreamObserver<WatchMessage> client;
  private final EventLoop loop;
  private final Consumer<ClientWatch> onEnd;
  private final Optional<User> user = CallingUser.current();
  private final StoredPolicy policy = new StoredPolicy();
  private final Queue<WatchMessage> unsent = new ArrayDeque<>();
  private long unsentBytes;
  private Store store;
  private Subscription subscription;
  private long liveAfter;
  private boolean ended;

  /**
   * Must be called while the call starts, as the client's handlers can only be set then.
   *
   * @param onEnd called when the watch has ended for any reason
   */
  ClientWatch(WatchRequest request, ServerCallStreamObserver<WatchMessage> client, EventLoop loop,
      Consumer<ClientWatch> onEnd) {
    this.request = request;
    this.client = client;
    this.loop = loop;
    this.onEnd = onEnd;
    client.setOnReadyHandler(() -> loop.execute(this::send));
    client.setOnCancelHandler(() -> loop.execute(this::end));
  }

  void start(Store store) {
    if (ended) { // the client has already disconnected
      onEnd.accept(this);
      return;
    }
    this.store = store;
    unsent.add(WatchMessage.getDefaultInstance());
    liveAfter = store.view().version();
    if (request.hasResumeFrom()) {
      long from = request.getResumeFrom().getIndex();
      if (Long.compareUnsigned(from, liveAfter) > 0) {
        refuse("versions are out of order");
        return;
      }
      Optional<Subscription> resumed = store.watchFrom(from, loop, this);
      if (resumed.isEmpty()) {
        refuse("requested index is unavailable due to compaction");
        return;
      }
      subscription = resumed.get();
    } else {
      subscription = store.watch(loop, this);
    }
    send();
  }

  @Override
  public Collection<Table<?>> kinds() {
    return Events.tables(request.getEntriesList());
  }

  /** Live events can include the old object, replayed ones cannot. */
  @Override
  public void onChanges(ChangeSet changes) {
    if (ended) {
      return;
    }
    boolean withOldObjects = request.getIncludeOldObject() && changes.version() > liveAfter;
    // Replayed events, too, are shown by today's policy.
    Rights rights = user.isEmpty() ? Rights.EVERYTHING : policy.rightsOf(user, store.view());
    Events.message(request.getEntriesList(), changes, withOldObjects, rights).ifPresent(message -> {
      unsent.add(message);
      unsentBytes += bytesOf(message);
    });
    if (unsent.size() > MAX_UNSENT || unsentBytes > MAX_UNSENT_BYTES) {
      onResync(changes.after());
    } else {
      send();
    }
  }

  /** Ends the watch with the error that makes the client list again and start over. */
  @Override
  public void onResync(StoreView view) {
    if (!ended) {
      refuse("requested index is unavailable due to compaction");
    }
  }

  private void send() {
    while (!ended && client.isReady() && !unsent.isEmpty()) {
      WatchMessage next = unsent.remove();
      unsentBytes -= bytesOf(next);
      client.onNext(next);
    }
  }

  /** Tasks do not count: thousands of them may change at once, and they share their spec in memory. */
  private static long bytesOf(WatchMessage message) {
    return message.getEventsList().stream().filter(event -> !event.getObject().hasTask())
        .mapToLong(WatchMessage.Event::getSerializedSize).sum();
  }

  /** Ends the watch because this manager stops; the client can continue with another one. */
  void stop() {
    if (!ended) {
      refuse(Status.UNAVAILABLE, "this manager stops: watch at another one, from the last version seen");
    }
  }

  private void refuse(String text) {
    refuse(Status.UNKNOWN, text);
  }

  private void refuse(Status status, String text) {
    end();
    client.onError(Refusal.of(status, text));
  }

  private void end() {
    ended = true;
    onEnd.accept(this);
    unsent.clear();
    if (subscription != null) {
      subscription.close();
    }
  }

  /** Converts a change set to the message for a watcher (control sheet, 15, 2 to 7). Pure. */
  private static final class Events {

    private Events() {}

    /** Returns the tables that can have matches. Resources can be of any kind. */
    static Collection<Table<?>> tables(List<WatchRequest.WatchEntry> entries) {
      Set<String> kinds = entries.stream().map(WatchRequest.WatchEntry::getKind).collect(Collectors.toSet());
      return Table.ALL.stream().filter(table -> table == Table.RESOURCE || kinds.contains(table.name())).toList();
    }

    /** Returns a message with all matching events in their order; empty when there are none. */
    static Optional<WatchMessage> message(
        List<WatchRequest.WatchEntry> entries, ChangeSet changes, boolean withOldObjects, Rights rights) {
      WatchMessage.Builder message = WatchMessage.newBuilder();
      Stream<Change<?>> shown = changes.changes().stream().flatMap(Events::shown);
      if (!rights.admin()) {
        VisibleObjects visible = new VisibleObjects(changes.after(), rights);
        shown = shown.flatMap(change -> seen(change, visible).stream());
      }
      for (Change<?> change : shown.toList()) {
        if (entries.stream().anyMatch(entry -> wanted(entry, change))) {
          message.addEvents(event(change, withOldObjects));
        }
      }
      return message.getEventsCount() == 0 ? Optional.empty()
          : Optional.of(message.setVersion(Version.newBuilder().setIndex(changes.version())).build());
    }

    /** A secret or config that a newer one replaced is gone for watchers, as it is for lists; its end is no event any more. */
    private static <T extends Message> Stream<Change<?>> shown(Change<T> change) {
      if (AuditNote.isNoteChange(change) || InternalSecrets.is(change.object())) {
        return Stream.empty();
      }
      if (!change.table().isFormer(change.object())) {
        return Stream.of(change);
      }
      return change instanceof Change.Updated<T> updated && !change.table().isFormer(updated.old())
          ? Stream.of(new Change.Deleted<>(change.table(), updated.old())) : Stream.empty();
    }

    /** For a user, an object that moves to another team is removed, and one that comes from there is created. */
    private static <T extends Message> Optional<Change<T>> seen(Change<T> change, VisibleObjects visible) {
      Table<T> table = change.table();
      Optional<T> object = visible.shown(change.object());
      return switch (change) {
        case Change.Created<T> _ -> object.map(shown -> new Change.Created<>(table, shown));
        case Change.Deleted<T> _ -> object.map(shown -> new Change.Deleted<>(table, shown));
        case Change.Updated<T> updated -> {
          Optional<T> old = visible.shown(updated.old());
          yield object.isEmpty() ? old.map(shown -> new Change.Deleted<>(table, shown)) : Optional.of(
              old.isEmpty() ? new Change.Created<>(table, object.get()) : new Change.Updated<>(table, object.get(), old.get()));
        }
      };
    }

    private static boolean wanted(WatchRequest.WatchEntry entry, Change<?> change) {
      return entry.getKind().equals(kind(change)) && (entry.getActionValue() & action(change).getNumber()) != 0
          && entry.getFiltersList().stream().allMatch(selector -> Selector.passes(selector, change));
    }

    /** For resources this is the kind that they were created with. */
    private static String kind(Change<?> change) {
      return change.object() instanceof Resource resource ? resource.getKind() : change.table().name();
    }

    private static WatchActionKind action(Change<?> change) {
      return switch (change) {
        case Change.Created<?> created -> WatchActionKind.WATCH_ACTION_CREATE;
        case Change.Updated<?> updated -> WatchActionKind.WATCH_ACTION_UPDATE;
        case Change.Deleted<?> deleted -> WatchActionKind.WATCH_ACTION_REMOVE;
      };
    }

    private static WatchMessage.Event event(Change<?> change, boolean withOldObject) {
      WatchMessage.Event.Builder event =
          WatchMessage.Event.newBuilder().setAction(action(change)).setObject(wrapped(change.object()));
      if (withOldObject && change instanceof Change.Updated<?> updated) {
        event.setOldObject(wrapped(updated.old()));
      }
      return event.build();
    }

    private static Object wrapped(Message object) {
      Object.Builder wrapped = Object.newBuilder();
      return switch (object) {
        case Task task -> wrapped.setTask(task).build();
        case Node node -> wrapped.setNode(node).build();
        case Service service -> wrapped.setService(ResolvedImages.forClients(service)).build();
        case Network network -> wrapped.setNetwork(network).build();
        case Cluster cluster -> wrapped.setCluster(cluster.toBuilder().clearUserCa()).build();
        case Secret secret -> wrapped.setSecret(secret).build();
        case Config config -> wrapped.setConfig(config).build();
        case Resource resource -> wrapped.setResource(resource).build();
        case Extension extension -> wrapped.setExtension(extension).build();
        case Volume volume -> wrapped.setVolume(volume).build();
        default -> throw new IllegalArgumentException("no watch carries " + object.getDescriptorForType().getFullName());
      };
    }
  }
}
