package io.swarmd.identity.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.netty.channel.DefaultEventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.swarmd.api.ControlGrpc;
import io.swarmd.api.DispatcherGrpc;
import io.swarmd.identity.transport.CallThreads.SingleWriteResponses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SingleWriteResponsesTest {

  private final DefaultEventLoopGroup threads = new DefaultEventLoopGroup(2);
  private final EventExecutor connection = threads.next();
  private final SingleWriteResponses answers = new SingleWriteResponses(threads);
  /** What reached the connection, and whether on its thread. */
  private final List<String> sent = Collections.synchronizedList(new ArrayList<>());

  @AfterEach
  void tearDown() {
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  @Test
  void sendsCompleteResponseOnConnectionThread() throws Exception {
    ServerCall<Object, Object> call = connection.submit(() -> begin(ControlGrpc.getCreateServiceMethod())).get();
    call.sendHeaders(new Metadata());
    call.sendMessage("answer");
    connection.submit(() -> assertThat(sent).isEmpty()).get();

    call.close(Status.OK, new Metadata());

    connection.submit(() -> assertThat(sent).containsExactly("headers here", "answer here", "OK here")).get();
  }

  @Test
  void sendsErrorWithoutHeadersAndMessage() throws Exception {
    connection.submit(() -> begin(ControlGrpc.getCreateServiceMethod()).close(Status.NOT_FOUND, new Metadata())).get();

    assertThat(sent).containsExactly("NOT_FOUND here");
  }

  @Test
  void leavesStreamsAndCallsOfOtherThreadsAlone() throws Exception {
    connection.submit(() -> begin(DispatcherGrpc.getAssignmentsMethod()).sendMessage("first")).get();
    begin(ControlGrpc.getCreateServiceMethod()).sendMessage("only");

    assertThat(sent).containsExactly("first here", "only elsewhere");
  }

  /** The call as seen by a service invoked on this thread. */
  private ServerCall<Object, Object> begin(MethodDescriptor<?, ?> method) {
    List<ServerCall<Object, Object>> begun = new ArrayList<>();
    answers.interceptCall(new Recorded(method), new Metadata(), (call, headers) -> {
      begun.add(call);
      return new ServerCall.Listener<>() {};
    });
    return begun.getFirst();
  }

  private final class Recorded extends ServerCall<Object, Object> {

    private final MethodDescriptor<?, ?> method;

    Recorded(MethodDescriptor<?, ?> method) {
      this.method = method;
    }

    private void record(Object what) {
      sent.add(what + (connection.inEventLoop() ? " here" : " elsewhere"));
    }

    @Override
    public void sendHeaders(Metadata headers) {
      record("headers");
    }

    @Override
    public void sendMessage(Object message) {
      record(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      record(status.getCode());
    }

    @Override
    public void request(int messages) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    @SuppressWarnings("unchecked")
    public MethodDescriptor<Object, Object> getMethodDescriptor() {
      return (MethodDescriptor<Object, Object>) method;
    }
  }
}
