package io.swarmd.controlapi.access;

import com.google.protobuf.Message;
import io.swarmd.api.LogSelector;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.Task;
import io.swarmd.api.v1.OpenConnection;
import io.swarmd.api.v1.TeamStack;
import io.swarmd.api.v1.ToTask;
import io.swarmd.api.v1.User;
import io.swarmd.controlapi.call.ObjectNames;
import io.swarmd.controlapi.call.Refusal;
import io.swarmd.model.access.Rights;
import io.swarmd.store.StoreView;
import io.swarmd.store.Table;
import io.swarmd.store.access.Teams;
import io.swarmd.store.access.VisibleObjects;
import java.util.List;

/** Decides which tasks a team member may read the logs of, or connect to (docs/reference/teams/calls.md, 2.5). Pure. */
final class TaskTargets {

  private final User user;
  private final StoreView view;
  private final VisibleObjects visible;

  private TaskTargets(User user, Rights rights, StoreView view) {
    this.user = user;
    this.view = view;
    this.visible = new VisibleObjects(view, rights);
  }

  /** Throws unless the user owns everything that the stream's first message refers to. */
  static void check(Message request, User user, Rights rights, StoreView view) {
    TaskTargets targets = new TaskTargets(user, rights, view);
    switch (request) {
      case SubscribeLogsRequest logs -> {
        targets.checkLogs(logs.getSelector());
        checkPast(logs, user, rights);
      }
      case ToTask first when first.hasOpen() -> targets.checkConnection(first.getOpen());
      default -> throw Refusal.invalidArgument("the first message must say what to connect to");
    }
  }

  /** Limits a member's request for past logs to the stacks of the member's teams, whatever the request says about that. */
  static SubscribeLogsRequest limited(SubscribeLogsRequest request, Rights rights) {
    return !request.hasPast() || rights.admin() ? request
        : request.toBuilder().setPast(request.getPast().toBuilder().clearOnlyOf().addAllOnlyOf(stacks(rights))).build();
  }

  private static List<TeamStack> stacks(Rights rights) {
    return rights.teams().stream().flatMap(team -> team.getStacksList().stream()
        .map(stack -> TeamStack.newBuilder().setTeam(team.getName()).setStack(stack).build())).toList();
  }

  private static void checkPast(SubscribeLogsRequest request, User user, Rights rights) {
    List<TeamStack> limits = request.getPast().getOnlyOfList();
    if (request.hasPast() && (limits.isEmpty() || !stacks(rights).containsAll(limits))) {
      throw Refusal.denied(user, "read past logs of stacks of other teams: that is for admins");
    }
  }

  private void checkLogs(LogSelector selector) {
    if (selector.getNodeIdsCount() > 0) {
      throw Refusal.denied(user, "read the logs of whole nodes: that is for admins");
    }
    selector.getServiceIdsList().forEach(id -> requireOwned(Table.SERVICE, id, "read the logs of"));
    selector.getTaskIdsList().forEach(id -> requireOwned(Table.TASK, id, "read the logs of"));
  }

  private void checkConnection(OpenConnection wanted) {
    switch (wanted.getToCase()) {
      case COMMAND, PORT, ENGINE, PROBE -> checkInside(requireOwned(Table.TASK, wanted.getTaskId(), "connect to"));
      default -> throw Refusal.denied(user, "connect to anything but a task: that is for admins");
    }
  }

  private void checkInside(Task task) {
    Teams.execRejection(task, view).ifPresent(why -> {
      throw Refusal.denied(user, "connect to task " + ObjectNames.of(task) + ": " + why);
    });
  }

  private <T extends Message> T requireOwned(Table<T> table, String id, String verb) {
    T object = view.get(table, id).filter(visible::sees).orElseThrow(() -> Refusal.notFound(table.name(), id));
    if (!visible.owns(object)) {
      throw Refusal.denied(user, verb + " " + table + " " + table.objectName(object) + ": that is for its team");
    }
    return object;
  }
}
