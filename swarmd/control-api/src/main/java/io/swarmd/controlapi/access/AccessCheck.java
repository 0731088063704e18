package io.swarmd.controlapi.access;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.loop.Environment;
import io.swarmd.loop.EventLoop;
import io.swarmd.model.access.Policy;
import io.swarmd.model.access.Rights;
import io.swarmd.model.service.Stack;
import io.swarmd.proto.CallingUser;
import io.swarmd.proto.ReasonTrailer;
import io.swarmd.store.Change;
import io.swarmd.store.ChangeSet;
import io.swarmd.store.Store;
import io.swarmd.store.StoreView;
import io.swarmd.store.Subscription;
import io.swarmd.store.Table;
import io.swarmd.store.access.StoredPolicy;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Enforces the access policy for every call of a user, on the manager that answers it (docs/reference/teams/calls.md, 2.1 and
 * 2.5). A call needs the {@link RequiredRole} of its method for as long as it lasts. Calls of nodes and of the machine's owner
 * pass untouched. Thread-safe.
 */
public final class AccessCheck implements ServerInterceptor {

  private final Store store;
  private final StoredPolicy policy = new StoredPolicy();
  private final OpenStreams streams;

  public AccessCheck(Environment environment, Store store) {
    this.store = store;
    this.streams = new OpenStreams(environment.newLoop("access-check"));
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    User user = CallingUser.KEY.get();
    if (user == null || user.getOwnsMachine() && policy.rightsOf(Optional.of(user), store.view()).admin()) {
      return next.startCall(call, headers);
    }
    UserCall<Q, A> checked = new UserCall<>(call, user);
    if (!checked.checkAuthorized()) {
      return new ServerCall.Listener<>() {};
    }
    ServerCall.Listener<Q> listener = checked.listener(next.startCall(checked, headers));
    if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
      streams.add(checked);
    }
    return listener;
  }

  /** A call that this check can end at any time. To its service that looks as if the client had cancelled it. */
  private final class UserCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    private final User user;
    private final RequiredRole role;
    /** Set under the lock, so that nothing is sent after the end. */
    private boolean closed;
    private volatile boolean ended;
    /** The request that names the services or the task of a stream. */
    private volatile Optional<Message> target = Optional.empty();

    UserCall(ServerCall<Q, A> call, User user) {
      super(call);
      this.user = user;
      this.role = RequiredRole.of(call.getMethodDescriptor().getFullMethodName());
    }

    /** Closes the call unless the user is currently authorized. */
    boolean checkAuthorized() {
      return passes(() -> {
        StoreView view = store.view();
        Rights rights = checkRole(view);
        if (!rights.admin()) {
          target.ifPresent(request -> TaskTargets.check(request, user, rights, view));
        }
      });
    }

    private Rights checkRole(StoreView view) {
      Rights rights = policy.rightsOf(Optional.of(user), view);
      if (!role.isHeldBy(rights)) {
        throw Refusal.denied(user, "call " + getMethodDescriptor().getBareMethodName() + ": that is for " + role.audience());
      }
      return rights;
    }

    private boolean passes(Runnable check) {
      try {
        check.run();
      } catch (StatusRuntimeException refused) {
        ended = true;
        close(refused.getStatus(), ReasonTrailer.of(ReasonTrailer.read(refused)));
      }
      return !ended;
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!closed) {
        super.sendHeaders(headers);
      }
    }

    /** A lagging manager may learn of the policy during a stream. A unary response is always sent: its write is done. */
    @Override
    public void sendMessage(A message) {
      if (getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY || passes(() -> checkRole(store.view()))) {
        synchronized (this) {
          if (!closed) {
            super.sendMessage(message);
          }
        }
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      synchronized (this) {
        if (closed) {
          return;
        }
        closed = true;
      }
      super.close(status, trailers);
    }

    @Override
    public boolean isCancelled() {
      return ended || super.isCancelled();
    }

    ServerCall.Listener<Q> listener(ServerCall.Listener<Q> service) {
      return new SimpleForwardingServerCallListener<>(service) {
        private final ExecRequest exec = new ExecRequest(user);

        @Override
        public void onMessage(Q sent) {
          Q message = limited(sent);
          if (target.isEmpty() && (message instanceof SubscribeLogsRequest || message instanceof ToTask)) {
            target = Optional.of((Message) message);
            checkAuthorized();
          }
          if (ended) {
            return;
          }
          if (message instanceof ToTask part && !policy.rightsOf(Optional.of(user), store.view()).admin()) {
            passes(() -> forward(exec.next(part)));
          } else {
            super.onMessage(message);
          }
        }

        @SuppressWarnings("unchecked")
        private Q limited(Q message) {
          return message instanceof SubscribeLogsRequest logs
              ? (Q) TaskTargets.limited(logs, policy.rightsOf(Optional.of(user), store.view())) : message;
        }

        @SuppressWarnings("unchecked")
        private void forward(Optional<ToTask> part) {
          part.ifPresentOrElse(checked -> super.onMessage((Q) checked), () -> request(1));
        }

        @Override
        public void onHalfClose() {
          if (!ended) {
            super.onHalfClose();
          }
        }

        @Override
        public void onCancel() {
          streams.remove(UserCall.this);
          super.onCancel();
        }

        @Override
        public void onComplete() {
          streams.remove(UserCall.this);
          if (ended) {
            super.onCancel();
          } else {
            super.onComplete();
          }
        }
      };
    }
  }

  /** Checks open streams again when the policy or the owner of a service changes. Watches the store only while there are any. */
  private final class OpenStreams implements Subscription.Watcher {

    private final EventLoop loop;
    /** Only used on the loop, like the subscription. */
    private final Set<UserCall<?, ?>> calls = new HashSet<>();
    private Subscription subscription;

    OpenStreams(EventLoop loop) {
      this.loop = loop;
    }

    void add(UserCall<?, ?> call) {
      loop.execute(() -> {
        if (calls.isEmpty()) {
          subscription = store.watch(loop, this);
        }
        calls.add(call);
        call.checkAuthorized();
      });
    }

    void remove(UserCall<?, ?> call) {
      if (call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY) {
        loop.execute(() -> {
          if (calls.remove(call) && calls.isEmpty()) {
            subscription.close();
          }
        });
      }
    }

    @Override
    public Collection<Table<?>> kinds() {
      return List.of(Table.RESOURCE, Table.SERVICE);
    }

    @Override
    public void onChanges(ChangeSet changes) {
      onResync(changes.after());
    }

    /** Whether the change can revoke rights. */
    @Override
    public boolean isWokenBy(Change<?> change, StoreView state) {
      return change.id().equals(Policy.ID)
          || change instanceof Change.Updated<?>(var _, Service after, Service before)
          && !Stack.of(after.getSpec().getAnnotations()).equals(Stack.of(before.getSpec().getAnnotations()));
    }

    @Override
    public void onResync(StoreView view) {
      List.copyOf(calls).forEach(UserCall::checkAuthorized);
    }
  }
}
