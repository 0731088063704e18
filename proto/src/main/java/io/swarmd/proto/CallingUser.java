package io.swarmd.proto;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.swarmd.api.v1.User;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The user for whom a call is made. A call of a manager without one is the node's own, and may do everything. So a server that
 * acts for users names one in each call, if only {@link #UNKNOWN}.
 */
public final class CallingUser {

  public static final User UNKNOWN = User.getDefaultInstance();
  public static final Metadata.Key<User> HEADER = Metadata.Key.of("swarmd-user-bin", ProtoUtils.metadataMarshaller(UNKNOWN));
  public static final Context.Key<User> KEY = Context.key("user");

  private CallingUser() {}

  /** The user of the call that this thread serves. Other threads do not know it: read it before work is handed on. */
  public static Optional<User> current() {
    return Optional.ofNullable(KEY.get());
  }

  /** The user that a caller names. A header that cannot be read, or several, count as {@link #UNKNOWN}. */
  public static Optional<User> of(Metadata headers) {
    Iterable<User> named = headers.getAll(HEADER);
    if (named == null) {
      return Optional.empty();
    }
    try {
      var users = named.iterator();
      User first = users.next();
      return Optional.of(users.hasNext() ? UNKNOWN : first);
    } catch (IllegalArgumentException unreadable) {
      return Optional.of(UNKNOWN);
    }
  }

  /** Names the user in each call of a channel, in place of any other. The supplier runs on the calling thread. */
  public static ClientInterceptor sending(Supplier<User> user) {
    return replacing(() -> Optional.of(user.get()));
  }

  /** Removes the user from each call of a client's channel, whose connection says who calls. */
  public static ClientInterceptor sendingNone() {
    return replacing(Optional::empty);
  }

  private static ClientInterceptor replacing(Supplier<Optional<User>> user) {
    return new ClientInterceptor() {
      @Override
      public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        Optional<User> calling = user.get();
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
          @Override
          public void start(Listener<A> listener, Metadata headers) {
            headers.discardAll(HEADER);
            calling.ifPresent(named -> headers.put(HEADER, named));
            super.start(listener, headers);
          }
        };
      }
    };
  }
}
