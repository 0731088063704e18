package io.swarmd.dockerapi.http;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.grpc.StatusRuntimeException;
import io.swarmd.model.record.UnreadableRecordException;
import io.swarmd.model.text.VisibleText;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles every request: finds its version and route, runs the route, and sends errors in the format of Docker Engine. */
public final class FrontHandler extends Handler.Abstract {

  private static final Logger log = LoggerFactory.getLogger(FrontHandler.class);

  private static final int CHUNK_BYTES = 16 << 10;
  /** Limit of unread body bytes that are skipped; a client that sends more gets its connection closed. */
  private static final long MAX_SKIPPED = 32 << 20;

  private final Routes routes;
  private final Map<String, String> headers;
  private final Limits limits;

  /** @param headers added to every response of a route */
  public FrontHandler(Routes routes, Map<String, String> headers, Limits limits) {
    this.routes = routes;
    this.headers = headers;
    this.limits = limits;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) {
    Target target = Target.of(request);
    Answer answer = new Answer(response, target.version());
    try {
      Optional<Routes.Found> found = routes.find(request.getMethod(), target.path());
      if (found.isPresent()) {
        headers.forEach(response.getHeaders()::put);
        RequestUser.runAs(request, () -> {
          answer.send(runRoute(request, found.get(), target.version()), new GoneClient(request, limits.stalled()));
          return true;
        });
      } else {
        answer.fail(Failure.notFound("page not found"));
      }
      skipBody(request);
      callback.succeeded();
    } catch (IOException gone) {
      callback.failed(gone);
    }
    return true;
  }

  /** Responds with an error instead of running a route, and returns true. */
  public boolean reject(Request request, Failure failure, Response response, Callback callback) {
    try {
      headers.forEach(response.getHeaders()::put);
      new Answer(response, Target.of(request).version()).fail(failure);
      skipBody(request);
      callback.succeeded();
    } catch (IOException gone) {
      callback.failed(gone);
    }
    return true;
  }

  private long deadline(Request request) {
    return request.getHeadersNanoTime() + limits.request().toNanos();
  }

  private boolean isLate(Request request) {
    return System.nanoTime() - deadline(request) >= 0;
  }

  /**
   * Reads the rest of the body. A client that is still sending would otherwise see a broken connection instead of the response.
   */
  private void skipBody(Request request) {
    try {
      InputStream rest = Content.Source.asInputStream(request);
      if (isLate(request) || rest.read() < 0) {
        return; // usually there is no body, or the route has read it
      }
      byte[] part = new byte[CHUNK_BYTES];
      long passed = 0;
      int read = 0;
      while (read >= 0 && passed < MAX_SKIPPED && !isLate(request)) {
        read = rest.read(part);
        passed += read;
      }
    } catch (IOException gone) {
      // The client already has its response.
    }
  }

  private Reply runRoute(Request request, Routes.Found found, ApiVersion version) {
    try {
      checkVersion(version);
      Map<String, String> variables = new LinkedHashMap<>();
      found.variables().forEach((name, value) -> variables.put(name, decoded(value)));
      Map<String, String> query = new LinkedHashMap<>();
      for (Fields.Field field : Request.extractQueryParameters(request)) {
        query.put(field.getName(), field.getValue());
      }
      String kind = Optional.ofNullable(request.getHeaders().get(HttpHeader.CONTENT_TYPE)).orElse("");
      return found.handler().answer(new Call(request.getHttpURI().getPathQuery(), version, variables, query,
          name -> header(request, name), found.handler().readsBody()
              ? Body.read(Content.Source.asInputStream(request), kind, deadline(request)) : MissingNode.getInstance(),
                  RequestUser.address(request), RequestUser.certificateExpiry(request)));
    } catch (Failure refused) {
      return failure(refused);
    } catch (MalformedBodyException malformed) {
      return failure(Failure.invalid(malformed.getMessage()));
    } catch (StatusRuntimeException refused) {
      return failure(Failure.of(refused));
    } catch (UnreadableRecordException unreadable) {
      return failure(new Failure(500, unreadable.getMessage()));
    } catch (RuntimeException bug) {
      log.error("{} {} failed", request.getMethod(), request.getHttpURI().getPath(), bug);
      return failure(new Failure(500, "internal error: " + bug.getClass().getSimpleName() + "; see the log of swarmd"));
    }
  }

