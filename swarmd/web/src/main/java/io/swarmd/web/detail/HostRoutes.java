package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.api.v1.ListRoutesRequest;
import io.swarmd.api.v1.RouteCheck;
import io.swarmd.api.v1.RouteStatus;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.route.RouteChecks;
import io.swarmd.model.text.VisibleText;

/** Serves the routes of the services that the user may see, with their metrics. */
public record HostRoutes(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/routes", new ManagerCallHandler(_ -> list()));
  }

  private ObjectNode list() {
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode routes = answer.putArray("routes");
    managers.routes().listRoutes(ListRoutesRequest.getDefaultInstance()).getRoutesList()
        .forEach(route -> describe(route, routes.addObject()));
    return answer;
  }

  private static void describe(RouteStatus route, ObjectNode entry) {
    entry.put("name", route.getName()).put("service", route.getServiceId()).put("serviceName", route.getServiceName())
        .put("target", route.getTarget()).put("tasks", route.getTasks()).put("issuer", route.getIssuer())
        .put("problem", VisibleText.value(route.getProblem()));
    RouteChecks.whyUnchecked(route).ifPresent(why -> entry.put("unchecked", VisibleText.value(why)));
    if (!route.getUrl().isEmpty()) {
      entry.put("url", route.getUrl());
    }
    route.getWarningsList().stream().map(VisibleText::message).forEach(entry.putArray("warnings")::add);
    ArrayNode checks = entry.putArray("checks");
    if (route.hasDns()) {
      describe(route.getDns(), checks.addObject());
    }
    route.getChecksList().forEach(check -> describe(check, checks.addObject()));
    if (route.hasExpiresAt()) {
      entry.put("expires", route.getExpiresAt().getSeconds());
    }
    if (route.hasNextTry()) {
      entry.put("nextTry", route.getNextTry().getSeconds());
    }
    if (route.hasRates()) {
      entry.put("requests", route.getRates().getRequests()).put("errors", route.getRates().getErrors())
          .put("millis", route.getRates().getResponseMillis());
    }
  }

  private static void describe(RouteCheck check, ObjectNode entry) {
    entry.put("name", check.getName()).put("detail", VisibleText.message(check.getDetail()));
    entry.put("level", switch (check.getState()) {
      case OK -> "ok";
      case FAILED -> "critical";
      case UNKNOWN, UNRECOGNIZED -> "unknown";
    });
  }
}
