package io.swarmd.routes;

import io.swarmd.api.Service;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.api.v1.ObjectStatus.Level;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.controlapi.status.StatusList;
import io.swarmd.model.reason.ReasonCode;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.route.RouteProxy;
import io.swarmd.model.service.Stack;
import io.swarmd.model.status.NextStep;
import io.swarmd.model.status.StateName;
import io.swarmd.model.status.StatusRules;

/** Summarizes the checks of a route as its status. Pure. */
final class RouteStatuses {

  private RouteStatuses() {}

  static ObjectStatus of(RouteStatus route, Service service) {
    ObjectStatus.Builder status = state(route).setKind(StatusRules.ROUTE).setId(route.getServiceId() + " " + route.getName())
        .setName(route.getTarget().isEmpty() ? route.getServiceName() : route.getName()).setServiceId(route.getServiceId())
        .setStack(Stack.of(service.getSpec().getAnnotations()));
    if (route.hasSince()) {
      status.setSince(route.getSince());
    }
    // A service without tasks has an alert of its own.
    if (StatusRules.isProblem(status) && !StateName.NO_TASKS.isStateOf(status)) {
      status.addAlerts(StatusRules.alert(status, route.getProblem()));
    }
    return status.build();
  }

  private static ObjectStatus.Builder state(RouteStatus route) {
    String problem = route.getProblem();
    if (problem.isEmpty()) {
      return RouteChecks.whyUnchecked(route).map(why -> StateName.UNCHECKED.with(Level.UNKNOWN, why))
          .orElseGet(() -> StateName.SERVING.with(Level.OK, ""));
    }
    String service = route.getServiceName();
    String checks = NextStep.LIST_ROUTE_CHECKS.text();
    String logs = NextStep.CHECK_PORT.text(service);
    return switch (ReasonCode.named(route.getReason())) {
      case ROUTE_WITHOUT_TASK -> StatusList.routeWithoutTasks(service);
      case ROUTE_NOT_SERVED ->
          StateName.NOT_SERVED.with(Level.CRITICAL, problem.substring(ReasonCode.ROUTE_NOT_SERVED.toString().length()))
              .setNextStep(NextStep.CORRECT_ROUTE.text(service));
      case ROUTE_PORT_CLOSED ->
          StateName.PORT_CLOSED.with(Level.CRITICAL, problem).setCause(StatusRules.causedByService(service)).setNextStep(logs);
      case ROUTE_FAILING -> StateName.UNHEALTHY.with(Level.CRITICAL, problem).setCause(StatusRules.causedByService(service))
          .setNextStep(NextStep.RESTART_IF_HUNG.text(service));
      case CERTIFICATE -> StateName.CERTIFICATE_PROBLEM.with(Level.WARNING, problem).setCause(StatusRules.causedByError(problem))
          .setNextStep(checks);
      default -> failsAtTasks(route)
          ? StateName.DEGRADED.with(Level.WARNING, problem).setCause(StatusRules.causedByService(service)).setNextStep(checks)
          : StateName.UNREACHABLE.with(Level.CRITICAL, problem).setCause(StatusRules.causedByService(RouteProxy.NAME))
              .setNextStep(checks);
    };
  }

  private static boolean failsAtTasks(RouteStatus route) {
    return RouteChecks.worst(route.getChecksList().stream()).filter(check -> check.getName().equals(RouteHealth.TASK_PORT))
        .isPresent();
  }
}
