package io.swarmd.web.access;

import com.google.protobuf.Timestamp;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Object;
import io.swarmd.api.Resource;
import io.swarmd.api.Version;
import io.swarmd.api.WatchMessage;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.v1.ReadObjectsPart;
import io.swarmd.api.v1.ReadObjectsRequest;
import io.swarmd.api.v1.ReplicaGrpc;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.access.Policy;
import io.swarmd.proto.AuditReporter;
import io.swarmd.proto.CallingUser;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Tracks the access policy and the open streams of browsers, and ends a stream when the policy changes or its session
 * ends (docs/reference/teams/web-ui.md, 6.3). The policy comes from the manager's own copy, so the web UI needs no leader.
 * Thread-safe.
 */
public final class WebStreams implements AutoCloseable {

  private static final long RESPONSE_TIMEOUT_SECONDS = 10;
  private static final long RETRY_MILLIS = 300;
  private static final int ALL_ACTIONS = 7;

  private record PolicySnapshot(long version, Optional<Policy> policy) {}

  private final Managers managers;
  /** Of a page that a client serves. It may neither read the policy nor write the audit log, so managers do both. */
  private final Optional<ChannelUser> client;
  private final UserSessions sessions = new UserSessions(ticket -> end(stream -> stream.ticket.equals(ticket)));
  /** Of a password or a link. */
  private final Sessions browserSessions;
  private final boolean hasBrowserSessions;
  private final Set<OpenStream> streams = ConcurrentHashMap.newKeySet();
  private volatile Optional<Policy> last = Optional.empty();
  /** Runs only while there are streams. */
  private Optional<Context.CancellableContext> watching = Optional.empty();
  private Timestamp policyCreated = Timestamp.getDefaultInstance();
  private Optional<Channel> audited = Optional.empty();
  private AuditReporter audit = AuditReporter.NONE;

  /** @param managers clients whose calls carry no user */
  public WebStreams(Managers managers, Access access) {
    this.managers = managers;
    this.client = access instanceof Access.Client ? Optional.of(new ChannelUser(managers)) : Optional.empty();
    this.browserSessions =
        access instanceof Access.ByLink byLink ? new Sessions(byLink.link().sessionLifetime()) : new Sessions();
    this.hasBrowserSessions = access instanceof Access.ByLink || access instanceof Access.Login;
  }

  UserSessions sessions() {
    return sessions;
  }

  Sessions browserSessions() {
    return browserSessions;
  }

  /** Ends the sessions of a request, and their streams. */
  void logOut(Call call) {
    sessions.end(sessions.ticket(call));
    String ticket = browserSessions.ticket(call.header("Cookie"));
    if (browserSessions.isValid(ticket, Instant.now())) {
      browserSessions.end(ticket, Instant.now());
      end(stream -> stream.ticket.equals(ticket));
    }
  }

  /**
   * Reads the policy. If the manager does not respond and no policy was seen, assumes none: calls then carry an unknown user, who
   * has no access under a policy.
   */
  Optional<Policy> policy() {
    try {
      return read().policy;
    } catch (Failure | StatusRuntimeException unanswered) {
      if (last.isPresent()) {
        throw new Failure(503, "the local manager does not respond, so the access policy cannot be read");
      }
      return Optional.empty();
    }
  }

