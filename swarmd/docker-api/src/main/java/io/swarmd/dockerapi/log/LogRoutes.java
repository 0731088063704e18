package io.swarmd.dockerapi.log;

import io.grpc.Context;
import io.swarmd.api.LogAttr;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogSelector;
import io.swarmd.api.LogStream;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.Service;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.api.Task;
import io.swarmd.dockerapi.cluster.LineFormat;
import io.swarmd.dockerapi.cluster.LogReading;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.cluster.References;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.model.time.WireTime;
import java.io.ByteArrayOutputStream;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Routes for the logs of a service and of a task. */
public final class LogRoutes {

  private static final String RAW = "application/vnd.docker.raw-stream";
  private static final String FRAMED = "application/vnd.docker.multiplexed-stream";

  private final Managers managers;
  private final References references;

  public LogRoutes(Managers managers) {
    this.managers = managers;
    this.references = new References(managers);
  }

  public void routes(Routes routes) {
    routes.get("/services/{id}/logs", this::ofService).get("/tasks/{id}/logs", this::ofTask);
  }

  private Reply ofService(Call call) {
    Service service = references.service(call.variable("id"));
    return stream(call, LogSelector.newBuilder().addServiceIds(service.getId()).build(),
        service.getSpec().getTask().getContainer().getTty());
  }

  private Reply ofTask(Call call) {
    Task task = references.task(call.variable("id"));
    return stream(call, LogSelector.newBuilder().addTaskIds(task.getId()).build(),
        task.getSpec().getContainer().getTty());
  }

  private Reply stream(Call call, LogSelector selector, boolean terminal) {
    SubscribeLogsRequest request = SubscribeLogsRequest.newBuilder().setSelector(selector)
        .setOptions(LogQuery.options(call)).build();
    LogFormat format = new LogFormat(!terminal, call.on("timestamps"), call.on("details"));
    return new Reply.Stream(terminal || call.version().before(1, 42) ? RAW : FRAMED, (out, client) -> {
      Context.CancellableContext reading = Context.current().withCancellation();
      client.onGone(() -> reading.cancel(null));
      Context before = reading.attach();
      try {
        new LogReading(managers, request, format).copy(out);
      } finally {
        reading.detach(before);
        reading.cancel(null);
      }
    });
  }

  /** Parses the options of a log request (engine sheet, 7.2). */
  private static final class LogQuery {

    private LogQuery() {}

    static LogSubscriptionOptions options(Call call) {
      LogSubscriptionOptions.Builder options = LogSubscriptionOptions.newBuilder().setFollow(call.on("follow"))
          .setTail(tail(call.text("tail")));
      if (call.on("stdout")) {
        options.addStreams(LogStream.LOG_STREAM_STDOUT);
      }
      if (call.on("stderr")) {
        options.addStreams(LogStream.LOG_STREAM_STDERR);
      }
      if (options.getStreamsCount() == 0) {
        throw Failure.invalid("must specify at least one of 'stdout' or 'stderr'");
      }
      call.moment("since").ifPresent(since -> options.setSince(WireTime.timestamp(since)));
      return options.build();
    }

    /** Managers encode the last N lines as -(N+1), and all lines as 0. */
    private static long tail(String text) {
      if (text.isEmpty() || text.equals("all")) {
        return 0;
      }
      if (!text.matches("-?\\d{1,18}")) {
        throw new Failure(500, "tail value must be a positive integer or \"all\"");
      }
      long lines = Long.parseLong(text);
      if (lines < 0) {
        throw new Failure(500, "negative tail values not supported");
      }
      return -(lines + 1);
    }
  }

  /**
   * Formats log messages for Docker clients (engine sheet, 7.1).
   *
   * @param framed whether a header gives stream and length; logs of terminals have one stream and no header
   * @param timestamps whether each line begins with its time
   * @param details whether each line begins with the message's attributes
   */
  private record LogFormat(boolean framed, boolean timestamps, boolean details) implements LineFormat {

    private static final int HEAD = 8;
    private static final byte SYSTEM_ERROR = 3;
    private static final String SWARM = "com.docker.swarm.";
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z' ").withZone(ZoneOffset.UTC);

    @Override
    public byte[] bytes(LogMessage message) {
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      if (timestamps) {
        line.writeBytes(TIME.format(WireTime.instant(message.getTimestamp())).getBytes(StandardCharsets.UTF_8));
      }
      if (details) {
        line.writeBytes((attributes(message) + " ").getBytes(StandardCharsets.UTF_8));
      }
      line.writeBytes(message.getData().toByteArray());
      return frame((byte) (message.getStream() == LogStream.LOG_STREAM_STDERR ? 2 : 1), line.toByteArray());
    }

    /** Errors go into the stream, as its status was already sent. */
    @Override
    public byte[] failure(String reason) {
      return frame(SYSTEM_ERROR, ("Error grabbing logs: " + reason + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private byte[] frame(byte stream, byte[] payload) {
      return framed ? ByteBuffer.allocate(HEAD + payload.length).put(stream).position(HEAD - Integer.BYTES)
          .putInt(payload.length).put(payload).array() : payload;
    }

    private static String attributes(LogMessage message) {
      Map<String, String> attributes = new TreeMap<>(message.getAttrsList().stream()
          .collect(Collectors.toMap(LogAttr::getKey, LogAttr::getValue, (first, later) -> later)));
      attributes.put(SWARM + "node.id", message.getContext().getNodeId());
      attributes.put(SWARM + "service.id", message.getContext().getServiceId());
      attributes.put(SWARM + "task.id", message.getContext().getTaskId());
      return attributes.entrySet().stream().map(entry -> encoded(entry.getKey()) + "=" + encoded(entry.getValue()))
          .collect(Collectors.joining(","));
    }

    private static String encoded(String text) {
      return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
  }
}
