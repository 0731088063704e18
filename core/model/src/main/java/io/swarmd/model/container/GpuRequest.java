package io.swarmd.model.container;

import io.swarmd.model.text.CommaSeparated;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * GPUs that a container gets, in the form of {@code docker run --gpus}: {@code all}, {@code 2} or {@code device=0,1}.
 *
 * @param count -1 for all; 0 if there are ids
 * @param ids numbers or names of single ones
 * @param driver empty for the one that fits
 * @param capabilities those besides {@code gpu}
 */
public record GpuRequest(long count, List<String> ids, String driver, List<String> capabilities, Map<String, String> options) {

  public static final int ALL = -1;
  /** Separates requests to different drivers. */
  private static final String SEPARATOR = ";";
  private static final Set<String> PARTS = Set.of("count", "device", "driver", "capabilities", "options");

  static List<GpuRequest> parseAll(String text) {
    return Arrays.stream(text.split(SEPARATOR, -1)).map(String::strip).map(GpuRequest::parse).toList();
  }

  /** The value of a label. */
  public static String text(List<GpuRequest> requests) {
    return requests.stream().map(GpuRequest::toString).collect(Collectors.joining(SEPARATOR));
  }

  private static GpuRequest parse(String text) {
    Map<String, List<String>> parts = new HashMap<>();
    String name = "count";
    for (String part : CommaSeparated.parse(text)) {
      int equals = part.indexOf('=');
      name = equals < 0 ? name : part.substring(0, equals).strip();
      parts.computeIfAbsent(name, _ -> new ArrayList<>()).addAll(Arrays.asList(part.substring(equals + 1).split(",", -1)));
    }
    List<String> count = parts.getOrDefault("count", List.of());
    List<String> ids = parts.getOrDefault("device", List.of());
    List<String> driver = parts.getOrDefault("driver", List.of(""));
    boolean isCounted = count.size() == 1 && count.getFirst().matches("all|[1-9][0-9]{0,8}");
    if (!PARTS.containsAll(parts.keySet()) || ids.contains("") || driver.size() > 1
        || (ids.isEmpty() ? !isCounted : !count.isEmpty())) {
      throw ContainerSetting.invalid(text, "requests no GPUs: write all, 2 or device=0,1");
    }
    Map<String, String> options = new HashMap<>();
    parts.getOrDefault("options", List.of()).forEach(option -> {
      String[] pair = option.split("=", 2);
      options.put(pair[0], pair.length > 1 ? pair[1] : "");
    });
    return new GpuRequest(!isCounted ? 0 : count.getFirst().equals("all") ? ALL : Long.parseLong(count.getFirst()), ids,
        driver.getFirst(), parts.getOrDefault("capabilities", List.of()), options);
  }

  /** Whether it requests a count, or all, from a driver whose GPUs nodes detect. */
  public boolean isCounted() {
    return ids.isEmpty() && hasKnownDriver();
  }

  /** Requests to other drivers go to the Engine as they are. */
  public boolean hasKnownDriver() {
    return List.of("", "cdi", NodeDevices.Gpu.NVIDIA, NodeDevices.Gpu.AMD).contains(driver);
  }

  /** Whether the GPU matches the requested driver. */
  public boolean fits(NodeDevices.Gpu gpu) {
    return driver.isEmpty() || driver.equals(gpu.vendor()) || (driver.equals("cdi") && gpu.isCdi());
  }

  /** How many GPUs a node needs for it at least. */
  long minCount() {
    return Math.max(1, Math.max(count, ids.size()));
  }

  @Override
  public String toString() {
    List<String> parts = new ArrayList<>();
    parts.add(!ids.isEmpty() ? "device=" + String.join(",", ids) : count == ALL ? "all" : Long.toString(count));
    if (!driver.isEmpty()) {
      parts.add("driver=" + driver);
    }
    if (!capabilities.isEmpty()) {
      parts.add("capabilities=" + String.join(",", capabilities));
    }
    if (!options.isEmpty()) {
      parts.add("options=" + options.entrySet().stream().sorted(Map.Entry.comparingByKey())
          .map(option -> option.getKey() + "=" + option.getValue()).collect(Collectors.joining(",")));
    }
    return CommaSeparated.text(parts);
  }
}
