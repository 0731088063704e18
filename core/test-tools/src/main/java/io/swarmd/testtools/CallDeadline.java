package io.swarmd.testtools;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;

/**
 * Gives each gRPC call a deadline of its own, unless it has one. The deadline of a stub starts when the stub is made, so a stub
 * that is kept fails all its later calls.
 */
public record CallDeadline(int seconds) implements ClientInterceptor {

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return next.newCall(method, options.getDeadline() == null ? options.withDeadlineAfter(seconds, TimeUnit.SECONDS) : options);
  }
}
