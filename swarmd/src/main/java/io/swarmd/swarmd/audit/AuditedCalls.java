package io.swarmd.swarmd.audit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.swarmd.api.Annotations;
import io.swarmd.api.v1.AccessGrpc;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.AuditEvent.Action;
import io.swarmd.api.v1.LoginGrpc;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TakeBackupRequest;
import io.swarmd.api.v1.TaskConnectionsGrpc;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.VolumeBackupRequest;
import io.swarmd.api.v1.VolumeBackupsGrpc;
import io.swarmd.controlapi.call.Author;
import io.swarmd.identity.Caller;
import io.swarmd.model.backup.VolumeBackup;
import io.swarmd.model.service.Stack;
import io.swarmd.proto.AuditReporter;
import io.swarmd.proto.CallingUser;
import io.swarmd.store.Store;
import io.swarmd.store.Table;
import io.swarmd.store.access.AuditNote;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Audits users' rejected calls, connections to tasks and reads of backups, on the manager that receives them. It must run before
 * any interceptor that rejects or forwards. It also records the method name for the author of a change.
 */
public final class AuditedCalls implements ServerInterceptor {

  /** Docker API calls that only inspect a container, or continue an exec that was already audited. */
  private static final Pattern UNAUDITED_PATHS =
      Pattern.compile("(/v[0-9.]+)?/(containers/[^/]+/(json|logs|stats|top|changes|resize|wait)|exec/[^/]+/(json|start|resize))");
  /** An entrypoint may take the first word of a one-off command as an argument. */
  private static final Pattern PROGRAM = Pattern.compile("[\\w./][\\w./-]*");

  private final Store store;
  private final AuditReporter reporter;

