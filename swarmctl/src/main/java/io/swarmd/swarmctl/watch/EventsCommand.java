package io.swarmd.swarmctl.watch;

import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.HistoryEvent;
import io.swarmd.api.v1.HistoryGrpc;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.model.history.EventType;
import io.swarmd.model.time.WireTime;
import io.swarmd.swarmctl.command.ArgumentRule;
import io.swarmd.swarmctl.command.Command;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.Invocation;
import io.swarmd.swarmctl.command.Output;
import io.swarmd.swarmctl.listing.Listing;
import io.swarmd.swarmctl.lookup.Objects;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** {@code events}: prints the history, oldest event first. */
public final class EventsCommand {

  private static final long TIMEOUT_SECONDS = 10;
  private static final int DEFAULT_HOURS = 24;
  private static final Flag SINCE = Flag.text("--since", DEFAULT_HOURS + "h",
      "show events since a timestamp (2026-11-21T03:12:00Z) or relative time (12h, 7d)");
  private static final Flag UNTIL = Flag.text("--until", "show events until a timestamp or relative time");
  private static final Flag SERVICE = Flag.text("--service", "filter by service name, also of a removed service");
  private static final Flag STACK = Flag.text("--stack", "filter by stack");
  private static final Flag NODE = Flag.text("--node", "filter by node name or ID");
  private static final Flag TYPE = Flag.text("--type", "filter by type: " + String.join(", ", EventType.words()))
      .oneOf(EventType.words().toArray(String[]::new));
  private static final Flag FORMAT =
      Flag.text("--format", "table", "output format: table, or json (one object per line)").oneOf("table", "json");

  private EventsCommand() {}

  public static Command command() {
    return Command.of("events", "Show deploys, crashes, outages and other events of the last seven days", "",
        ArgumentRule.none("events takes no arguments: filter with --service, --stack, --node or --type"),
        List.of(SINCE, UNTIL, SERVICE, STACK, NODE, TYPE, FORMAT), EventsCommand::show);
  }

  private static void show(Invocation in) {
    if (!List.of("", "table", "json").contains(in.text(FORMAT.name()))) {
      throw FORMAT.refusal(in.text(FORMAT.name()), "must be table or json");
    }
    ListEventsRequest request = request(in);
    List<HistoryEvent> events = list(in, request).reversed();
    if (in.json()) {
      events.forEach(event -> in.out().println(Output.jsonLine(event)));
    } else if (events.isEmpty()) {
      in.err().println("no matching events since " + format(request.getScope().getSince()));
    } else {
      Listing.<HistoryEvent>of(2, HistoryEvent::getName, Output::jsonLine).column("Time", event -> format(event.getAt()))
          .column("Type", HistoryEvent::getType).column("User", event -> event.getUser().isEmpty() ? "-" : event.getUser())
          .column("Name", HistoryEvent::getName).column("Event", HistoryEvent::getText).showOnce(in, events);
    }
  }

  private static String format(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds()).toString();
  }

  private static ListEventsRequest request(Invocation in) {
    String type = in.text(TYPE.name());
    if (!type.isEmpty() && !EventType.words().contains(type)) {
      throw TYPE.refusal(type, "must be one of " + String.join(", ", EventType.words()));
    }
    Optional<Instant> until = in.moment(UNTIL);
    Instant since = in.moment(SINCE).orElse(until.orElse(in.now()).minus(Duration.ofHours(DEFAULT_HOURS)));
    if (until.filter(since::isAfter).isPresent()) {
      throw UNTIL.refusal(in.text(UNTIL.name()), "must not be before --since");
    }
    HistoryScope.Builder scope = HistoryScope.newBuilder().setSince(WireTime.timestamp(since))
        .setService(in.text(SERVICE.name())).setStack(in.text(STACK.name()));
    until.map(WireTime::timestamp).ifPresent(scope::setUntil);
    if (!in.text(NODE.name()).isEmpty()) {
      scope.setNodeId(nodeId(in, in.text(NODE.name())));
    }
    return ListEventsRequest.newBuilder().setScope(scope).setType(type).build();
  }

  /** The history comes first, as it knows removed nodes and needs no quorum. */
  private static String nodeId(Invocation in, String typed) {
    return Stream.of(EventType.NODE, EventType.OUTAGE)
        .flatMap(type -> list(in, ListEventsRequest.newBuilder().setType(type.word()).build()).stream())
        .filter(event -> event.getKind().equals("node") && (event.getName().equals(typed) || event.getNodeId().equals(typed)))
        .findFirst().map(HistoryEvent::getNodeId).orElseGet(() -> Objects.node(in.control(), typed).getId());
  }

  /** Reads all pages, newest event first. */
  private static List<HistoryEvent> list(Invocation in, ListEventsRequest request) {
    HistoryGrpc.HistoryBlockingStub history = in.history();
    ListEventsRequest.Builder next = request.toBuilder();
    List<HistoryEvent> events = new ArrayList<>();
    do {
      ListEventsResponse page = history.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS).listEvents(next.build());
      events.addAll(page.getEventsList());
      next.setPageToken(page.getNextPageToken());
    } while (!next.getPageToken().isEmpty());
    return events;
  }
}
