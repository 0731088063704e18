package io.swarmd.dockerapi.access;

import io.swarmd.api.v1.Team;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.access.AllowedCalls.Role;
import io.swarmd.dockerapi.access.Callers.Caller;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.FrontHandler;
import io.swarmd.dockerapi.http.RequestUser;
import io.swarmd.dockerapi.http.Target;
import io.swarmd.dockerapi.login.CallGateway;
import io.swarmd.dockerapi.login.Logins;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.proto.AuditReporter;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Authorizes every request to the Docker API (docs/reference/teams/docker-api.md, 4.2). Only admins' requests and pings are
 * passed on. All others are answered here, by handlers that cannot reach this node's Engine.
 */
public final class AccessCheck extends Handler.Abstract {

  private static final Set<String> PINGS = Set.of("GET /_ping", "HEAD /_ping");
  private static final Pattern TASK_PATH = Pattern.compile("/(containers|exec)/([^/]+)/[a-z]+");

  /** A handler that may leave a request to the next. */
  public interface Step {

    boolean handle(Request request, Response response, Callback callback) throws IOException;
  }

  private final KnownPolicy policies;
  private final AuditReporter audit;
  private final Logins logins;
  private final Callers callers;
  private final Step gateway;
  private final List<Step> forAdmins;
  private final Step ownTasks;
  private final FrontHandler forOthers;
  private final FrontHandler forViewerSocket;
  /** The callers of requests that still run, and of upgraded connections. */
  private final Map<EndPoint, Caller> running = Collections.synchronizedMap(new WeakHashMap<>());

  /**
   * Creates the check.
   *
   * @param gateway serves the gRPC calls of all users
   * @param forAdmins run before the server's routes
   * @param ownTasks serves members' requests for task containers; throws the rejections that no manager has seen
   * @param forOthers the routes for non-admins
   * @param forViewerSocket replaces them on the viewer socket
   */
  public AccessCheck(KnownPolicy policies, AuditReporter audit, Logins logins, Step gateway, List<Step> forAdmins, Step ownTasks,
      FrontHandler forOthers, FrontHandler forViewerSocket) {
    this.gateway = gateway;
    this.audit = audit;
    this.policies = policies;
    this.logins = logins;
    this.callers = new Callers(policies, logins);
    this.forAdmins = forAdmins;
    this.ownTasks = ownTasks;
    this.forOthers = forOthers;
    this.forViewerSocket = forViewerSocket;
    policies.onChange(this::closeRevokedConnections);
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    String path = Target.of(request).path();
    if (PINGS.contains(request.getMethod() + " " + path)) {
      return false;
    }
    Optional<Policy> before = policies.last();
    Caller caller;
    try {
      caller = callers.of(request);
      RequestUser.set(request, caller.user());
      if (!caller.rights().admin()) {
        check(caller, request.getMethod(), path);
      }
    } catch (Failure refused) {
      audit(request, path, refused);
      return forOthers.reject(request, refused, response, callback);
    }
    // A join may bring a policy, and its client should still get the response.
    if (!caller.user().getOwnsMachine() && !path.equals("/swarm/join")) {
      track(caller, request, response);
      if (!policies.last().equals(before)) { // the change listener missed this request
        closeRevokedConnections();
      }
    }
    return RequestUser.runAs(request, () -> gateway.handle(request, response, callback) || (caller.rights().admin()
        ? handleAdmin(request, response, callback) : handleNonAdmin(caller, path, request, response, callback)));
  }

  private void audit(Request request, String path, Failure rejection) {
    User user = RequestUser.of(request);
    if (user.getWay() == User.Way.UNKNOWN) {
      user = Callers.peer(request).orElseGet(() -> User.newBuilder().setAddress(RequestUser.address(request)).build());
    }
    audit.rejected(user, request.getMethod() + " " + path, rejection.getMessage());
  }

  private static void check(Caller caller, String method, String path) {
    Rights rights = caller.rights();
    String who = describe(caller.user());
    if (!rights.isKnown()) {
      throw new Failure(403, rights.policy().filter(policy -> policy == KnownPolicy.UNREADABLE).isPresent()
          ? "the cluster has an access policy, which only a running manager can read: on this node only root may use the Docker "
              + "API now; if this manager is still starting, try again"
          : who + " has no role in the access policy of this cluster");
    }
    Role needed = AllowedCalls.roleFor(method, path);
    if (!needed.isIn(rights)
        && !(caller.user().getWay() == User.Way.VIEWER_LISTENER && AllowedCalls.isForViewerSocket(method, path))) {
      throw new Failure(403, who + " may not call " + method + " " + path + ": that is for " + needed.audience()
          + AllowedCalls.advice(path));
    }
  }

