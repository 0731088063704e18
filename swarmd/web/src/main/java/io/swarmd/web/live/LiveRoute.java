package io.swarmd.web.live;

import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.web.access.WebCaller;
import io.swarmd.web.access.WebStreams;
import io.swarmd.web.entry.Gzip;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.zip.GZIPOutputStream;

/**
 * Sends the state of the swarm to a browser as server-sent events: first everything, or what a reconnecting browser missed, then
 * all changes.
 */
public record LiveRoute(LiveSwarm swarm, WebStreams streams) {

  /** After this time without changes an empty event is sent, as browsers take a silent connection for a broken one. */
  private static final long HEARTBEAT_MILLIS = 10_000;
  private static final int BUFFER = 8 << 10;

  public void routes(Routes routes) {
    routes.get("/api/live", this::follow);
  }

  private Reply follow(Call call) {
    boolean packed = Gzip.isAccepted(call);
    String after = call.header("Last-Event-ID").orElse(call.text("after"));
    return new Reply.Stream("text/event-stream", packed ? Map.of("Content-Encoding", Gzip.ENCODING) : Map.of(), (out, client) -> {
      OutputStream events = packed ? new GZIPOutputStream(out, BUFFER, true) : out;
      AtomicBoolean gone = new AtomicBoolean();
      Optional<WebStreams.OpenStream> opened = streams.open(call);
      if (opened.isPresent()) {
        try (WebStreams.OpenStream stream = opened.get()) {
          client.onGone(() -> {
            gone.set(true);
            stream.context().cancel(null);
          });
          if (!follow(stream, after, events)) {
            write(events, Optional.empty(), "full", "{\"most\":" + LiveSwarm.MAX_VIEWERS + "}");
            events.close();
            return;
          }
        }
      }
      // The policy has changed or the session has ended. The browser's next request finds out what that means. When this server
      // stops, the browser keeps what it shows instead.
      if (!gone.get()) {
        write(events, Optional.empty(), "again", "{}");
      }
      events.close();
    });
  }

  /** Sends events until the stream must end. Returns false at once if there are too many. */
  private boolean follow(WebStreams.OpenStream stream, String after, OutputStream events) throws IOException {
    WebCaller caller = stream.caller();
    Optional<LiveUpdates> updates = swarm.join(caller);
    if (updates.isEmpty()) {
      return false;
    }
    try {
      stream.context().addListener(ended -> updates.get().wake(), Runnable::run);
      if (caller.policy().isPresent()) {
        write(events, Optional.empty(), "user", caller.json().toString());
      }
      sendUpdates(updates.get(), after, events, stream.context()::isCancelled);
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException(interrupted);
    } finally {
      swarm.leave(caller);
    }
  }

  private static void sendUpdates(LiveUpdates updates, String after, OutputStream out, BooleanSupplier ended)
      throws IOException, InterruptedException {
    String position = after;
    while (true) {
      LiveUpdates.Batch part = updates.next(position, HEARTBEAT_MILLIS, ended);
      if (ended.getAsBoolean()) {
        return;
      }
      position = part.position();
      for (int at = 1; at <= part.messages().size(); at++) {
        // Only the last event has an id: a browser that is cut off earlier gets all of them again.
        Optional<String> id = at == part.messages().size() ? Optional.of(position) : Optional.empty();
        write(out, id, part.isSnapshot() ? "whole" : "changes", part.messages().get(at - 1));
      }
      if (part.messages().isEmpty()) {
        write(out, Optional.empty(), "sign", "{}");
      }
    }
  }

  private static void write(OutputStream out, Optional<String> id, String event, String data) throws IOException {
    String lines = id.map(position -> "id: " + position + "\n").orElse("") + "event: " + event + "\ndata: " + data + "\n\n";
    out.write(lines.getBytes(StandardCharsets.UTF_8));
    out.flush();
  }
}
