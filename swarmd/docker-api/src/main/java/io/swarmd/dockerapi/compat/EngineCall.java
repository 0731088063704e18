package io.swarmd.dockerapi.compat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.swarmd.dockerapi.http.ApiVersion;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.Target;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request for the Engine.
 *
 * @param version of the API that the client uses
 * @param path without the version
 * @param query as in the URL; empty for none
 * @param body missing when there is none, or none that is parsed
 */
public record EngineCall(String method, ApiVersion version, String path, String query, JsonNode body) {

  /** @param address path and query; without a version the newest applies */
  public static EngineCall of(String method, String address, JsonNode body) {
    String[] parts = address.split("\\?", 2);
    Target target = Target.of(parts[0]);
    return new EngineCall(method, target.version(), target.path(), parts.length < 2 ? "" : parts[1], body);
  }

  public static EngineCall of(String method, String address) {
    return of(method, address, MissingNode.getInstance());
  }

  /** Returns path and query with the version in front. */
  public String address() {
    return "/v" + version + path + (query.isEmpty() ? "" : "?" + query);
  }

  EngineCall withVersion(ApiVersion other) {
    return new EngineCall(method, other, path, query, body);
  }

  public EngineCall with(JsonNode otherBody) {
    return new EngineCall(method, version, path, query, otherBody);
  }

  /** Returns all values of a query parameter. */
  public List<String> values(String name) {
    return Arrays.stream(query.split("&")).filter(parameter -> name(parameter).equals(name)).map(EngineCall::value)
        .toList();
  }

  /** Renames a query parameter and maps its values. */
  public EngineCall renamed(String name, String other, UnaryOperator<String> value) {
    return new EngineCall(method, version, path, Arrays.stream(query.split("&"))
        .map(parameter -> !name(parameter).equals(name) ? parameter
            : other + "=" + URLEncoder.encode(value.apply(value(parameter)), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&")), body);
  }

  /** Sets a query parameter to one value, or removes it. */
  public EngineCall withParameter(String name, Optional<String> value) {
    Stream<String> others = Arrays.stream(query.split("&"))
        .filter(parameter -> !parameter.isEmpty() && !name(parameter).equals(name));
    return new EngineCall(method, version, path, Stream.concat(others, value.stream().map(text ->
        name + "=" + URLEncoder.encode(text, StandardCharsets.UTF_8))).collect(Collectors.joining("&")), body);
  }

  private static String name(String parameter) {
    return decoded(parameter.split("=", 2)[0]);
  }

  private static String value(String parameter) {
    String[] parts = parameter.split("=", 2);
    return parts.length < 2 ? "" : decoded(parts[1]);
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw Failure.invalid("the query is not well encoded: " + text);
    }
  }
}