  private PolicySnapshot read() {
    List<ReadObjectsPart> parts = new ArrayList<>();
    ReplicaGrpc.newBlockingStub(managers.channel().get()).withDeadlineAfter(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .readObjects(ReadObjectsRequest.newBuilder().setWithPolicy(true).build()).forEachRemaining(parts::add);
    Optional<Resource> stored = parts.stream().flatMap(part -> part.getObjectsList().stream()).filter(Object::hasResource)
        .findFirst().map(Object::getResource);
    stored.ifPresent(resource -> endSessionsOfOtherPolicy(resource.getMeta().getCreatedAt()));
    Optional<Policy> policy = stored.map(Policy::of);
    last = policy;
    return new PolicySnapshot(parts.getFirst().getVersion(), policy);
  }

  /** A different creation time means that the policy was removed meanwhile, which ends all sessions. */
  private synchronized void endSessionsOfOtherPolicy(Timestamp created) {
    if (!created.equals(policyCreated)) {
      policyCreated = created;
      sessions.endAll();
    }
  }

  synchronized AuditReporter audit() {
    try {
      Channel channel = managers.channel().get();
      if (client.isEmpty() && !audited.equals(Optional.of(channel))) {
        audited = Optional.of(channel);
        audit = AuditReporter.to(channel);
      }
      return audit;
    } catch (Failure noManager) {
      return AuditReporter.NONE;
    }
  }

  /** Returns the caller of the request that this thread serves. */
  public WebCaller current() {
    return client.map(ChannelUser::current).or(this::admitted)
        .orElseThrow(() -> new Failure(503, "the access policy has just changed: try again"));
  }

  /** Empty if the policy has changed since the filter admitted the request, and would now reject it. */
  private Optional<WebCaller> admitted() {
    User user = CallingUser.current().orElse(CallingUser.UNKNOWN);
    return Optional.of(new WebCaller(user, policy())).filter(caller ->
        caller.policy().isPresent() ? caller.rights().isKnown() : user.getWay() == User.Way.UNKNOWN);
  }

  /** Registers a stream of the request that this thread serves; empty if its user has just lost access. */
  public Optional<OpenStream> open(Call call) {
    try {
      WebCaller caller = current();
      OpenStream stream = new OpenStream(caller,
          isOfBrowserSession(caller) ? browserSessions.ticket(call.header("Cookie")) : sessions.ticket(call));
      add(stream);
      // A change before the line above has not ended this stream.
      try {
        if (current().rules().equals(stream.caller.rules()) && isLoggedIn(stream)) {
          // A session of the provider has its own timer.
          if (isOfBrowserSession(caller)) {
            stream.endAt(Sessions.expiry(stream.ticket));
          }
          call.certificateExpiry().ifPresent(stream::endAt);
          return Optional.of(stream);
        }
      } catch (Failure changed) {
        // Closed below.
      }
      stream.close();
      return Optional.empty();
    } catch (Failure changed) {
      return Optional.empty();
    }
  }

  private boolean isOfBrowserSession(WebCaller caller) {
    return hasBrowserSessions && caller.user().getWay() != User.Way.OIDC;
  }

  private boolean isLoggedIn(OpenStream stream) {
    if (stream.caller.user().getWay() == User.Way.OIDC) {
      return sessions.user(stream.ticket, stream.caller.policy().orElseThrow(), Instant.now()).isPresent();
    }
    return !hasBrowserSessions || browserSessions.isValid(stream.ticket, Instant.now());
  }

  private synchronized void add(OpenStream stream) {
    streams.add(stream);
    if (watching.isEmpty() && client.isEmpty()) {
      watching = Optional.of(Context.ROOT.withCancellation());
      Thread.ofVirtual().name("web-policy").start(watching.get().wrap(this::keepWatching));
    }
  }

  private synchronized void remove(OpenStream stream) {
    if (streams.remove(stream) && streams.isEmpty()) {
      close();
    }
  }

  private void end(Predicate<OpenStream> which) {
    streams.stream().filter(which).forEach(stream -> stream.context.cancel(null));
  }

  private void keepWatching() {
    while (!Context.current().isCancelled()) {
      try (Context.CancellableContext attempt = Context.current().withCancellation()) {
        attempt.run(this::watch);
      } catch (Failure | StatusRuntimeException unanswered) {
        // Streams get nothing from this manager meanwhile.
      }
      try {
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      } catch (InterruptedException interrupted) {
        return;
      }
    }
  }

  private void watch() {
    WatchRequest.Builder request = WatchRequest.newBuilder().setResumeFrom(Version.newBuilder().setIndex(endOutdated()));
    request.addEntriesBuilder().setKind(Policy.ID).setActionValue(ALL_ACTIONS);
    for (Iterator<WatchMessage> messages = managers.watch().watch(request.build()); messages.hasNext(); ) {
      if (messages.next().getEventsCount() > 0) {
        endOutdated();
      }
    }
  }

  /** Ends the streams of other policies, and returns the version of the state that was read. */
  private long endOutdated() {
    PolicySnapshot copy = read();
    end(stream -> !stream.caller.rules().equals(copy.policy.map(Policy::message)));
    return copy.version;
  }

  @Override
  public synchronized void close() {
    watching.ifPresent(context -> context.cancel(null));
    watching = Optional.empty();
  }

  /** A long-lived response. */
  public final class OpenStream implements AutoCloseable {

    private final WebCaller caller;
    private final String ticket;
    private final Context.CancellableContext context = Context.current().withCancellation();

    private OpenStream(WebCaller caller, String ticket) {
      this.caller = caller;
      this.ticket = ticket;
    }

    private void endAt(Instant expiry) {
      CompletableFuture<Boolean> timer = new CompletableFuture<>();
      context.addListener(_ -> timer.cancel(false), Runnable::run);
      var _ = timer.completeOnTimeout(true, Duration.between(Instant.now(), expiry).toMillis(), TimeUnit.MILLISECONDS)
          .thenRun(() -> context.cancel(null));
    }

    public WebCaller caller() {
      return caller;
    }

    /** Has the user, and is cancelled when the stream must end. */
    public Context.CancellableContext context() {
      return context;
    }

    @Override
    public void close() {
      context.cancel(null);
      remove(this);
    }
  }
}
