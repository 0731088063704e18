package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.grpc.StatusException;
import io.swarmd.api.v1.FindTaskRequest;
import io.swarmd.api.v1.FindTaskResponse;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Answer;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.RequestUser;
import io.swarmd.dockerapi.http.Target;
import io.swarmd.dockerapi.compat.AcceptedVersions;
import io.swarmd.dockerapi.compat.EngineCall;
import io.swarmd.dockerapi.shape.Member;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import jdk.net.ExtendedSocketOptions;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Forwards requests about a container to the Engine of another node, if the container belongs to a task there and this node's own
 * Engine does not know it (docs/reference/engine/docker-commands.md, section 13).
 */
public final class TaskProxy extends Handler.Abstract {

  private final LocalEngine engine;
  private final Managers managers;

  /** @param engine checked first for every container; if it is hidden, execs cannot be privileged */
  public TaskProxy(LocalEngine engine, Managers managers) {
    this.engine = engine;
    this.managers = managers;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    Target target = Target.of(request);
    Optional<TaskRequest> taskRequest = TaskRequest.of(target.path());
    try {
      Optional<FindTaskResponse> task = taskRequest.isPresent() ? find(request, taskRequest.get()) : Optional.empty();
      if (task.isEmpty()) {
        return false;
      }
      rejectInspectByTaskId(request, taskRequest.get(), task.get());
      TaskRequest.Body body = taskRequest.get().body(request, engine.isHidden());
      String taskId = task.get().getTaskId();
      TaskEngineConnection line = TaskEngineConnection.open(managers, taskId, Client.of(request), body.purpose());
      new Relay(new EngineExchange(line), headers -> { }, "the Engine of the task").forward(request,
          () -> taskRequest.get().prepare(request, body, taskId, line.version()), response, callback);
    } catch (Privileged asksTooMuch) {
      throw new Failure(403, "members of teams may not run a command with --privileged");
    } catch (Failure refused) {
      new Answer(response, target.version()).fail(refused);
      callback.succeeded();
    }
    return true;
  }

  private Optional<FindTaskResponse> find(Request request, TaskRequest taskRequest) {
    if (taskRequest.isAboutCommand()) {
      return Optional.of(FindTaskResponse.newBuilder().setTaskId(taskRequest.reference()).build());
    }
    String reference = taskRequest.reference();
    if (engine.show("/containers/" + URLEncoder.encode(reference, StandardCharsets.UTF_8) + "/json").isPresent()) {
      return Optional.empty();
    }
    Optional<FindTaskResponse> task = findInCluster(reference);
    if (task.isEmpty()) {
      ContainerNames.resolve(request, reference, engine);
    }
    return task;
  }

  /** Empty also when this node has no managers: then only its own containers exist. */
  private Optional<FindTaskResponse> findInCluster(String reference) {
    try {
      return Optional.of(managers.connections().findTask(FindTaskRequest.newBuilder().setReference(reference).build()));
    } catch (StatusException refused) {
      if (refused.getStatus().getCode() == Status.Code.INVALID_ARGUMENT
          || refused.getStatus().getCode() == Status.Code.PERMISSION_DENIED) {
        throw TaskEngineConnection.failure(refused.getStatus());
      }
      return Optional.empty();
    } catch (Failure noManager) {
      return Optional.empty();
    }
  }

  /**
   * {@code docker inspect} looks for a container first, and must not find one under a task's id, or it would never look for the
   * task. Other commands cannot be distinguished from it, so their users get the container's name instead.
   */
  private static void rejectInspectByTaskId(Request request, TaskRequest taskRequest, FindTaskResponse task) {
    boolean inspects = request.getMethod().equals("GET") && taskRequest.action().equals("/json") && !taskRequest.isAboutCommand();
    if (inspects && taskRequest.reference().equals(task.getTaskId())) {
      throw Failure.notFound("No such container: " + taskRequest.reference() + " (this is a task: its container is "
          + task.getName()
          + ")");
    }
  }

  /**
   * A request about one container, for the Engine of another node. The id of an {@code exec} that starts there includes the
   * task's id: any manager can handle later requests about it, and none has to remember it.
   *
   * @param reference the container, or the task of an {@code exec}, as the client wrote it
   * @param action the rest of the path, such as {@code /exec}; empty for the container itself
   * @param command the Engine's id of an {@code exec}; empty for a request about the container
   */
  record TaskRequest(String reference, String action, String command) {

    private static final Pattern CONTAINER = Pattern.compile("/containers/([^/]+)(/.*)?");
    private static final Pattern COMMAND = Pattern.compile("/exec/([0-9a-f]+)\\.([0-9a-z]+)(/.*)");
    /** Path segments after {@code /containers} that are not container names. */
    private static final Set<String> COLLECTION_PATHS = Set.of("json", "create", "prune");
    /** Names of requests in the managers' log; read-only requests are not logged. */
    private static final Map<String, String> PURPOSES = Map.of("GET /archive", "docker cp", "PUT /archive", "docker cp",
        "POST /attach", "docker attach", "GET /export", "docker export");
    private static final List<String> UNPRIVILEGED_EXEC_FIELDS = List.of("AttachStdin", "AttachStdout", "AttachStderr",
        "ConsoleSize",
        "DetachKeys", "Tty", "Env", "Cmd", "User", "WorkingDir");
    private static final int MAX_BODY_BYTES = 4 << 20;
    private static final JsonMapper JSON = new JsonMapper();

