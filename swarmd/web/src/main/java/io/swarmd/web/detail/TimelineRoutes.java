package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Timestamp;
import io.swarmd.api.v1.HistoryEvent;
import io.swarmd.api.v1.HistoryScope;
import io.swarmd.api.v1.ListEventsRequest;
import io.swarmd.api.v1.ListEventsResponse;
import io.swarmd.api.v1.ListUsageHistoryRequest;
import io.swarmd.api.v1.ListUsageHistoryResponse;
import io.swarmd.api.v1.UsageSample;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.time.WireTime;
import io.swarmd.web.entry.Entry;
import java.util.ArrayList;
import java.util.List;

/** Serves the stored events and resource usage of the last days. */
public record TimelineRoutes(Managers managers) {

  public void routes(Routes routes) {
    routes.get("/api/events", new ManagerCallHandler(this::events)).get("/api/history", new ManagerCallHandler(this::usage));
  }

  private static HistoryScope.Builder scope(Call call) {
    HistoryScope.Builder scope =
        HistoryScope.newBuilder().setService(call.text("service")).setStack(call.text("stack")).setNodeId(call.text("node"));
    call.moment("since").map(WireTime::timestamp).ifPresent(scope::setSince);
    call.moment("until").map(WireTime::timestamp).ifPresent(scope::setUntil);
    return scope;
  }

  private ObjectNode events(Call call) {
    ListEventsResponse listed = managers.history().listEvents(ListEventsRequest.newBuilder().setScope(scope(call))
        .setTaskId(call.text("task")).setType(call.text("type")).setLimit(new Query(call).limit(0)).build());
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode events = answer.putArray("events");
    for (HistoryEvent event : listed.getEventsList()) {
      events.add(new Entry().time("at", event.getAt()).text("type", event.getType()).word("level", event.getLevel())
          .text("kind", event.getKind()).text("name", event.getName()).text("task", event.getTaskId())
          .text("user", event.getUser()).text("text", event.getText()).json());
    }
    return answer.put("more", !listed.getNextPageToken().isEmpty());
  }

  private ObjectNode usage(Call call) {
    List<UsageSample> samples =
        withGaps(managers.history().listUsageHistory(ListUsageHistoryRequest.newBuilder().setScope(scope(call)).build()));
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode times = answer.putArray("at");
    ArrayNode cpus = answer.putArray("cpus");
    ArrayNode memory = answer.putArray("memory");
    ArrayNode requests = answer.putArray("requests");
    ArrayNode errors = answer.putArray("errors");
    for (UsageSample sample : samples) {
      times.add(sample.getAt().getSeconds());
      cpus.add(sample.hasCpus() ? Double.valueOf(sample.getCpus()) : null);
      memory.add(sample.hasMemoryBytes() ? Long.valueOf(sample.getMemoryBytes()) : null);
      requests.add(sample.hasRequests() ? Double.valueOf(sample.getRequests()) : null);
      errors.add(sample.hasErrors() ? Double.valueOf(sample.getErrors()) : null);
    }
    return answer;
  }

  /** Adds an empty sample to each gap, so that charts draw no line across it. */
  private static List<UsageSample> withGaps(ListUsageHistoryResponse history) {
    List<UsageSample> samples = new ArrayList<>();
    long step = history.getStepSeconds();
    for (UsageSample sample : history.getSamplesList()) {
      long previous = (samples.isEmpty() ? sample : samples.getLast()).getAt().getSeconds();
      if (step > 0 && sample.getAt().getSeconds() - previous >= 2 * step) {
        samples.add(UsageSample.newBuilder().setAt(Timestamp.newBuilder().setSeconds(previous + step)).build());
      }
      samples.add(sample);
    }
    return samples;
  }
}
