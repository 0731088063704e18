package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.ListServicesRequest;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogStream;
import io.swarmd.api.Service;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.v1.LogSearch;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.access.Rights;
import io.swarmd.model.log.LastLines;
import io.swarmd.model.log.LogFilter;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.VisibleText;
import io.swarmd.model.time.WireTime;
import io.swarmd.web.access.WebStreams;
import java.time.Duration;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;

/** Serves the last matching log lines of a stack, service or task, in order. */
public final class LogSearchRoute {

  private static final int DEFAULT_LINES = 300;
  private static final int MAX_SEARCHES = 20;
  private static final int MAX_WARNINGS = 10;
  /** The leader ends a search before this. */
  private static final Duration TIMEOUT = Duration.ofSeconds(12);
  private static final DateTimeFormatter NINE_DIGITS = new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);
  private static final String INCOMPLETE = "for the following reasons: ";

  private final Managers managers;
  private final WebStreams streams;
  private final Semaphore permits = new Semaphore(MAX_SEARCHES);

  public LogSearchRoute(Managers managers, WebStreams streams) {
    this.managers = managers;
    this.streams = streams;
  }

  public void routes(Routes routes) {
    routes.get("/api/logs", new ManagerCallHandler(call -> {
      if (!permits.tryAcquire()) {
        throw new Failure(429, MAX_SEARCHES + " log searches are in progress: try again in a moment");
      }
      try {
        return search(call);
      } finally {
        permits.release();
      }
    }));
  }

  private ObjectNode search(Call call) {
    int limit = new Query(call).limit(DEFAULT_LINES);
    SubscribeLogsRequest request = request(call, limit + 1);
    LastLines last = new LastLines(limit, LastLines.READER_BYTES);
    List<String> warnings = read(request, last);
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode lines = answer.putArray("lines");
    LogNames names = new LogNames(managers);
    for (LogMessage line : last.lines()) {
      lines.addObject().put("at", NINE_DIGITS.format(WireTime.instant(line.getTimestamp())))
          .put("task", line.getContext().getTaskId()).put("name", names.of(line.getContext()))
          .put("error", line.getStream() == LogStream.LOG_STREAM_STDERR)
          .put("text", line.getData().toStringUtf8().stripTrailing());
    }
    warnings.stream().distinct().map(VisibleText::message).forEach(answer.putArray("warnings")::add);
    return answer.put("more", last.droppedUntil().isPresent());
  }

  private SubscribeLogsRequest request(Call call, int limit) {
    SubscribeLogsRequest.Builder request = SubscribeLogsRequest.newBuilder();
    LogSearch.Builder search =
        request.getPastBuilder().getSearchBuilder().setText(call.text("q")).setTaskId(call.text("task")).setLimit(limit);
    new Query(call).isoTime("until").ifPresent(search::setUntil);
    new Query(call).isoTime("since").ifPresent(request.getOptionsBuilder()::setSince);
    // Nodes that cannot search need the tail and the ids of the services.
    if (search.getText().isEmpty() && !search.hasUntil()) {
      request.getOptionsBuilder().setTail(-1L - limit);
    }
    ListServicesRequest.Builder services = ListServicesRequest.newBuilder();
    if (call.text("service").isEmpty() && !call.text("stack").isEmpty()) {
      request.getPastBuilder().addStacks(call.text("stack"));
      services.getFiltersBuilder().putLabels(Stack.LABEL, call.text("stack"));
    } else {
      String name = serviceName(call);
      request.getPastBuilder().addServiceNames(name);
      services.getFiltersBuilder().addNames(name);
    }
    List<Service> found = managers.control().listServices(services.build()).getServicesList();
    Rights rights = streams.current().rights();
    List<String> own = found.stream().filter(one -> rights.owns(one.getSpec().getAnnotations())).map(Service::getId).toList();
    if (own.isEmpty() && !found.isEmpty()) {
      // The manager would reject each poll too, and add it to the audit log.
      throw new Failure(403, "Only the service's team and admins may read its logs.");
    }
    request.getSelectorBuilder().addAllServiceIds(own);
    return request.build();
  }

  private String serviceName(Call call) {
    if (!call.text("service").isEmpty()) {
      return call.text("service");
    }
    if (call.text("task").isEmpty()) {
      throw Failure.invalid("service, stack or task: one of them is expected");
    }
    return TaskRoute.find(managers, call.text("task")).getServiceAnnotations().getName();
  }

  /** Returns why lines may be missing. */
  private List<String> read(SubscribeLogsRequest request, LastLines last) {
    LogFilter filter = new LogFilter(request.getPast().getSearch());
    List<String> warnings = new ArrayList<>();
    try {
      managers.logs().withDeadlineAfter(TIMEOUT).subscribeLogs(request).forEachRemaining(batch -> {
        for (LogMessage message : batch.getMessagesList()) {
          if (LogFilter.isWarning(message) && warnings.size() < MAX_WARNINGS) {
            warnings.add(message.getContext().getTaskName() + ": " + message.getData().toStringUtf8());
          } else if (!LogFilter.isWarning(message) && filter.matches(message)) {
            last.add(message);
          }
        }
      });
    } catch (StatusRuntimeException ended) {
      warnings.add("Lines may be missing: " + whyIncomplete(ended));
    }
    return warnings;
  }

  /** Throws any other error. */
  private static String whyIncomplete(StatusRuntimeException ended) {
    if (ended.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
      return "the search timed out";
    }
    String text = String.valueOf(ended.getStatus().getDescription());
    if (!text.contains(INCOMPLETE)) {
      throw ended;
    }
    return text.substring(text.indexOf(INCOMPLETE) + INCOMPLETE.length());
  }
}
