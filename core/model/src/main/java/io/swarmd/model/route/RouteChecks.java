package io.swarmd.model.route;

import io.swarmd.api.v1.RouteCheck;
import io.swarmd.api.v1.RouteStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Creates and reads the checks of a route (docs/reference/route-status.md, 1). Pure. */
public final class RouteChecks {

  private static final List<RouteCheck.State> BY_SEVERITY =
      List.of(RouteCheck.State.OK, RouteCheck.State.UNKNOWN, RouteCheck.State.FAILED);

  private RouteChecks() {}

  public static RouteCheck ok(String detail) {
    return of(RouteCheck.State.OK, detail);
  }

  public static RouteCheck unknown(String detail) {
    return of(RouteCheck.State.UNKNOWN, detail);
  }

  public static RouteCheck failed(String detail) {
    return of(RouteCheck.State.FAILED, detail);
  }

  private static RouteCheck of(RouteCheck.State state, String detail) {
    return RouteCheck.newBuilder().setState(state).setDetail(detail).build();
  }

  /** The first of the most severe checks; empty if all have passed. */
  public static Optional<RouteCheck> worst(Stream<RouteCheck> checks) {
    return checks.filter(check -> check.getState() != RouteCheck.State.OK)
        .max(Comparator.comparing(check -> BY_SEVERITY.indexOf(check.getState())));
  }

  /** Why a route without a problem is not known to work. */
  public static Optional<String> whyUnchecked(RouteStatus route) {
    if (!route.getProblem().isEmpty()) {
      return Optional.empty();
    }
    return route.getChecksCount() == 0 ? Optional.of("the leader's release does not check routes")
        : worst(route.getChecksList().stream()).map(RouteCheck::getDetail);
  }
}
