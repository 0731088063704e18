package io.swarmd.dockerapi.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A request that matched a route.
 *
 * @param target path and query as the client sent them
 * @param version the client's API version
 * @param variables the values of the variables in the route's path
 * @param query the first value of each parameter
 * @param headers by name, in any case
 * @param body an empty object when nothing was sent
 * @param client its IP address; empty on a unix socket
 * @param certificateExpiry of its certificate; empty if it presented none
 */
public record Call(String target, ApiVersion version, Map<String, String> variables, Map<String, String> query,
    Function<String, Optional<String>> headers, JsonNode body, String client, Optional<Instant> certificateExpiry) {

  private static final Set<String> FALSE = Set.of("", "0", "no", "false", "none");
  private static final Pattern SECONDS = Pattern.compile("-?\\d{1,12}(\\.\\d{1,30})?");

  public Call(String target, ApiVersion version, Map<String, String> variables, Map<String, String> query,
      Function<String, Optional<String>> headers, JsonNode body) {
    this(target, version, variables, query, headers, body, "", Optional.empty());
  }

  /** Returns a variable of the path. */
  public String variable(String name) {
    return variables.get(name);
  }

  /** Returns a query parameter; empty when it is missing. */
  public String text(String name) {
    return query.getOrDefault(name, "");
  }

  /** Reads a switch as Engines read most of theirs: true for all but a few words. */
  public boolean on(String name) {
    return !FALSE.contains(text(name).strip().toLowerCase());
  }

  /** Reads a switch that accepts only true and false. */
  public boolean truth(String name) {
    return switch (text(name)) {
      case "", "0", "f", "F", "false", "False", "FALSE" -> false;
      case "1", "t", "T", "true", "True", "TRUE" -> true;
      default -> throw Failure.invalid("invalid value for " + name + ": strconv.ParseBool: parsing \"" + text(name)
          + "\": invalid syntax");
    };
  }

  /** Reads a time in seconds since 1970, with or without a fraction; empty when it is missing. */
  public Optional<Instant> moment(String name) {
    if (text(name).isEmpty()) {
      return Optional.empty();
    }
    if (!SECONDS.matcher(text(name)).matches()) {
      throw Failure.invalid("invalid value for \"" + name + "\": " + text(name) + " is not a number of seconds");
    }
    return Optional.of(ofSeconds(text(name)));
  }

  /** @param text a number of seconds since 1970, with or without a fraction */
  public static Instant ofSeconds(String text) {
    BigDecimal seconds = new BigDecimal(text);
    return Instant.ofEpochSecond(seconds.longValue(), seconds.remainder(BigDecimal.ONE).movePointRight(9).longValue());
  }

  public Optional<String> header(String name) {
    return headers.apply(name);
  }
}
