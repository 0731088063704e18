package io.swarmd.identity.transport;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.util.function.Supplier;

/** Has every method, and fails each call as unavailable. */
final class RefusedMethods extends HandlerRegistry {
  private static final MethodDescriptor.Marshaller<InputStream> UNREAD = new MethodDescriptor.Marshaller<>() {
    @Override
    public InputStream stream(InputStream value) {
      return value;
    }

    @Override
    public InputStream parse(InputStream stream) {
      return stream;
    }
  };

  private final Supplier<String> reason;

  RefusedMethods(Supplier<String> reason) {
    this.reason = reason;
  }

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
    MethodDescriptor<InputStream, InputStream> method =
        MethodDescriptor.newBuilder(UNREAD, UNREAD).setType(MethodDescriptor.MethodType.UNKNOWN).setFullMethodName(name).build();
    return ServerMethodDefinition.create(method, (call, _) -> {
      call.close(Status.UNAVAILABLE.withDescription(reason.get()), new Metadata());
      return new ServerCall.Listener<>() {};
    });
  }
}
