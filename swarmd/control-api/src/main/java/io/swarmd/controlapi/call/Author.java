package io.swarmd.controlapi.call;

import io.grpc.Context;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.User;
import io.swarmd.identity.Caller;
import io.swarmd.proto.AuditReporter;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Transaction;
import io.swarmd.store.access.AuditNote;
import java.util.Objects;
import java.util.function.Function;

/** Identifies the caller for the audit log. */
public final class Author {

  /** The name of the called method, while the cluster is audited. */
  public static final Context.Key<String> METHOD = Context.key("method");

  private Author() {}

  /** Returns the closure with the author of the call in this context. */
  public static <R> Function<Transaction, R> withAuthor(Context call, Function<Transaction, R> closure) {
    return AuditNote.withAuthor(closure, () -> of(call));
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
