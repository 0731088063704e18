package io.swarmd.web.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Annotations;
import io.swarmd.api.v1.AuditEvent;
import io.swarmd.api.v1.AuditReportsGrpc;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.access.Rights;
import io.swarmd.model.service.Stack;
import io.swarmd.proto.AuditReporter;
import java.time.Duration;
import java.util.Optional;

/**
 * What the flags and a user's role allow on the page (docs/reference/web-api.md). Managers still check each call.
 *
 * @param own clients whose calls carry no user
 */
public record Permissions(Access access, boolean changes, boolean manage, WebStreams streams, Managers own) {

  private static final Duration AUDIT_TIMEOUT = Duration.ofSeconds(20);

  /** Each includes the ones before it. */
  public enum Level { CHANGE, MANAGE, JOIN_TOKENS }

  private Optional<String> whyNot(Level level, WebCaller caller) {
    Rights rights = caller.rights();
    if (caller.hasViewerCertificate()) {
      return Optional.of("Your certificate is for viewing only.");
    }
    if (!rights.admin() && !rights.operator() && rights.teams().isEmpty()) {
      return Optional.of("Your role is viewer. Changes are for admins, operators and members of teams.");
    }
    if (!changes) {
      return Optional.of("This page is read-only. Start swarmd with --web-changes to scale, roll back and drain, "
          + "and also with --web-manage and a login to restart, edit and restore.");
    }
    if (level != Level.CHANGE && (!manage || access instanceof Access.ThisMachine)) {
      return Optional.of("Restart, edit, backups, data moves and join tokens need swarmd's flag --web-manage and a login.");
    }
    return level == Level.JOIN_TOKENS && !rights.admin() ? Optional.of("Join tokens are for admins.") : Optional.empty();
  }

  public ObjectNode json(WebCaller caller) {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("change", whyNot(Level.CHANGE, caller).isEmpty())
        .put("manage", whyNot(Level.MANAGE, caller).isEmpty()).put("joinTokens", whyNot(Level.JOIN_TOKENS, caller).isEmpty());
    whyNot(Level.MANAGE, caller).ifPresent(why -> json.put("why", why));
    return json;
  }

  /** Rejects the request that this thread serves, unless its user has the permission. */
  public void require(Level level, Call call) {
    whyNot(level, streams.current()).ifPresent(why -> reject(call, why));
  }

  /** Others get the service without its variables, which would look as if it had none. */
  public void requireOwner(Annotations service, Call call) {
    if (!streams.current().rights().owns(service)) {
      reject(call, "Only its team and admins may change or inspect service " + service.getName() + ".");
    }
  }

  private void reject(Call call, String why) {
    streams.audit().rejected(streams.current().user(), path(call), why);
    throw new Failure(403, why);
  }

  /**
   * Call this before a use of {@link Level#MANAGE}. It fails unless the managers have stored the entry.
   *
   * @param detail must hold no secret
   */
  public void audit(Call call, String kind, Annotations object, String detail) {
    if (access instanceof Access.Client) {
      return; // Managers audit its calls as those of any other command.
    }
    try {
      AuditReportsGrpc.newBlockingStub(own.channel().get()).withDeadlineAfter(AUDIT_TIMEOUT)
          .reportEvent(AuditReporter.shortened(AuditEvent.newBuilder().setAction(AuditEvent.Action.MANAGE)
              .setUser(streams.current().user()).setCall(path(call)).setKind(kind).setName(object.getName())
              .setStack(Stack.of(object)).setDetail(detail).build()));
    } catch (StatusRuntimeException failed) {
      throw new Failure(409, "nothing was done, as it cannot be audited: " + failed.getStatus().getDescription());
    }
  }

  /** The query holds the key of a session. */
  private static String path(Call call) {
    return call.target().split("\\?", 2)[0];
  }
}
