package io.swarmd.model.schedule;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.ListValue;
import com.google.protobuf.Value;
import com.google.protobuf.util.JsonFormat;
import io.swarmd.api.Node;
import io.swarmd.api.Service;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.Task;
import io.swarmd.api.TaskState;
import io.swarmd.api.v1.TaskCommand;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A scheduled command that runs in one task of a service, from the labels {@code ofelia.job-exec.*}
 * (docs/reference/orchestration/nodes-order-and-schedules.md, 21.5). Pure.
 *
 * @param command has no user if the labels name none
 * @param noOverlap whether a run is skipped while the last one is still running
 */
public record ExecJob(String name, Schedule schedule, TaskCommand command, boolean noOverlap) {

  public static final String ENABLED = "ofelia.enabled";
  private static final String PREFIX = "ofelia.job-exec.";
  private static final Pattern LABEL = Pattern.compile("ofelia\\.(job-[^.]+)\\.([^.]+)\\.(.+)");
  /** All jobs of a service are stored in one object. */
  private static final int MAX_JOBS = 50;
  /** Ofelia ignores {@code container} on other containers than its own. */
  private static final Set<String> KEYS =
      Set.of("schedule", "command", "user", "no-overlap", "tty", "environment", "workdir", "working-dir", "container");

  /** Whether the service has labels for ofelia. Those on ofelia's own container are about other containers. */
  public static boolean isEnabled(ServiceSpec spec) {
    String enabled = spec.getTask().getContainer().getLabelsOrDefault(ENABLED,
        spec.getAnnotations().getLabelsOrDefault(ENABLED, ""));
    return Boolean.parseBoolean(enabled) && !ThirdPartyProgram.OFELIA.isIn(spec.getTask().getContainer().getImage());
  }

  /** Whether the service runs ofelia, which runs the jobs itself. */
  public static boolean runsHelper(Service service) {
    return ThirdPartyProgram.OFELIA.runsAs(service);
  }

  /**
   * Whether ofelia runs the task's jobs. It sees only containers of its own node, and only their own labels.
   *
   * @param neighbors the tasks of that node
   */
  public static boolean isRunByOfelia(Task task, Node node, Collection<Task> neighbors) {
    boolean runsAsTask = neighbors.stream().anyMatch(other -> other.getStatus().getState() == TaskState.RUNNING
        && ThirdPartyProgram.OFELIA.isIn(other.getSpec().getContainer().getImage()));
    return (runsAsTask || ThirdPartyProgram.OFELIA.runsOn(node))
        && Boolean.parseBoolean(task.getSpec().getContainer().getLabelsOrDefault(ENABLED, ""));
  }

  /** The valid jobs, by name. */
  public static List<ExecJob> of(ServiceSpec spec) {
    return read(spec, warning -> { });
  }

  /** Problems with the labels. The service is accepted anyway. */
  public static List<String> warnings(ServiceSpec spec) {
    List<String> warnings = new ArrayList<>();
    read(spec, warnings::add);
    return warnings.stream().distinct().toList();
  }

  private static List<ExecJob> read(ServiceSpec spec, Consumer<String> warnings) {
    List<ExecJob> jobs = new ArrayList<>();
    if (isEnabled(spec)) {
      settings(spec, warnings).forEach((name, settings) -> {
        try {
          if (jobs.size() == MAX_JOBS) {
            warnings.accept("labels " + PREFIX + "*: only the first " + MAX_JOBS + " jobs of a service run");
          } else {
            jobs.add(parse(name, settings));
          }
        } catch (InvalidScheduleException unreadable) {
          warnings.accept("label " + PREFIX + name + "." + unreadable.getMessage() + "; the job never runs");
        }
      });
    }
    return List.copyOf(jobs);
  }

  /** By job and key. A container label overrides the same service label. */
  private static Map<String, Map<String, String>> settings(ServiceSpec spec, Consumer<String> warnings) {
    Map<String, String> labels = new TreeMap<>(spec.getAnnotations().getLabelsMap());
    labels.putAll(spec.getTask().getContainer().getLabelsMap());
    Map<String, Map<String, String>> jobs = new TreeMap<>();
    labels.forEach((label, value) -> {
      Matcher parts = LABEL.matcher(label);
      if (!parts.matches()) {
        return;
      }
      String key = parts.group(3).toLowerCase(Locale.ROOT);
      if (!label.startsWith(PREFIX)) {
        warnings.accept("labels ofelia." + parts.group(1) + ".* are ignored: create a service with the label " + Schedule.LABEL);
      } else if (KEYS.contains(key)) {
        jobs.computeIfAbsent(parts.group(2), name -> new TreeMap<>()).put(key, value);
      } else {
        warnings.accept("label " + label + " is ignored");
      }
    });
    return jobs;
  }