  private static String describe(User user) {
    return switch (user.getWay()) {
      case CERTIFICATE, SOCKET, OIDC -> "user " + user.getName();
      case TOKEN -> "token " + user.getName();
      case VIEWER_LISTENER -> "a client of the socket for viewers";
      case TEAM_TASK -> "a task of team " + user.getName();
      case UNKNOWN, UNRECOGNIZED -> "a client without a name";
    };
  }

  private boolean handleAdmin(Request request, Response response, Callback callback) throws IOException {
    for (Step step : forAdmins) {
      if (step.handle(request, response, callback)) {
        return true;
      }
    }
    return false;
  }

  private boolean handleNonAdmin(Caller caller, String path, Request request, Response response, Callback callback)
      throws IOException {
    if (caller.user().getWay() == User.Way.VIEWER_LISTENER) {
      return forViewerSocket.handle(request, response, callback);
    }
    Matcher task = TASK_PATH.matcher(path);
    if (!task.matches()) {
      return forOthers.handle(request, response, callback);
    }
    String kind = task.group(1).equals("exec") ? "exec instance" : "container";
    try {
      return (Role.MEMBER.isIn(caller.rights()) && ownTasks.handle(request, response, callback))
          || forOthers.reject(request, Failure.notFound("No such " + kind + ": " + task.group(2)), response, callback);
    } catch (Failure refused) {
      audit(request, path, refused);
      return forOthers.reject(request, refused, response, callback);
    }
  }

  private void track(Caller caller, Request request, Response response) {
    EndPoint client = request.getConnectionMetaData().getConnection().getEndPoint();
    // An admin whose new policy takes away their own role must still get its response. Their next request is checked again.
    if (!caller.rights().admin() || !CallGateway.isCallWithoutStream(request)) {
      running.put(client, caller);
    }
    Optional<Scheduler.Task> expiry = caller.rights().policy().flatMap(_ -> closeAtExpiry(request, client));
    Runnable stopWatching = logins.closeWithLogin(caller.user(), client);
    Request.addCompletionListener(request, failure -> {
      if (response.getStatus() != HttpStatus.SWITCHING_PROTOCOLS_101) {
        running.remove(client);
        expiry.ifPresent(Scheduler.Task::cancel);
        stopWatching.run();
      }
    });
  }

  /** A login is short so that somebody who has left loses access, also in an open shell. The timer may outlive the connection. */
  private static Optional<Scheduler.Task> closeAtExpiry(Request request, EndPoint client) {
    WeakReference<EndPoint> open = new WeakReference<>(client);
    return RequestUser.certificateExpiry(request).map(end -> Duration.between(Instant.now(), end))
        .map(left -> request.getComponents().getScheduler().schedule(
            () -> Optional.ofNullable(open.get()).ifPresent(EndPoint::close), left.toMillis(), TimeUnit.MILLISECONDS));
  }

  /** Events, logs and shells may run for days, and must not outlast the right to them. */
  private void closeRevokedConnections() {
    Map<EndPoint, Caller> clients;
    synchronized (running) {
      clients = new HashMap<>(running);
    }
    clients.forEach((client, caller) -> {
      Rights now = caller.rights().admin() ? Rights.of(Optional.of(caller.user()), policies.last())
          : policies.rightsOfLimited(caller.user());
      if (!keepsRights(caller.rights(), now) || lostToken(caller)) {
        client.close();
      }
    });
  }

  private boolean lostToken(Caller caller) {
    return caller.user().getWay() == User.Way.TOKEN && policies.last().filter(now -> caller.rights().policy().stream()
        .flatMap(then -> then.message().getTokensList().stream()).filter(token -> token.getName().equals(caller.user().getName()))
        .allMatch(now.message().getTokensList()::contains)).isEmpty();
  }

  private static boolean keepsRights(Rights before, Rights now) {
    List<String> stacks = now.teams().stream().flatMap(team -> team.getStacksList().stream()).toList();
    return now.admin() || (!before.admin() && (now.seesAll() || !before.seesAll())
        && before.teams().stream().map(Team::getStacksList).allMatch(stacks::containsAll));
  }
}
