package io.swarmd.web.change;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.Service;
import io.swarmd.api.v1.ChangePlan;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.text.VisibleText;
import io.swarmd.web.access.Permissions;
import io.swarmd.web.detail.ManagerCallHandler;
import io.swarmd.web.entry.Entry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Shows the managers' plan for a change, and makes it if they still have no objection (docs/reference/web-api.md). */
public record ActionRoutes(Managers managers, Permissions permissions) {

  private static final Set<String> NEED_CHANGE =
      Set.of("scale", "autoscale", "rollback", "rollback-stack", "promote", "unpin", "activate");
  private static final Set<Status.Code> REFUSALS = Set.of(Status.Code.FAILED_PRECONDITION, Status.Code.UNIMPLEMENTED);

  public void routes(Routes routes) {
    NodeActions nodes = new NodeActions(managers);
    VolumeActions volumes = new VolumeActions(managers);
    Map<String, Function<ServiceActions, Action>> ofServices = Map.of("scale", ServiceActions::scale,
        "autoscale", ServiceActions::autoscale, "rollback", ServiceActions::rollback, "promote", ServiceActions::promote,
        "unpin", ServiceActions::unpin, "restart", ServiceActions::restart, "run", ServiceActions::run,
        "edit", ServiceActions::edit);
    Map<String, Function<Fields, Action>> others =
        Map.of("drain", nodes::drain, "activate", nodes::activate, "backup", volumes::backup, "restore", volumes::restore,
            "rollback-stack", fields -> new StackRollback(managers, fields).action());
    ofServices.forEach((name, action) -> add(routes, name, action.compose(this::ofService)));
    others.forEach((name, action) -> add(routes, name, call -> action.apply(new Fields(call.body()))));
  }

  private ServiceActions ofService(Call call) {
    Fields fields = new Fields(call.body());
    Service service = ChangeRoutes.service(managers, fields.text("service"));
    permissions.requireOwner(service.getSpec().getAnnotations(), call);
    return new ServiceActions(managers, service, fields);
  }

  private void add(Routes routes, String name, Function<Call, Action> read) {
    routes.post("/api/plans/" + name, new ManagerCallHandler(call -> {
      if (!isPlainDrain(name, call)) {
        permissions.require(level(name, call), call);
      }
      Action action = read.apply(call);
      // A form sends the version that it was filled from.
      if (new Fields(call.body()).has("seen") && isOutdated(action, call)) {
        throw new Failure(409, "The " + action.kind() + " was changed after this form was opened. Cancel, and open it again.");
      }
      return describe(action);
    }));
    routes.post("/api/actions/" + name, new ManagerCallHandler(call -> {
      Permissions.Level level = level(name, call);
      permissions.require(level, call);
      return apply(read.apply(call), level, call);
    }));
  }

  private static boolean isPlainDrain(String name, Call call) {
    return name.equals("drain") && !new Fields(call.body()).flag("moveData");
  }

  private static Permissions.Level level(String name, Call call) {
    return NEED_CHANGE.contains(name) || isPlainDrain(name, call) ? Permissions.Level.CHANGE : Permissions.Level.MANAGE;
  }

  private static ChangePlan plan(Action action) {
    try {
      return action.plan().get();
    } catch (StatusRuntimeException failed) {
      if (!REFUSALS.contains(failed.getStatus().getCode())) {
        throw failed;
      }
      return Action.refusal(String.valueOf(failed.getStatus().getDescription()));
    }
  }

  private static ObjectNode describe(Action action) {
    ChangePlan plan = plan(action);
    ObjectNode answer = new Entry().text("command", action.command()).text("refusal", plan.getRefusal()).json();
    action.seen().ifPresent(seen -> answer.put("seen", seen));
    return withTexts(withTexts(answer, "changes", plan.getChangesList()), "warnings", plan.getWarningsList());
  }

  private static boolean isOutdated(Action action, Call call) {
    return action.seen().isPresent() && action.seen().getAsLong() != new Fields(call.body()).number("seen", 0, Long.MAX_VALUE);
  }

  private ObjectNode apply(Action action, Permissions.Level level, Call call) {
    if (isOutdated(action, call)) {
      throw Action.changedMeanwhile(action.kind());
    }
    String refusal = plan(action).getRefusal();
    if (!refusal.isEmpty()) {
      throw new Failure(409, VisibleText.message(refusal));
    }
    if (level == Permissions.Level.MANAGE) {
      permissions.audit(call, action.kind(), action.object(), action.command());
    }
    return withTexts(new Entry().text("message", action.message()).json(), "warnings", action.apply().get());
  }

  private static ObjectNode withTexts(ObjectNode json, String name, List<String> texts) {
    texts.stream().distinct().map(VisibleText::message).forEach(json.putArray(name)::add);
    return json;
  }
}
