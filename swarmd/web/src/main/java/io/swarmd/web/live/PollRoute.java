package io.swarmd.web.live;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.http.Routes;
import io.swarmd.web.access.Permissions;
import io.swarmd.web.access.WebCaller;
import io.swarmd.web.access.WebStreams;
import io.swarmd.web.entry.Gzip;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Returns what {@link LiveRoute} would have sent after a position. Unlike a stream, polls hold no connection of a browser. */
public record PollRoute(LiveSwarm swarm, WebStreams streams, Permissions permissions) {

  private static final int MIN_COMPRESSED_BYTES = 4 << 10;

  public void routes(Routes routes) {
    routes.get("/api/changes", this::poll);
  }

  private Reply poll(Call call) {
    WebCaller caller = streams.current();
    LiveUpdates.Batch batch = read(caller, call.text("after"));
    ObjectNode answer = JsonNodeFactory.instance.objectNode().put("position", batch.position()).put("whole", batch.isSnapshot());
    batch.messages().stream().map(RawValue::new).forEach(answer.putArray("messages")::addRawValue);
    caller.policy().ifPresent(_ -> answer.set("user", caller.json()));
    answer.set("rights", permissions.json(caller));
    byte[] body = (answer + "\n").getBytes(StandardCharsets.UTF_8);
    return body.length >= MIN_COMPRESSED_BYTES && Gzip.isAccepted(call)
        ? new Reply.File("application/json", Map.of("Content-Encoding", Gzip.ENCODING), Gzip.compress(body))
        : new Reply.File("application/json", Map.of(), body);
  }

  /** The watch lingers until the next poll. */
  private LiveUpdates.Batch read(WebCaller caller, String position) {
    LiveUpdates updates = swarm.join(caller).orElseThrow(() -> new Failure(503, "too many browsers have this page open"));
    try {
      return updates.after(position);
    } finally {
      swarm.leave(caller);
    }
  }
}
