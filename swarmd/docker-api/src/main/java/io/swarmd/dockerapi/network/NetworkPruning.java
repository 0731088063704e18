package io.swarmd.dockerapi.network;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.StatusRuntimeException;
import io.swarmd.api.RemoveNetworkRequest;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.cluster.Managers;
import io.swarmd.dockerapi.http.Call;
import io.swarmd.dockerapi.http.Failure;
import io.swarmd.dockerapi.http.JsonStream;
import io.swarmd.dockerapi.http.Reply;
import io.swarmd.dockerapi.local.CopiedNetworks;
import io.swarmd.dockerapi.local.LocalEngine;
import io.swarmd.model.network.EngineCopy;
import io.swarmd.model.time.Durations;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Removes unused networks. The managers decide which of the cluster's networks are unused, and the Engine which of its own. The
 * Engine's copies of the cluster's networks are removed only with these networks.
 */
final class NetworkPruning {

  private static final Set<String> FILTERS = Set.of("label", "label!", "until");
  private static final String UNUSED =
      "/networks?filters=" + URLEncoder.encode("{\"dangling\":[\"true\"]}", StandardCharsets.UTF_8);

  private final Managers managers;
  private final LocalEngine engine;

  NetworkPruning(Managers managers, LocalEngine engine) {
    this.managers = managers;
    this.engine = engine;
  }

  /** @param cluster the cluster's networks, as JSON for clients */
  Reply prune(Call call, List<ObjectNode> cluster) {
    Predicate<JsonNode> selector = selector(Filters.of(call, FILTERS), Instant.now());
    if (call.version().before(1, 56) || !call.on("stream")) {
      return Reply.ok(remove(cluster, selector, name -> { }));
    }
    return new Reply.Stream(JsonStream.LINES.contentType(), (out, client) -> {
      try {
        JsonNode report = remove(cluster, selector, name -> writeMessage(out, object().put("id", name).put("status", "deleted")));
        writeMessage(out, object().set("aux", report));
      } catch (UncheckedIOException gone) {
        throw gone.getCause();
      }
    });
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static void writeMessage(OutputStream out, JsonNode message) {
    try {
      JsonStream.LINES.write(out, message.toString());
    } catch (IOException gone) {
      throw new UncheckedIOException(gone);
    }
  }

  /** @param onRemoved receives the name of each removed network */
  private JsonNode remove(List<ObjectNode> cluster, Predicate<JsonNode> selector, Consumer<String> onRemoved) {
    List<String> removed = new ArrayList<>();
    Consumer<JsonNode> gone = network -> {
      removed.add(network.path("Name").asText());
      onRemoved.accept(removed.getLast());
    };
    cluster.stream().filter(network -> !network.path("Ingress").asBoolean()).filter(selector).filter(this::removeFromCluster)
        .forEach(gone);
    engine.show(UNUSED).ifPresent(own -> own.forEach(network -> {
      if (!network.path("ConfigOnly").asBoolean() && !network.path("Labels").has(EngineCopy.LABEL) && selector.test(network)
          && removeFromEngine(network)) {
        gone.accept(network);
      }
    }));
    return object().set("NetworksDeleted", removed.isEmpty() ? object().nullNode() : new JsonMapper().valueToTree(removed));
  }

  private static Predicate<JsonNode> selector(Filters filters, Instant now) {
    if (filters.get("until").size() > 1) {
      throw Failure.invalid("more than one until filter specified");
    }
    Optional<Instant> until = filters.get("until").stream().findFirst().map(text -> Until.parse(text, now));
    return network -> {
      Map<String, String> labels = labels(network);
      return filters.labelled("label", labels) && !(filters.has("label!") && filters.labelled("label!", labels))
          && until.filter(OffsetDateTime.parse(network.path("Created").asText()).toInstant()::isAfter).isEmpty();
    };
  }

  private static Map<String, String> labels(JsonNode network) {
    Map<String, String> labels = new HashMap<>();
    network.path("Labels").properties().forEach(label -> labels.put(label.getKey(), label.getValue().asText()));
    return labels;
  }

  /** Returns false for a network in use, which managers refuse to remove. */
  private boolean removeFromCluster(JsonNode network) {
    try {
      managers.control().removeNetwork(
          RemoveNetworkRequest.newBuilder().setNetworkId(network.path("Id").asText()).build());
      new CopiedNetworks(engine).remove(network.path("Id").asText());
      return true;
    } catch (StatusRuntimeException refused) {
      return false;
    }
  }

  private boolean removeFromEngine(JsonNode network) {
    return engine.ask("DELETE", "/networks/" + network.path("Id").asText(), Optional.empty())
        .filter(reply -> reply instanceof Reply.Empty(int status) && status == 204).isPresent();
  }

  /**
   * Parses a time that clients send: a duration before now, such as {@code 1h30m}, a date with or without a time, or seconds
   * since 1970.
   */
  static final class Until {

    /** No sign, and no number so long that parsing it takes time. */
    private static final Pattern DURATION = Pattern.compile("(?:[\\d.]{1,25}\\p{L}{1,2})++");
    private static final Pattern SECONDS = Pattern.compile("\\d{1,12}(\\.\\d{1,9})?");
    private static final DateTimeFormatter DATE = new DateTimeFormatterBuilder()
        .appendPattern("uuuu-MM-dd['T'HH[:mm[:ss]]]").optionalStart().appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
        .optionalEnd().optionalStart().appendOffset("+HH:MM", "Z").optionalEnd()
        .parseDefaulting(ChronoField.HOUR_OF_DAY, 0).parseDefaulting(ChronoField.MINUTE_OF_HOUR, 0)
        .parseDefaulting(ChronoField.SECOND_OF_MINUTE, 0).toFormatter();

    private Until() {}

    /** @throws Failure for malformed times */
    static Instant parse(String text, Instant now) {
      Optional<Duration> age = Optional.of(text).filter(DURATION.asMatchPredicate()).flatMap(Durations::parse);
      if (age.isPresent()) {
        return now.minus(age.get());
      }
      if (SECONDS.matcher(text).matches()) {
        return Call.ofSeconds(text);
      }
      try {
        return DATE.parseBest(text, OffsetDateTime::from, LocalDateTime::from) instanceof OffsetDateTime exact
            ? exact.toInstant() : LocalDateTime.from(DATE.parse(text)).atZone(ZoneId.systemDefault()).toInstant();
      } catch (DateTimeException malformed) {
        throw Failure.invalid("invalid filter 'until=" + text
            + "': use a duration such as 24h or a time such as 2026-01-31T12:00:00");
      }
    }
  }
}
