package io.swarmd.csi;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.csi.ControllerGrpc;
import io.swarmd.api.v1.DriverAnswer;
import io.swarmd.api.v1.DriverCall;
import io.swarmd.loop.FailureCause;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;

/**
 * Encodes calls to a CSI controller on another node, and their responses. The caller uses {@link #call} and {@link
 * #decodeResponse}; the node that runs the plugin uses {@link #execute}.
 */
public final class ControllerCalls {

  private ControllerCalls() {}

  /** @param method of {@link ControllerGrpc} */
  public static <Q extends Message> DriverCall call(String driver, MethodDescriptor<Q, ?> method, Q request) {
    return DriverCall.newBuilder().setDriver(driver).setMethod(method.getBareMethodName())
        .setRequest(request.toByteString()).build();
  }

  /** @throws StatusRuntimeException if the remote call failed, with the same status as a local call */
  public static <A> A decodeResponse(MethodDescriptor<?, A> method, DriverAnswer answer) {
    if (answer.getCode() != Status.Code.OK.value()) {
      throw Status.fromCodeValue(answer.getCode()).withDescription(answer.getMessage()).asRuntimeException();
    }
    return method.parseResponse(answer.getResponse().newInput());
  }

  /** Runs a call from another node. A failure is returned as a response. */
  public static CompletableFuture<DriverAnswer> execute(Driver driver, DriverCall call) {
    return ControllerGrpc.getServiceDescriptor().getMethods().stream()
        .filter(method -> method.getBareMethodName().equals(call.getMethod())).findFirst()
        .map(method -> execute(driver, method, call.getRequest()))
        .orElseGet(() -> CompletableFuture.completedFuture(failed(Status.UNIMPLEMENTED.withDescription(
            "this node does not know the call " + call.getMethod() + ": upgrade its swarmd").asRuntimeException())));
  }

  private static <Q, A> CompletableFuture<DriverAnswer> execute(Driver driver, MethodDescriptor<Q, A> method,
      ByteString request) {
    return driver.call(method, method.parseRequest(request.newInput()))
        .thenApply(answer -> DriverAnswer.newBuilder().setResponse(bytes(method.streamResponse(answer))).build())
        .exceptionally(ControllerCalls::failed);
  }

  private static ByteString bytes(InputStream stream) {
    try (stream) {
      return ByteString.readFrom(stream);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** Encodes a failure as a response. */
  public static DriverAnswer failed(Throwable failure) {
    return DriverAnswer.newBuilder().setCode(Status.fromThrowable(FailureCause.of(failure)).getCode().value())
        .setMessage(DriverFailure.reason(failure)).build();
  }
}