  public AuditedCalls(Store store, AuditReporter reporter) {
    this.store = store;
    this.reporter = reporter;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!AuditNote.isOn(store.view()) && !AccessGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      return next.startCall(call, headers);
    }
    Context named = Context.current().withValue(Author.METHOD, call.getMethodDescriptor().getBareMethodName());
    // Other managers have already audited the calls they forward. They never forward connections.
    if (!Caller.current().isLocal() && !TaskConnectionsGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
      return Contexts.interceptCall(named, call, headers, next);
    }
    AuditingCall<Q, A> watched = new AuditingCall<>(call, named);
    return new SimpleForwardingServerCallListener<>(Contexts.interceptCall(named, watched, headers, next)) {
      @Override
      public void onMessage(Q message) {
        if (watched.request == null) {
          watched.request = message;
        }
        super.onMessage(message);
        if (message instanceof ToTask part && watched.request instanceof ToTask first && !watched.failed) {
          reportConnection(first.getOpen(), part, named);
        }
      }
    };
  }

  /** Only the program of a command is named: its arguments may hold passwords. */
  private void reportConnection(OpenConnection open, ToTask part, Context call) {
    if (part.hasOpen() && open.hasCommand()) {
      report(Action.EXEC, program(open), open, call);
    } else if (part.hasOpen() && open.hasPort()) {
      report(Action.PORT_FORWARD, "port " + Integer.toUnsignedString(open.getPort()), open, call);
    } else if (part.hasCall() && open.hasEngine()) {
      // The purpose is supplied by the client, so rely on the call instead.
      String path = part.getCall().getTarget().split("\\?", 2)[0];
      if (!part.getCall().getMethod().equals("HEAD") && !UNAUDITED_PATHS.matcher(path).matches()) {
        report(Action.EXEC, (open.getPurpose() + " (" + part.getCall().getMethod() + " "
            + path.substring(path.lastIndexOf('/') + 1) + ")").strip(), open, call);
      }
    }
  }

  /** The arguments of a one-off command are in its task. */
  private String program(OpenConnection open) {
    if (open.getCommand().getWordsCount() > 0) {
      return open.getCommand().getWords(0).strip().split("\\s")[0];
    }
    return store.view().get(Table.TASK, open.getTaskId()).map(task -> task.getSpec().getContainer())
        .flatMap(container -> Stream.concat(container.getCommandList().stream(), container.getArgsList().stream())
            .filter(word -> !word.isEmpty()).findFirst())
        .filter(PROGRAM.asMatchPredicate()).orElse("");
  }

  /** Called on the first response, so that a read that fails halfway is audited too. */
  private void reportRead(Object request, String method, Context call) {
    if (method.equals(VolumeBackupsGrpc.getReadDumpMethod().getFullMethodName()) && request instanceof VolumeBackupRequest dump) {
      reporter.report(Author.of(call).toBuilder().setAction(Action.READ).setKind(Table.VOLUME.name()).setName(dump.getVolume())
          .setDetail("dump " + (dump.getSnapshot().isEmpty() ? "latest" : VolumeBackup.shortId(dump.getSnapshot()))
              + (dump.getSourceVolume().isEmpty() ? "" : " of " + dump.getSourceVolume())).build());
    } else if (request instanceof TakeBackupRequest) {
      reporter.report(
          Author.of(call).toBuilder().setAction(Action.READ).setKind(Table.CLUSTER.name()).setDetail("a backup").build());
    }
  }

  private void report(Action action, String detail, OpenConnection open, Context call) {
    AuditEvent.Builder event = Author.of(call).toBuilder().setAction(action).setDetail(detail);
    name(event, Table.TASK, open.getTaskId());
    reporter.report(event.build());
  }

  /** Names the object of a request: the stored one whose id it has, or else the one that its spec describes. */
  private void name(AuditEvent.Builder event, Message request) {
    if (request instanceof VolumeBackupRequest backup) {
      event.setKind(Table.VOLUME.name()).setName(backup.getVolume());
      return;
    }
    for (Map.Entry<FieldDescriptor, Object> field : request.getAllFields().entrySet()) {
      for (Table<?> table : Table.ALL) {
        if (field.getKey().getName().equals(table.name() + "_id") && field.getValue() instanceof String id) {
          name(event, table, id);
          return;
        }
      }
      if (field.getValue() instanceof Annotations object) {
        String type = request.getDescriptorForType().getName();
        Table.ALL.stream().filter(table -> type.equalsIgnoreCase(table.name() + "Spec")).findFirst()
            .ifPresent(table -> event.setKind(table.name()));
        event.setName(object.getName()).setStack(Stack.of(object));
        return;
      }
      if (field.getValue() instanceof Message part && List.of("open", "spec").contains(field.getKey().getName())) {
        name(event, part);
        return;
      }
    }
  }

  private <T extends Message> void name(AuditEvent.Builder event, Table<T> table, String id) {
    event.setKind(table.name()).setName(id);
    store.view().get(table, id).ifPresent(
        object -> event.setName(table.objectName(object)).setStack(Stack.of(Differences.annotations(object))));
  }

  private final class AuditingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

    private final Context context;
    private volatile Object request;
    private volatile boolean failed;
    private volatile boolean responded;

    AuditingCall(ServerCall<Q, A> call, Context context) {
      super(call);
      this.context = context;
    }

    @Override
    public void sendMessage(A message) {
      if (!responded) {
        responded = true;
        reportRead(request, getMethodDescriptor().getFullMethodName(), context);
      }
      super.sendMessage(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      failed = !status.isOk();
      // The node makes the login calls itself, and reports a rejection with the user who attempted it.
      boolean isLogin = LoginGrpc.SERVICE_NAME.equals(getMethodDescriptor().getServiceName())
          && CallingUser.KEY.get(context) == null;
      if (status.getCode() == Status.Code.PERMISSION_DENIED && !isLogin) {
        AuditEvent.Builder event = Author.of(context).toBuilder().setAction(Action.REFUSED)
            .setDetail(Objects.requireNonNullElse(status.getDescription(), ""));
        if (request instanceof Message first) {
          name(event, first);
        }
        reporter.report(event.build());
      }
      super.close(status, trailers);
    }
  }
}