    /** Empty for other requests. */
    static Optional<TaskRequest> of(String path) {
      Matcher command = COMMAND.matcher(path);
      if (command.matches()) {
        return Optional.of(new TaskRequest(command.group(2), command.group(3), command.group(1)));
      }
      Matcher container = CONTAINER.matcher(path);
      return container.matches() && !COLLECTION_PATHS.contains(container.group(1))
          ? decoded(container.group(1)).map(name ->
              new TaskRequest(name, container.group(2) == null ? "" : container.group(2), "")) : Optional.empty();
    }

    /** Empty for malformed encoding, which is rejected elsewhere. */
    private static Optional<String> decoded(String part) {
      try {
        return Optional.of(URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8));
      } catch (IllegalArgumentException malformed) {
        return Optional.empty();
      }
    }

    boolean isAboutCommand() {
      return !command.isEmpty();
    }

    /** Whether the request creates an {@code exec}. */
    private boolean createsExec(String method) {
      return method.equals("POST") && action.equals("/exec") && !isAboutCommand();
    }

    /**
     * The body to send.
     *
     * @param purpose for the managers' log; empty for requests that are not logged
     */
    record Body(InputStream stream, long length, String purpose) {}

    /** Reads the body only when it creates an {@code exec}, since the log contains its command. */
    Body body(Request request, boolean isTeamMember) throws IOException {
      InputStream stream = Content.Source.asInputStream(request);
      if (!createsExec(request.getMethod())) {
        return new Body(stream, request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING) ? -1
            : Math.max(0, request.getLength()), isAboutCommand() ? ""
                : PURPOSES.getOrDefault(request.getMethod() + " " + action, ""));
      }
      byte[] body = stream.readNBytes(MAX_BODY_BYTES + 1);
      if (body.length > MAX_BODY_BYTES) {
        throw new Failure(413, "the body of the request is larger than " + MAX_BODY_BYTES + " bytes");
      }
      byte[] sent = isTeamMember ? withoutPrivileges(body) : body;
      return new Body(new ByteArrayInputStream(sent), sent.length, "docker exec " + program(sent));
    }

    /** Rebuilds the body from known fields, so that the Engine cannot interpret it differently from this check. */
    private static byte[] withoutPrivileges(byte[] body) throws IOException {
      JsonNode taskRequest;
      try {
        taskRequest = JSON.readTree(body);
      } catch (IOException malformed) {
        throw Failure.invalid("invalid JSON in the body of the request");
      }
      if (Member.find(taskRequest, "Privileged").filter(JsonNode::asBoolean).isPresent()) {
        throw new Privileged();
      }
      ObjectNode plain = JSON.createObjectNode();
      UNPRIVILEGED_EXEC_FIELDS.forEach(name -> Member.find(taskRequest, name).ifPresent(value -> plain.set(name, value)));
      return JSON.writeValueAsBytes(plain);
    }

    private static String program(byte[] body) {
      try {
        return JSON.readTree(body).path("Cmd").path(0).asText();
      } catch (IOException malformed) {
        return ""; // the Engine reports the error
      }
    }

    /** @throws Failure when the Engine is too old for the request */
    EngineRequest prepare(Request request, Body body, String taskId, ApiVersion engine) {
      EngineCall taskRequest = EngineCall.of(request.getMethod(), request.getHttpURI().getPathQuery());
      EngineCall call = isAboutCommand()
          ? new EngineCall(taskRequest.method(), taskRequest.version(), "/exec/" + command + action, taskRequest.query(),
              taskRequest.body()) : taskRequest;
      Optional<UnaryOperator<JsonNode>> answer = createsExec(request.getMethod())
          ? Optional.of(begun -> begun instanceof ObjectNode named
              ? named.put("Id", named.path("Id").asText() + "." + taskId) : begun)
          : Optional.of((UnaryOperator<JsonNode>) container -> ShownContainers.forClient(container, networks -> Map.of()))
              .filter(shown -> action.equals("/json") && !isAboutCommand());
      return new EngineRequest(AcceptedVersions.of(Optional.empty(), engine).translate(call).address(), body.stream(),
          body.length(),
          answer);
    }
  }

  /** A team member requested a privileged exec. The access check sends the response, as it also writes the audit log entry. */
  private static final class Privileged extends IOException {

    private static final long serialVersionUID = 1;
  }

  /** Identifies the user of a connection, by the unix socket's credentials or the client certificate. */
  private static final class Client {

    private static final String UNKNOWN = "somebody";

    private Client() {}

    /** Returns a short description for logs. */
    static String of(Request request) {
      User user = RequestUser.of(request);
      if (user.getWay() == User.Way.TOKEN) {
        return "the docker client with token " + user.getName();
      }
      EndPoint way = request.getConnectionMetaData().getConnection().getEndPoint();
      EndPoint.SslSessionData tls = way.getSslSessionData();
      if (tls != null) {
        X509Certificate[] certificates = tls.peerCertificates();
        return certificates == null || certificates.length == 0 ? UNKNOWN
            : "the docker client " + certificates[0].getSubjectX500Principal().getName();
      }
      try {
        return way.getTransport() instanceof SocketChannel socket
            ? "the docker client of user " + socket.getOption(ExtendedSocketOptions.SO_PEERCRED).user().getName() : UNKNOWN;
      } catch (IOException | UnsupportedOperationException unknown) {
        return UNKNOWN;
      }
    }
  }
}