  private static ExecJob parse(String name, Map<String, String> settings) {
    String times = required(settings, "schedule");
    TaskCommand command = TaskCommand.newBuilder().addAllWords(words(required(settings, "command")))
        .setUser(settings.getOrDefault("user", "")).setTerminal(isOn(settings, "tty"))
        .setDirectory(settings.getOrDefault("workdir", settings.getOrDefault("working-dir", "")))
        .addAllEnvironment(environment(settings.getOrDefault("environment", "").strip())).build();
    if (command.getWordsCount() == 0) {
      throw new InvalidScheduleException("command names no program");
    }
    return new ExecJob(name, new Schedule(times, cron(times), false, Schedule.DEFAULT_LATE, OptionalLong.empty(), true), command,
        isOn(settings, "no-overlap"));
  }

  private static Cron cron(String times) {
    try {
      return Cron.parse(times, ZoneOffset.UTC);
    } catch (InvalidScheduleException unreadable) {
      throw new InvalidScheduleException("schedule: " + unreadable.getMessage());
    }
  }

  private static String required(Map<String, String> settings, String key) {
    String value = settings.getOrDefault(key, "");
    if (value.isBlank()) {
      throw new InvalidScheduleException(key + " is missing");
    }
    return value;
  }

  private static boolean isOn(Map<String, String> settings, String key) {
    String value = settings.getOrDefault(key, "");
    return switch (value.strip().toLowerCase(Locale.ROOT)) {
      case "true", "t", "1" -> true;
      case "false", "f", "0", "" -> false;
      default -> throw new InvalidScheduleException(key + ": '" + value + "' is neither true nor false");
    };
  }

  /** One variable, or a JSON list of them. */
  private static List<String> environment(String text) {
    List<String> variables = text.isEmpty() ? List.of() : text.startsWith("[") ? strings(text) : List.of(text);
    if (variables.stream().anyMatch(variable -> variable.indexOf('=') < 1)) {
      throw invalidEnvironment();
    }
    return variables;
  }

  private static List<String> strings(String json) {
    ListValue.Builder list = ListValue.newBuilder();
    try {
      JsonFormat.parser().merge(json, list);
    } catch (InvalidProtocolBufferException unreadable) {
      throw invalidEnvironment();
    }
    return list.getValuesList().stream().map(Value::getStringValue).toList();
  }

  private static InvalidScheduleException invalidEnvironment() {
    return new InvalidScheduleException("environment: write NAME=VALUE, or a list such as [\"A=1\", \"B=2\"]");
  }

  /**
   * Splits as ofelia does, which is not as a shell does. A quote counts only at the beginning of a word, a backslash everywhere.
   * Brackets keep a word together, and from a word that begins with one of {@code |<>#} all the rest is one word.
   */
  public static List<String> words(String line) {
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < line.length()) {
      if (Character.isWhitespace(line.charAt(at))) {
        at++;
      } else if ("|<>#".indexOf(line.charAt(at)) >= 0) {
        words.add(line.substring(at));
        at = line.length();
      } else {
        StringBuilder word = new StringBuilder();
        at = readWord(line, at, word);
        words.add(word.toString());
      }
    }
    return words.isEmpty() || words.getFirst().isEmpty() ? List.of() : words;
  }

  /** Returns the index after the word. */
  private static int readWord(String line, int start, StringBuilder word) {
    char first = line.charAt(start);
    boolean quoted = "\"'`".indexOf(first) >= 0;
    boolean bracketed = "([{".indexOf(first) >= 0;
    int depth = 0;
    int at = quoted ? start + 1 : start;
    while (at < line.length()) {
      char next = line.charAt(at++);
      if (next == '\\' && at < line.length()) {
        word.append(line.charAt(at++));
      } else if (quoted ? next == first : depth == 0 && Character.isWhitespace(next)) {
        break;
      } else {
        word.append(next);
        if (bracketed && "([{".indexOf(next) >= 0) {
          depth++;
        } else if (depth > 0 && ")]}".indexOf(next) >= 0) {
          depth--;
        }
      }
    }
    return at;
  }
}
