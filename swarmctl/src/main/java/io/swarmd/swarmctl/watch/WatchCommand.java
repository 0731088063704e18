package io.swarmd.swarmctl.watch;

import io.swarmd.api.SelectBy;
import io.swarmd.api.Version;
import io.swarmd.api.WatchActionKind;
import io.swarmd.api.WatchRequest;
import io.swarmd.api.WatchRequest.WatchEntry;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.listing.Choice;
import io.swarmd.swarmctl.listing.Filters;
import java.util.ArrayList;
import java.util.List;

/** {@code watch}: prints a line for each change in the cluster, until it is interrupted. */
public final class WatchCommand {

  private static final List<String> KINDS = List.of(
      "node", "service", "task", "network", "cluster", "secret", "config", "extension", "volume");
  private static final Flag ACTION = Flag.list("--action", "filter by action: create, update or remove")
      .oneOf("create", "update", "remove");
  private static final Flag RESOURCES = Flag.list("--resource", "also watch resources of these kinds");
  private static final Flag RESUME = Flag.unsigned("--resume-from", "", "resume after this version, which each line shows");
  private static final Flag FORMAT = Flag.text("--format", "table",
      "output format: table (one line per change) or json (one line per transaction)");
  private static final Filters<List<SelectBy>, Void> FILTERS = Filters.<List<SelectBy>, Void>none()
      .ask("id", (by, prefix) -> by.add(SelectBy.newBuilder().setIdPrefix(prefix).build()))
      .ask("name", (by, prefix) -> by.add(SelectBy.newBuilder().setNamePrefix(prefix).build()));

  private WatchCommand() {}

  public static Command command() {
    return Command.of("watch", "Stream changes in the swarm", "[kind...]", WatchCommand::check,
        List.of(ACTION, RESOURCES, FILTERS.flag(), RESUME, FORMAT), WatchCommand::watch);
  }

  private static void check(List<String> kinds) {
    kinds.stream().filter(kind -> !KINDS.contains(kind)).findFirst().ifPresent(unknown -> {
      throw new UsageException("unknown kind " + unknown + ": valid kinds are " + String.join(", ", KINDS)
          + "; specify resource kinds with " + RESOURCES.name());
    });
  }

  private static void watch(Invocation in) {
    String form = in.text(FORMAT.name());
    if (!List.of("", "table", "json").contains(form)) {
      throw FORMAT.refusal(form, "must be table or json");
    }
    WatchRequest request = request(in);
    in.watch().watch(request).forEachRemaining(message -> {
      if (form.equals("json") && message.getEventsCount() > 0) {
        in.out().println(EventText.json(message));
      } else {
        message.getEventsList().forEach(event -> in.out().println(EventText.line(in.now(), message, event)));
      }
      in.out().flush();
    });
  }

  private static WatchRequest request(Invocation in) {
    List<String> kinds = new ArrayList<>(in.arguments());
    kinds.addAll(in.list(RESOURCES.name()));
    List<SelectBy> selectors = new ArrayList<>();
    FILTERS.ask(in, selectors);
    WatchRequest.Builder request = WatchRequest.newBuilder();
    for (String kind : kinds.isEmpty() ? KINDS : kinds) {
      request.addEntries(WatchEntry.newBuilder().setKind(kind).setActionValue(actions(in)).addAllFilters(selectors));
    }
    if (in.given(RESUME.name())) {
      request.setResumeFrom(Version.newBuilder().setIndex(in.number(RESUME.name())));
    }
    return request.build();
  }

  /** Returns the requested actions as bits of a number; all actions by default. */
  private static int actions(Invocation in) {
    List<Action> named = in.list(ACTION.name()).stream().map(WatchCommand::action).toList();
    return (named.isEmpty() ? List.of(Action.values()) : named).stream().mapToInt(action -> action.bit)
        .reduce(0, (one, other) -> one | other);
  }

  private static Action action(String word) {
    try {
      return Choice.of(word, List.of(Action.values()));
    } catch (IllegalArgumentException none) {
      throw ACTION.refusal(word, none.getMessage());
    }
  }

  /** An action on objects. */
  private enum Action {
    CREATE(WatchActionKind.WATCH_ACTION_CREATE_VALUE),
    UPDATE(WatchActionKind.WATCH_ACTION_UPDATE_VALUE),
    REMOVE(WatchActionKind.WATCH_ACTION_REMOVE_VALUE);

    private final int bit;

    Action(int bit) {
      this.bit = bit;
    }
  }
}