  /** Joins repeated headers to one comma-separated list. */
  private static Optional<String> header(Request request, String name) {
    return Optional.of(String.join(", ", request.getHeaders().getValuesList(name))).filter(value -> !value.isEmpty());
  }

  static Reply failure(Failure failure) {
    return new Reply.Json(failure.status(), JsonNodeFactory.instance.objectNode().put("message",
        VisibleText.message(failure.getMessage())));
  }

  private static void checkVersion(ApiVersion version) {
    if (version.compareTo(ApiVersion.NEWEST) > 0) {
      throw Failure.invalid("client version " + version + " is too new. Maximum supported API version is "
          + ApiVersion.NEWEST);
    }
    if (version.compareTo(ApiVersion.OLDEST) < 0) {
      throw Failure.invalid("client version " + version + " is too old. Minimum supported API version is "
          + ApiVersion.OLDEST + ", please upgrade your client to a newer version");
    }
  }

  /** Decodes percent encoding; unlike in a query, a plus stays a plus. */
  private static String decoded(String part) {
    try {
      return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw Failure.invalid("the path is not well encoded: " + part);
    }
  }

  /** Reads JSON bodies up to a limit (docs/reference/engine/calls-and-errors.md, 1.1 rules 4 and 5). */
  static final class Body {

    /** Limit in bytes; the largest config that a manager accepts is smaller. */
    static final int MAX = 4 << 20;

    private static final int MAX_DEPTH = 100;
    private static final String TOO_LONG = "the body of the request takes too long";
    private static final String JSON_TYPE = "application/json";
    private static final JsonMapper MAPPER = JsonMapper.builder(com.fasterxml.jackson.core.JsonFactory.builder()
        .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).build()).build()).build();

    private Body() {}

    /**
     * Returns an empty object for an empty body.
     *
     * @param deadline as {@link System#nanoTime}, for the whole body: the idle timeout does not end a client that sends byte by
     *     byte
     */
    static JsonNode read(InputStream in, String contentType, long deadline) {
      byte[] bytes = readAll(in, deadline);
      if (bytes.length == 0) {
        return JsonNodeFactory.instance.objectNode();
      }
      if (!contentType.split(";", 2)[0].strip().equalsIgnoreCase(JSON_TYPE)) {
        throw Failure.invalid("unsupported Content-Type header (" + contentType + "): must be '" + JSON_TYPE + "'");
      }
      return parse(bytes);
    }

    private static byte[] readAll(InputStream in, long deadline) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      byte[] part = new byte[CHUNK_BYTES];
      try {
        for (int length = in.read(part); length >= 0; length = in.read(part)) {
          all.write(part, 0, length);
          if (all.size() > MAX) {
            throw new Failure(413, "the body of the request is larger than " + MAX + " bytes");
          }
          if (System.nanoTime() - deadline > 0) {
            throw new Failure(408, TOO_LONG);
          }
        }
      } catch (IOException broken) {
        throw broken.getCause() instanceof TimeoutException ? new Failure(408, TOO_LONG)
            : Failure.invalid("the body of the request is truncated or malformed");
      }
      return all.toByteArray();
    }

    private static JsonNode parse(byte[] bytes) {
      try (JsonParser parser = MAPPER.createParser(bytes)) {
        JsonNode node = MAPPER.readTree(parser);
        if (parser.nextToken() != null) {
          throw Failure.invalid("unexpected content after JSON");
        }
        return node == null || node.isNull() ? JsonNodeFactory.instance.objectNode() : node;
      } catch (JsonProcessingException malformed) {
        throw Failure.invalid("invalid JSON: "
            + malformed.getOriginalMessage().replaceAll(" \\(start marker at .*|, from `[^`]*`", ""));
      } catch (IOException impossible) {
        throw new UncheckedIOException(impossible);
      }
    }
  }
}
