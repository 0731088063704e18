package io.swarmd.swarmctl.status;

import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.command.SwarmdCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Fetches and formats the statuses that managers compute. */
public final class ManagerStatuses {

  private static final long TIMEOUT_SECONDS = 15;

  private ManagerStatuses() {}

  static ListStatusesResponse list(Invocation in, ListStatusesRequest.Builder request) {
    return in.statuses().withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS).listStatuses(request.build());
  }

  /** Looks up by id. The status is empty if the manager is Docker's. */
  public static Function<String, ObjectStatus> ofKind(Invocation in, String kind) {
    Map<String, ObjectStatus> byId = new HashMap<>();
    if (!in.on(Output.QUIET.name())) {
      SwarmdCall.unlessDocker(() -> list(in, ListStatusesRequest.newBuilder().setKind(kind)).getStatusesList()).orElse(List.of())
          .forEach(status -> byId.put(status.getId(), status));
    }
    return id -> byId.getOrDefault(id, ObjectStatus.getDefaultInstance());
  }

  /** Adds the status, if there is one, to a JSON object. */
  public static String addTo(String json, ObjectStatus status) {
    return status.getState().isEmpty() ? json : Output.withField(json, "status", Output.jsonWithZeros(status));
  }
}
