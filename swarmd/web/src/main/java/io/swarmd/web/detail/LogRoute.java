package io.swarmd.web.detail;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.Context;
import io.swarmd.api.LogMessage;
import io.swarmd.api.LogSelector;
import io.swarmd.api.LogStream;
import io.swarmd.api.LogSubscriptionOptions;
import io.swarmd.api.SubscribeLogsRequest;
import io.swarmd.dockerapi.cluster.LineFormat;
import io.swarmd.dockerapi.cluster.LogReading;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.web.access.WebStreams;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;

/** Streams the logs of a service or a task: the last lines, then new ones. */
public final class LogRoute {

  /** Limit of logs that are read at the same time, as each is a stream from the leader. */
  private static final int MAX_STREAMS = 20;
  /** Lines per task to begin with. */
  private static final int TAIL_LINES = 100;

  private final Managers managers;
  private final WebStreams streams;
  private final Semaphore permits = new Semaphore(MAX_STREAMS);

  public LogRoute(Managers managers, WebStreams streams) {
    this.streams = streams;
    this.managers = managers;
  }

  public void routes(Routes routes) {
    routes.get("/api/services/{id}/logs", call -> follow(call, LogSelector.newBuilder().addServiceIds(call.variable("id"))))
        .get("/api/tasks/{id}/logs", call -> follow(call, LogSelector.newBuilder().addTaskIds(call.variable("id"))));
  }

  private Reply follow(Call call, LogSelector.Builder selector) {
    SubscribeLogsRequest request = SubscribeLogsRequest.newBuilder().setSelector(selector)
        .setOptions(LogSubscriptionOptions.newBuilder().setFollow(true).setTail(-1 - TAIL_LINES)).build();
    return new Reply.Stream("text/event-stream", (out, client) -> {
      if (!permits.tryAcquire()) {
        out.write(new LogEvents().failure(MAX_STREAMS + " log streams are already open: close one"));
        return;
      }
      try (WebStreams.OpenStream stream = streams.open(call).orElseThrow(() -> new IOException("the user has lost access"))) {
        copy(request, out, client, stream.context());
      } finally {
        permits.release();
      }
    });
  }

  private void copy(SubscribeLogsRequest request, OutputStream out, Reply.Client client,
      Context.CancellableContext reading) throws IOException {
    client.onGone(() -> reading.cancel(null));
    Context before = reading.attach();
    try {
      out.write(LogEvents.event("begin", JsonNodeFactory.instance.objectNode()));
      out.flush();
      new LogReading(managers, request, new LogEvents()).copy(out);
    } finally {
      reading.detach(before);
    }
  }

  /** Formats log lines as server-sent events. */
  record LogEvents() implements LineFormat {

    @Override
    public byte[] bytes(LogMessage message) {
      return event("line", JsonNodeFactory.instance.objectNode().put("at", message.getTimestamp().getSeconds())
          .put("task", message.getContext().getTaskId())
          .put("error", message.getStream() == LogStream.LOG_STREAM_STDERR).put("text", message.getData().toStringUtf8()));
    }

    @Override
    public byte[] failure(String reason) {
      return event("end", JsonNodeFactory.instance.objectNode().put("text", reason));
    }

    static byte[] event(String kind, ObjectNode data) {
      return ("event: " + kind + "\ndata: " + data + "\n\n").getBytes(StandardCharsets.UTF_8);
    }
  }
}
