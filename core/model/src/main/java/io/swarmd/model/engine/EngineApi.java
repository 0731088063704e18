package io.swarmd.model.engine;

import io.swarmd.api.EngineDescription;
import io.swarmd.model.node.NetworkCarrier;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version of Docker's API that an Engine supports.
 *
 * @param minor the number after {@code 1.}
 */
public record EngineApi(int minor) {

  /** The engine label with which a swarmd node reports it, for example {@code 1.41}. */
  public static final String LABEL = "swarmd.engine.api";

  private static final Pattern VERSION = Pattern.compile("1\\.(\\d{1,4})");
  private static final Pattern RELEASE = Pattern.compile("(\\d\\d)\\.(\\d{1,2})(\\D.*)?");
  private static final int YEAR = 100;

  /** API versions by release of the Engine; 20.10 is 2010 here. */
  private static final TreeMap<Integer, Integer> RELEASES = new TreeMap<>(Map.ofEntries(
      Map.entry(1706, 30), Map.entry(1709, 32), Map.entry(1712, 35), Map.entry(1803, 37), Map.entry(1806, 38),
      Map.entry(1809, 39), Map.entry(1903, 40), Map.entry(2010, 41), Map.entry(2300, 42), Map.entry(2400, 43),
      Map.entry(2500, 44), Map.entry(2600, 45), Map.entry(2700, 46), Map.entry(2702, 47), Map.entry(2800, 48),
      Map.entry(2801, 49), Map.entry(2802, 50), Map.entry(2803, 51), Map.entry(2900, 52)));

  /** Parses {@code 1.41}; empty for anything else. */
  public static Optional<EngineApi> parse(String version) {
    Matcher matcher = VERSION.matcher(version);
    return matcher.matches() ? Optional.of(new EngineApi(Integer.parseInt(matcher.group(1)))) : Optional.empty();
  }

  /** The API version of a node's Engine; empty for a node without one, or one that does not report it. */
  public static Optional<EngineApi> of(EngineDescription engine) {
    Map<String, String> labels = engine.getLabelsMap();
    if (labels.containsKey(NetworkCarrier.EXECUTOR_LABEL)) {
      return parse(labels.getOrDefault(LABEL, ""));
    }
    Matcher release = RELEASE.matcher(engine.getEngineVersion());
    return !release.matches() ? Optional.empty() : Optional.ofNullable(RELEASES.floorEntry(
            Integer.parseInt(release.group(1)) * YEAR + Integer.parseInt(release.group(2))))
        .map(entry -> new EngineApi(entry.getValue()));
  }

  @Override
  public String toString() {
    return "1." + minor;
  }
}
