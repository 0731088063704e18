package io.swarmd.dockerapi.event;

import io.swarmd.api.Annotations;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.JsonStream;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.dockerapi.local.Following;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.model.access.Rights;
import io.swarmd.proto.CallingUser;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;

/** Streams live and past events: the cluster's, mixed with those of this node's Engine. */
public final class EventRoutes {

  /** How often a waiting stream checks its end time and whether its client is gone. */
  private static final long POLL_MILLIS = 500;

  private final EventLog log;
  private final LocalEngine engine;
  private final Function<User, Rights> rights;

  public EventRoutes(EventLog log, LocalEngine engine) {
    this(log, engine, user -> Rights.EVERYTHING);
  }

  /** @param rights of a reader; asked for each event, as they may change during a stream */
  public EventRoutes(EventLog log, LocalEngine engine, Function<User, Rights> rights) {
    this.log = log;
    this.engine = engine;
    this.rights = rights;
  }

  public void routes(Routes routes) {
    routes.get("/events", this::follow);
  }

  private Reply follow(Call call) {
    EventFilter filter = EventFilter.of(call);
    Optional<Long> since = call.moment("since").map(ClusterEvent::nanos);
    Optional<Long> until = call.moment("until").map(ClusterEvent::nanos);
    if (since.isPresent() && until.isPresent() && since.get() > until.get()) {
      throw Failure.invalid("since `" + call.text("since") + "` cannot be after until `" + call.text("until") + "`");
    }
    long first = since.isPresent() ? 0 : log.next();
    User reader = CallingUser.current().orElse(CallingUser.UNKNOWN);
    Predicate<ClusterEvent> wanted = event -> event.nanos() >= since.orElse(0L)
        && event.nanos() <= until.orElse(Long.MAX_VALUE) && filter.fits(event) && isSeen(event, rights.apply(reader));
    JsonStream stream = JsonStream.negotiate(call);
    return new Reply.Stream(stream.contentType(), (out, client) -> {
      AtomicBoolean gone = new AtomicBoolean();
      Following others = engine.follow(call.target(), line -> stream.write(out, line));
      client.onGone(() -> {
        gone.set(true);
        others.close();
      });
      try (others) {
        sendClusterEvents(
            event -> stream.write(out, event.toJson().toString()), first, until.orElse(Long.MAX_VALUE), wanted, gone);
        others.await();
      }
    });
  }

  /** Nodes belong to no team, whatever their names and labels are. */
  private static boolean isSeen(ClusterEvent event, Rights reader) {
    return reader.seesAll() || (!event.type().equals("node")
        && reader.owns(Annotations.newBuilder().setName(event.name()).putAllLabels(event.labels()).build()));
  }

  private interface Listener {

    void onEvent(ClusterEvent event) throws IOException;
  }

  /** Sends the cluster's events until a point in time, or until the client is gone. */
  private void sendClusterEvents(Listener listener, long first, long until, Predicate<ClusterEvent> wanted, AtomicBoolean gone)
      throws IOException {
    long number = first;
    boolean over = false;
    while (!over && !gone.get()) {
      over = ClusterEvent.nanos(Instant.now()) >= until;
      EventLog.Part part = await(number, over ? 0 : POLL_MILLIS);
      number = part.next();
      for (ClusterEvent event : part.events()) {
        if (wanted.test(event)) {
          listener.onEvent(event);
        }
      }
    }
  }

  private EventLog.Part await(long number, long timeoutMillis) throws IOException {
    try {
      return log.from(number, timeoutMillis);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException(interrupted);
    }
  }

  /** Selects the cluster's events that a client wants. Objects are given by a prefix of their id or name. */
  record EventFilter(Filters filters) {

    private static final Set<String> CLUSTER = Set.of("service", "node", "network", "secret", "config", "volume");
    private static final Set<String> ENGINE = Set.of("container", "daemon", "image", "plugin");

    /** Unknown keys are ignored, as in Docker Engine. */
    static EventFilter of(Call call) {
      return new EventFilter(Filters.of(call));
    }

    boolean fits(ClusterEvent event) {
      return is("type", event.type()) && is("event", event.action()) && is("scope", "swarm")
          && ENGINE.stream().noneMatch(filters::has)
          && CLUSTER.stream().filter(filters::has)
              .allMatch(kind -> kind.equals(event.type()) && filters.begins(kind, event.id(), event.name()))
          && filters.labelled(labels(event));
    }

    /** Returns attributes and labels together, as an Engine matches label filters against both. */
    private static Map<String, String> labels(ClusterEvent event) {
      Map<String, String> labels = new HashMap<>(event.attributes());
      labels.putAll(event.labels());
      return labels;
    }

    private boolean is(String key, String word) {
      return filters.allows(key, word::equals);
    }
  }
}
