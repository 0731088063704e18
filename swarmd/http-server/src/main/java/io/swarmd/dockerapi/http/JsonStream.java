package io.swarmd.dockerapi.http;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.eclipse.jetty.http.QuotedQualityCSV;

/** Writes JSON objects one after another, one per line. */
public record JsonStream(String contentType) {

  public static final JsonStream LINES = new JsonStream("application/jsonl");

  private static final String SEQUENCE = "application/json-seq";
  private static final List<String> CONTENT_TYPES = List.of(LINES.contentType, "application/x-ndjson", SEQUENCE);
  /** Written before each object of a {@link #SEQUENCE}. */
  private static final String SEPARATOR = "\u001e";

  /** Chooses the format that the client prefers. The default is the one that clients called JSON up to 1.51. */
  public static JsonStream negotiate(Call call) {
    QuotedQualityCSV accepted = new QuotedQualityCSV();
    call.header("Accept").ifPresent(accepted::addValue);
    return accepted.getValues().stream().filter(CONTENT_TYPES::contains).findFirst().map(JsonStream::new)
        .orElse(call.version().before(1, 52) ? new JsonStream("application/json") : LINES);
  }

  /** Thread-safe for one stream. */
  public void write(OutputStream out, String object) throws IOException {
    synchronized (out) {
      out.write(((contentType.equals(SEQUENCE) ? SEPARATOR : "") + object + "\n").getBytes(StandardCharsets.UTF_8));
      out.flush();
    }
  }
}
