package io.swarmd.model.rollout;

import io.swarmd.api.Annotations;
import io.swarmd.model.text.LimitedText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * The Prometheus counters of a task's errors and requests, from the label {@code swarmd.canary.errors}, as in {@code 9090/metrics
 * requests_total{code=~"5.."} requests_total}. Pure.
 *
 * @param path of the task's Prometheus page, with its leading slash
 */
public record ErrorCounters(int port, String path, Counter bad, Counter all) {

  /** The label value that selects the proxies' counters, and its parsed form. */
  public static final String ROUTE = "route";
  private static final int MAX_REGEX_STEPS = 1_000_000;
  private static final ErrorCounters FROM_PROXIES = new ErrorCounters(0, "", new Counter("", List.of()),
      new Counter("", List.of()));

  private static final int MAX_LENGTH = 1_000;
  private static final String COUNTER = "([a-zA-Z_:][\\w:]*+)(?:\\{((?:[^}\"]|\"[^\"]*+\")*+)})?";
  private static final Pattern LABEL_PATTERN = Pattern.compile("(\\d{1,5})(/[!-~]*+)\\s++" + COUNTER + "\\s++" + COUNTER);
  private static final Pattern CONDITION =
      Pattern.compile("\\s*+([a-zA-Z_]\\w*+)\\s*+(=~|!~|!=|=)\\s*+(?:\"([^\"]*+)\"|([^\",\\s]++))\\s*+(?:,\\s*+|$)");

  /** The series of one name that meet all conditions. Their sum counts. */
  public record Counter(String name, List<Condition> conditions) {

    public boolean matches(String series, Map<String, String> labels) {
      return name.equals(series) && conditions.stream().allMatch(condition -> condition.isMetBy(labels));
    }
  }

  /** @param operator as in Prometheus: {@code =}, {@code !=}, or {@code =~} and {@code !~} for regular expressions */
  public record Condition(String label, String operator, String value) {

    boolean isMetBy(Map<String, String> labels) {
      String has = labels.getOrDefault(label, "");
      boolean fits = operator.endsWith("~") ? Pattern.matches(value, new LimitedText(has, MAX_REGEX_STEPS)) : has.equals(value);
      return fits != operator.startsWith("!");
    }
  }

  /** Empty if the service has no such label, or one that cannot be read. */
  public static Optional<ErrorCounters> of(Annotations service) {
    return areFromProxies(service) ? Optional.of(FROM_PROXIES)
        : Optional.ofNullable(service.getLabelsMap().get(RolloutPolicy.ERRORS)).flatMap(ErrorCounters::parse);
  }

  /** Whether proxies count the service's requests, so its tasks need no metrics endpoint. */
  public static boolean areFromProxies(Annotations service) {
    return service.getLabelsOrDefault(RolloutPolicy.ERRORS, "").strip().equals(ROUTE);
  }

  /** Empty if the value of the label cannot be read. */
  public static Optional<ErrorCounters> parse(String text) {
    Matcher parts = LABEL_PATTERN.matcher(text.strip());
    if (text.length() > MAX_LENGTH || !parts.matches()) {
      return Optional.empty();
    }
    int port = Integer.parseInt(parts.group(1));
    return port < 1 || port > 65_535 ? Optional.empty() : counter(parts.group(3), parts.group(4)).flatMap(bad ->
        counter(parts.group(5), parts.group(6)).map(all -> new ErrorCounters(port, parts.group(2), bad, all)));
  }

  private static Optional<Counter> counter(String name, String inBraces) {
    String text = inBraces == null ? "" : inBraces.strip();
    List<Condition> conditions = new ArrayList<>();
    Matcher next = CONDITION.matcher(text);
    for (int at = 0; at < text.length(); at = next.end()) {
      if (!next.region(at, text.length()).lookingAt()) {
        return Optional.empty();
      }
      conditions.add(new Condition(next.group(1), next.group(2), next.group(3) != null ? next.group(3) : next.group(4)));
    }
    Counter counter = new Counter(name, List.copyOf(conditions));
    try {
      conditions.forEach(condition -> condition.isMetBy(Map.of()));
      return Optional.of(counter);
    } catch (PatternSyntaxException unreadable) {
      return Optional.empty();
    }
  }
}
