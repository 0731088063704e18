package io.swarmd.web.live;

import io.grpc.StatusRuntimeException;
import io.swarmd.api.v1.ListStatusesRequest;
import io.swarmd.api.v1.ListStatusesResponse;
import io.swarmd.api.v1.ObjectStatus;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.model.digest.Sha256;
import io.swarmd.web.entry.StatusEntry;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Copies the managers' statuses to the live items: soon after a change, and regularly, as time and checks change them too. */
final class StatusPoller {

  static final long TICK_MILLIS = 400;
  private static final int MAX_IDLE_TICKS = 5;

  private final Managers managers;
  private final LiveUpdates updates;
  private final AtomicBoolean changed = new AtomicBoolean(true);
  private int idleTicks;
  private Optional<ListStatusesResponse> shown = Optional.empty();

  StatusPoller(Managers managers, LiveUpdates updates) {
    this.managers = managers;
    this.updates = updates;
  }

  /** Any thread may call. */
  void swarmChanged() {
    changed.set(true);
  }

  /** Call this regularly. It asks the manager only if that is due. */
  void tick() {
    if (changed.getAndSet(false) || ++idleTicks >= MAX_IDLE_TICKS) {
      idleTicks = 0;
      show(query());
    }
  }

  private ListStatusesResponse query() {
    try {
      return managers.statuses().listStatuses(ListStatusesRequest.newBuilder().setWithForecast(true).build());
    } catch (StatusRuntimeException failed) {
      return unknown(Objects.requireNonNullElse(failed.getStatus().getDescription(), failed.getMessage()));
    } catch (Failure noManager) {
      return unknown(noManager.getMessage());
    }
  }

  private static ListStatusesResponse unknown(String why) {
    return ListStatusesResponse.newBuilder().setIncomplete(why).build();
  }

  private void show(ListStatusesResponse response) {
    if (shown.equals(Optional.of(response))) {
      return;
    }
    shown = Optional.of(response);
    Map<String, String> statuses = new HashMap<>();
    Map<String, String> problems = new HashMap<>();
    for (ObjectStatus status : response.getStatusesList()) {
      // The ids of items are not escaped.
      String id = Sha256.hex(status.getKind() + " " + status.getId());
      statuses.put(id, StatusEntry.of(status, statuses.size() + 1));
      status.getAlertsList().forEach(problem -> problems.put(Sha256.hex(problem.getId()), StatusEntry.of(problem)));
    }
    updates.changeItems(items -> {
      items.replace(LiveItems.Kind.STATUSES, statuses);
      items.replace(LiveItems.Kind.PROBLEMS, problems);
      items.put(LiveItems.Kind.SWARM, "status", StatusEntry.ofSwarm(response));
    });
  }
}
