package io.swarmd.dockerapi.local;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarmd.dockerapi.cluster.Filters;
import io.swarmd.dockerapi.compat.EngineCall;
import io.swarmd.dockerapi.http.Failure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Translates the filters of a container list for an Engine, which knows neither tasks nor the ids of the cluster's networks
 * (docs/reference/engine/calls-and-errors.md, 3.3).
 *
 * @param call for the Engine
 * @param isTask the filter that is left to apply to the Engine's response
 * @param limit to apply after that filter
 */
record ContainerFilters(EngineCall call, Optional<Boolean> isTask, long limit) {

  private static final String IS_TASK = "is-task";
  private static final String TASK_LABEL = "com.docker.swarm.task.id";

  /**
   * Translates a request.
   *
   * @param clusterIds the cluster's ids by the ids of the Engine's copies; called only for a network filter
   * @throws Failure for malformed and unknown filters
   */
  static ContainerFilters of(EngineCall call, Supplier<Map<String, String>> clusterIds) {
    Filters filters = Filters.fromJson(call.values("filters").stream().findFirst().orElse(""));
    ObjectNode forEngine = JsonNodeFactory.instance.objectNode();
    filters.values().forEach((key, values) ->
        valuesForEngine(key, values, clusterIds).forEach(value -> forEngine.withObjectProperty(key).put(value, true)));
    EngineCall translated = call.renamed("filters", "filters", _ -> forEngine.toString());
    Optional<Boolean> isTask = Optional.ofNullable(filters.values().get(IS_TASK)).map(ContainerFilters::parseIsTask);
    long limit = call.values("limit").stream().filter(text -> text.matches("\\d{1,18}")).mapToLong(Long::parseLong)
        .findFirst().orElse(0);
    if (isTask.isEmpty() || limit == 0) {
      return new ContainerFilters(translated, isTask, Long.MAX_VALUE);
    }
    // The limit counts only matching containers, and implies stopped ones.
    return new ContainerFilters(translated.withParameter("limit", Optional.empty()).withParameter("all", Optional.of("1")),
        isTask, limit);
  }

  /** The table of all filters. */
  private static List<String> valuesForEngine(String key, List<String> values, Supplier<Map<String, String>> clusterIds) {
    return switch (key) {
      case "ancestor", "annotation", "before", "exited", "expose", "health", "id", "isolation", "label", "name", "publish",
          "since", "status", "volume" -> values;
      // Only Podman has these.
      case "command", "label!", "pod", "restart-policy", "until" -> values;
      case "network" -> withCopies(values, clusterIds.get());
      // Docker cannot filter by a missing label.
      case IS_TASK -> List.of();
      default -> throw Failure.invalid("invalid filter '" + key + "'");
    };
  }

  private static List<String> withCopies(List<String> networks, Map<String, String> clusterIds) {
    Stream<String> copies = clusterIds.keySet().stream()
        .filter(copy -> networks.stream().anyMatch(network -> !network.isEmpty() && clusterIds.get(copy).startsWith(network)));
    return Stream.concat(networks.stream(), copies).toList();
  }

  private static boolean parseIsTask(List<String> values) {
    boolean tasks = values.contains("true") || values.contains("1");
    boolean others = values.contains("false") || values.contains("0");
    if (tasks == others) {
      throw Failure.invalid("invalid filter 'is-task=[" + String.join(" ", values) + "]'");
    }
    return tasks;
  }

  /** Returns the containers of the Engine's response that the client asked for. */
  JsonNode select(JsonNode containers) {
    if (isTask.isEmpty()) {
      return containers;
    }
    return JsonNodeFactory.instance.arrayNode().addAll(containers.valueStream()
        .filter(container -> container.path("Labels").has(TASK_LABEL) == isTask.get()).limit(limit).toList());
  }
}
