package io.swarmd.testtools;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;

/**
 * Gives each gRPC call its own deadline, unless it has one. A stub's deadline starts when the stub is created, so a long-lived
 * stub fails all its later calls.
 */
public record CallDeadline(int seconds) implements ClientInterceptor {

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return next.newCall(method, options.getDeadline() == null ? options.withDeadlineAfter(seconds, TimeUnit.SECONDS) : options);
  }
}
