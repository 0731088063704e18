package io.swarmd.dockerapi.login;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import io.swarmd.api.v1.User;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Answer;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Limits;
import io.swarmd.dockerapi.http.RequestUser;
import io.swarmd.dockerapi.http.Target;
import io.swarmd.http.Multiplexer;
import io.swarmd.proto.CallFrame;
import io.swarmd.proto.CallFrame.Kind;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Proxies gRPC calls to the control socket on behalf of the request's user (docs/reference/teams/logins.md, 5.4). Each call is a
 * separate request, authenticated like any other. Only its messages are forwarded. The managers check permissions.
 */
public final class CallGateway {

  private static final Pattern METHOD = Pattern.compile(CallFrame.PATH + "([\\w.]{1,100}/\\w{1,100})");
  private static final int MAX_MESSAGE_BYTES = 4 << 20;
  /** A client disconnect is not detected during a unary call. Some calls copy images. */
  private static final long UNARY_TIMEOUT_MINUTES = 10;

  private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
    @Override
    public InputStream stream(byte[] message) {
      return new ByteArrayInputStream(message);
    }

    @Override
    public byte[] parse(InputStream message) {
      try {
        return message.readAllBytes();
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }
  };

  private final Managers managers;
  private final Semaphore freeStreams = new Semaphore(Limits.USUAL.connections());

  /** @param managers managers whose calls carry no user */
  public CallGateway(Managers managers) {
    this.managers = managers;
  }

  /** Returns false for other requests. The request's user must be set. */
  public boolean handle(Request request, Response response, Callback callback) throws IOException {
    Target target = Target.of(request);
    Matcher name = METHOD.matcher(target.path());
    if (!request.getMethod().equals("POST") || !name.matches()) {
      return false;
    }
    Channel manager;
    try {
      manager = channelOf(RequestUser.of(request));
    } catch (Failure refused) {
      new Answer(response, target.version()).fail(refused);
      callback.succeeded();
      return true;
    }
    var method = MethodDescriptor.newBuilder(BYTES, BYTES).setFullMethodName(name.group(1));
    EndPoint client = request.getConnectionMetaData().getConnection().getEndPoint();
    if (request.getHeaders().contains(HttpHeader.UPGRADE, Multiplexer.PROTOCOL) && !MultiplexedConnection.isStream(client)) {
      upgrade(request, response, Multiplexer.PROTOCOL,
          new MultiplexedConnection(client, request.getConnectionMetaData().getConnector(), freeStreams));
      callback.succeeded();
    } else if (request.getHeaders().contains(HttpHeader.UPGRADE, CallFrame.PROTOCOL)) {
      upgrade(request, response, CallFrame.PROTOCOL, new Streams(client, request.getComponents().getExecutor(), manager,
          method.setType(MethodDescriptor.MethodType.BIDI_STREAMING).build()));
      callback.succeeded();
    } else {
      ByteBuffer answer = unary(request, manager, method.setType(MethodDescriptor.MethodType.UNARY).build());
      response.getHeaders().put(HttpHeader.CONTENT_TYPE, CallFrame.MEDIA_TYPE).put(HttpHeader.CONTENT_LENGTH, answer.remaining());
      response.write(true, answer, callback);
    }
    return true;
  }

  /** Whether the request is a unary call, or opens a connection for further requests. */
  public static boolean isCallWithoutStream(Request request) {
    return request.getMethod().equals("POST") && METHOD.matcher(Target.of(request).path()).matches()
        && !request.getHeaders().contains(HttpHeader.UPGRADE, CallFrame.PROTOCOL);
  }

  private static void upgrade(Request request, Response response, String protocol, UpgradedConnection connection) {
    response.setStatus(HttpStatus.SWITCHING_PROTOCOLS_101);
    response.getHeaders().put(HttpHeader.CONNECTION, "Upgrade").put(HttpHeader.UPGRADE, protocol);
    request.setAttribute(HttpStream.UPGRADE_CONNECTION_ATTRIBUTE, connection);
  }

  private Channel channelOf(User user) {
    if (user.getWay() == User.Way.VIEWER_LISTENER || user.getWay() == User.Way.TEAM_TASK) {
      throw new Failure(403, "this socket is for programs: swarmctl cannot use it");
    }
    return managers.as(user).channel().get();
  }

  /** The response is one frame: the message or an error status. */
  private static ByteBuffer unary(Request request, Channel manager, MethodDescriptor<byte[], byte[]> method) throws IOException {
    try {
      InputStream body = Content.Source.asInputStream(request);
      byte[] message = CallFrame.read(body, MAX_MESSAGE_BYTES).content();
      if (body.read() >= 0) {
        throw Status.INTERNAL.withDescription("a unary call has one frame").asRuntimeException();
      }
      return ByteBuffer.wrap(new CallFrame(Kind.MESSAGE, ClientCalls.blockingUnaryCall(manager, method,
          CallOptions.DEFAULT.withDeadlineAfter(UNARY_TIMEOUT_MINUTES, TimeUnit.MINUTES), message)).encode());
    } catch (StatusRuntimeException refused) {
      return ByteBuffer.wrap(CallFrame.of(refused.getStatus()).encode());
    } catch (EOFException cut) {
      return ByteBuffer.wrap(CallFrame.of(Status.INTERNAL.withDescription("the request is incomplete")).encode());
    }
  }

  /** The upgraded connection of one call. Each direction has a thread, which waits while its receiver is slow. */
  private static final class Streams extends UpgradedConnection {

    private final Channel manager;
    private final MethodDescriptor<byte[], byte[]> method;
    private volatile BlockingClientCall<byte[], byte[]> call;

    Streams(EndPoint client, Executor executor, Channel manager, MethodDescriptor<byte[], byte[]> method) {
      super(client, executor);
      this.manager = manager;
      this.method = method;
    }

    @Override
    public void onOpen() {
      super.onOpen();
      call = ClientCalls.blockingBidiStreamingCall(manager, method, CallOptions.DEFAULT);
      Thread.ofVirtual().name("call-to-manager").start(this::toManager);
      Thread.ofVirtual().name("call-from-manager").start(this::fromManager);
    }

    /** Keeps reading after the last message to detect a client disconnect. */
    private void toManager() {
      try (InputStream client = input()) {
        CallFrame frame = CallFrame.read(client, MAX_MESSAGE_BYTES);
        for (; frame.kind() == Kind.MESSAGE; frame = CallFrame.read(client, MAX_MESSAGE_BYTES)) {
          call.write(frame.content());
        }
        call.halfClose();
        client.read();
        close();
      } catch (StatusException ended) {
        // The other thread sends the status.
      } catch (StatusRuntimeException malformed) {
        call.cancel(malformed.getStatus().getDescription(), null);
      } catch (IOException | InterruptedException | IllegalStateException gone) {
        close();
      }
    }

    private void fromManager() {
      try {
        send(CallFrame.of(sendMessages()));
      } catch (IOException | InterruptedException gone) {
        // The connection is closed below.
      } finally {
        close();
      }
    }

    private Status sendMessages() throws IOException, InterruptedException {
      try {
        for (byte[] message = call.read(); message != null; message = call.read()) {
          send(new CallFrame(Kind.MESSAGE, message));
        }
        return Status.OK;
      } catch (StatusException failed) {
        return failed.getStatus();
      }
    }

    private void send(CallFrame frame) throws IOException {
      write(ByteBuffer.wrap(frame.encode()));
    }

    @Override
    public void onClose(Throwable cause) {
      if (call != null) {
        call.cancel("the client has disconnected", null);
      }
      super.onClose(cause);
    }
  }
}
