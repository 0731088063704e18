package io.swarmd.controlapi.call;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.User;
import io.swarmd.identity.Caller;
import io.swarmd.proto.AuditReporter;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.AuditNote;
import io.swarmd.store.state.StateTransaction;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Identifies the caller for the audit log and the history. */
public final class Author {

  /** The name of the called method, while the cluster is audited. */
  public static final Context.Key<String> METHOD = Context.key("method");

  /** Absent where no history is recorded. */
  public static final Context.Key<Listener> LISTENER = Context.key("author-listener");

  /** Learns of each transaction of a call before it is committed. It runs on the store's loop, so it must be quick. */
  public interface Listener {

    /**
     * @param version of the store after the transaction
     * @param ids of the changed objects
     */
    void proposed(long version, List<String> ids, AuditEvent author);
  }

  private Author() {}

  /** Returns an interceptor that adds the listener to each call, and then runs the given one. */
  public static ServerInterceptor reportingTo(Listener listener, ServerInterceptor inner) {
    return new ServerInterceptor() {
      @Override
      public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return Contexts.interceptCall(Context.current().withValue(LISTENER, listener), call, headers,
            (_, _) -> inner.interceptCall(call, headers, next));
      }
    };
  }

  /** Returns the closure with the author of the call in this context. */
  public static <R> Function<Transaction, R> withAuthor(Context call, Function<Transaction, R> closure) {
    Listener listener = LISTENER.get(call);
    return listener == null ? AuditNote.withAuthor(closure, () -> of(call)) : withAuthor(of(call), listener, closure);
  }

  /** For work that managers do for an author after the call has ended. */
  public static <R> Function<Transaction, R> withAuthor(AuditEvent author, Listener listener, Function<Transaction, R> closure) {
    Function<Transaction, R> audited = AuditNote.withAuthor(closure, () -> author);
    return tx -> {
      R result = audited.apply(tx);
      if (tx instanceof StateTransaction own && own.changeCount() > 0) {
        listener.proposed(tx.version() + 1, own.changedIds(), author);
      }
      return result;
    };
  }

  public static AuditEvent of(Context call) {
    AuditEvent.Builder author =
        AuditEvent.newBuilder().setAction(AuditEvent.Action.CHANGE).setCall(Objects.requireNonNullElse(METHOD.get(call), ""));
    User user = CallingUser.KEY.get(call);
    Caller caller = Caller.KEY.get(call);
    // A manager passes on the calls of its control socket under its own certificate.
    boolean atManager = caller != null && caller.isManager() && caller.forwardedBy().isEmpty();
    if (user != null) {
      author.setUser(user);
    } else if (caller != null && !caller.isLocal()) {
      author.setUser(User.newBuilder().setName(atManager ? "root" : "node:" + caller.nodeId()).setWay(User.Way.CERTIFICATE)
          .setAddress(caller.remoteAddress()));
    }
    if (atManager) {
      author.setNodeId(caller.nodeId());
    }
    return AuditReporter.shortened(author.build());
  }
}
