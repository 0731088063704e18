package io.swarmd.model.container;

import io.swarmd.api.Annotations;
import io.swarmd.model.resource.Amounts;
import io.swarmd.model.text.CommaSeparated;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses a label of a service that configures its containers, such as {@code swarmd.shm-size=64m}. The label is named like the
 * attribute of Compose files, with hyphens. Each setting has a row in {@code KnownLabels}.
 *
 * @param <T> the type of the parsed value
 */
public final class ContainerSetting<T> {

  public static final ContainerSetting<Boolean> PRIVILEGED = flag("swarmd.privileged").metByProcessesIf(_ -> true);
  public static final ContainerSetting<List<GpuRequest>> GPUS =
      new ContainerSetting<List<GpuRequest>>("swarmd.gpus", 40, GpuRequest::parseAll).metByProcessesIf(_ -> true);
  public static final ContainerSetting<List<HostDevice>> DEVICES = new ContainerSetting<List<HostDevice>>("swarmd.devices", 0,
      text -> CommaSeparated.parse(text).stream().map(HostDevice::parse).toList())
      .metByProcessesIf(devices -> devices.stream().allMatch(HostDevice::isSameInside));
  public static final ContainerSetting<List<String>> DEVICE_CGROUP_RULES = new ContainerSetting<>("swarmd.device-cgroup-rules", 0,
      text -> CommaSeparated.parse(text).stream().map(rule -> matching("[acb] ([0-9]+|\\*):([0-9]+|\\*) [rwm]{1,3}",
          "is not a device rule: write c 1:3 mr").apply(rule.strip())).toList());
  public static final ContainerSetting<String> RUNTIME =
      new ContainerSetting<>("swarmd.runtime", 0, matching("[\\w./-]+", "is not a runtime name: write runc"));
  public static final ContainerSetting<Long> SHM_SIZE = new ContainerSetting<>("swarmd.shm-size", 0, ContainerSetting::bytes);
  public static final ContainerSetting<String> IPC = namespace("swarmd.ipc", 0, "host", "private", "shareable", "none");
  public static final ContainerSetting<String> PID = namespace("swarmd.pid", 0, "host");
  public static final ContainerSetting<String> USERNS_MODE = namespace("swarmd.userns-mode", 0, "host");
  public static final ContainerSetting<String> UTS = namespace("swarmd.uts", 0, "host");
  /** For services without networks, whose containers could otherwise reach the outside. */
  public static final ContainerSetting<String> NETWORK_MODE = namespace("swarmd.network-mode", 0, "none");
  public static final ContainerSetting<String> CGROUP = namespace("swarmd.cgroup", 41, "host", "private");
  public static final ContainerSetting<String> CGROUP_PARENT =
      new ContainerSetting<>("swarmd.cgroup-parent", 0, matching("\\S+", "is not a cgroup: write it without spaces"));
  public static final ContainerSetting<String> DOMAINNAME =
      new ContainerSetting<>("swarmd.domainname", 0, matching("[\\w.-]+", "is not a domain: write example.com"));
  public static final ContainerSetting<Map<String, String>> STORAGE_OPT =
      new ContainerSetting<>("swarmd.storage-opt", 0, text -> pairs(text, "size=20G"));
  public static final ContainerSetting<Map<String, String>> ANNOTATIONS =
      new ContainerSetting<>("swarmd.annotations", 43, text -> pairs(text, "com.example.team=blue"));
  public static final ContainerSetting<List<BlockIoLimit>> BLKIO_CONFIG = new ContainerSetting<>("swarmd.blkio-config", 0,
      text -> CommaSeparated.parse(text).stream().map(BlockIoLimit::parse).toList());
  public static final ContainerSetting<Boolean> OOM_KILL_DISABLE = flag("swarmd.oom-kill-disable");
  public static final ContainerSetting<String> CPUSET = new ContainerSetting<>("swarmd.cpuset", 0,
      matching("[0-9]+(-[0-9]+)?(,[0-9]+(-[0-9]+)?)*", "is not a CPU list: write 0-3 or 0,2"));
  public static final ContainerSetting<Long> CPU_SHARES = number("swarmd.cpu-shares");
  public static final ContainerSetting<Long> CPU_PERIOD = number("swarmd.cpu-period");
  public static final ContainerSetting<Long> CPU_QUOTA = number("swarmd.cpu-quota");
  public static final ContainerSetting<Long> CPU_RT_PERIOD = number("swarmd.cpu-rt-period");
  public static final ContainerSetting<Long> CPU_RT_RUNTIME = number("swarmd.cpu-rt-runtime");
  public static final ContainerSetting<Long> CPU_COUNT = number("swarmd.cpu-count");
  public static final ContainerSetting<Long> CPU_PERCENT = number("swarmd.cpu-percent");
  /** {@code z} for mounts that containers share, {@code Z} for those of one. */
  public static final ContainerSetting<MountChoice> SELINUX =
      new ContainerSetting<>("swarmd.selinux", 0, text -> MountChoice.parse(text, List.of("z", "Z"), Optional.empty()));
  /** Nodes create missing bind mount directories. */
  public static final ContainerSetting<MountChoice> CREATE_HOST_PATH = new ContainerSetting<MountChoice>(
      "swarmd.create-host-path", 0, text -> MountChoice.parse(text, List.of("true", "false"), Optional.of("true")))
      .metByProcessesIf(_ -> true);

  private static final List<ContainerSetting<?>> ALL = List.of(GPUS, DEVICES, PRIVILEGED, RUNTIME, DEVICE_CGROUP_RULES, SHM_SIZE,
      IPC, PID, USERNS_MODE, UTS, NETWORK_MODE, CGROUP, CGROUP_PARENT, DOMAINNAME, STORAGE_OPT, ANNOTATIONS, BLKIO_CONFIG,
      OOM_KILL_DISABLE, CPUSET, CPU_SHARES, CPU_PERIOD, CPU_QUOTA, CPU_RT_PERIOD, CPU_RT_RUNTIME, CPU_COUNT, CPU_PERCENT, SELINUX,
      CREATE_HOST_PATH);

  private final String label;
  private final int api;
  private final Function<String, T> parser;
  private final Predicate<T> metByProcesses;

  /**
   * @param api the minor version of Docker's API that has it; older Engines ignore it
   * @param parser throws {@link IllegalArgumentException}, which says what to write
   */
  private ContainerSetting(String label, int api, Function<String, T> parser) {
    this(label, api, parser, _ -> false);
  }

  private ContainerSetting(String label, int api, Function<String, T> parser, Predicate<T> metByProcesses) {
    this.label = label;
    this.api = api;
    this.parser = parser;
    this.metByProcesses = metByProcesses;
  }

  private ContainerSetting<T> metByProcessesIf(Predicate<T> values) {
    return new ContainerSetting<>(label, api, parser, values);
  }

  public static List<ContainerSetting<?>> all() {
    return ALL;
  }

  /** Returns the settings that a service has. */
  public static List<ContainerSetting<?>> of(Annotations service) {
    return labelled(service).filter(setting -> setting.in(service).isPresent()).toList();
  }

  /** Returns the first problem with the settings of a service, as a message for users. */
  public static Optional<String> validate(Annotations service) {
    return labelled(service).flatMap(setting -> setting.problemIn(service).stream()).findFirst();
  }

  private static Stream<ContainerSetting<?>> labelled(Annotations service) {
    return service.getLabelsCount() == 0 ? Stream.empty() : ALL.stream().filter(setting -> service.containsLabels(setting.label));
  }

  public Optional<String> problemIn(Annotations service) {
    return validate(service.getLabelsOrDefault(label, "")).map(problem -> "label " + label + ": " + problem);
  }

  /** The label's name. */
  public String label() {
    return label;
  }

  int api() {
    return api;
  }

  /** Returns the value for a service; empty if its label is missing, invalid or false. */
  public Optional<T> in(Annotations service) {
    try {
      return read(service.getLabelsOrDefault(label, "")).filter(value -> !value.equals(false));
    } catch (IllegalArgumentException acceptedByAnOlderManager) {
      return Optional.empty();
    }
  }

  /** Returns the problem with a value. The message begins with that value. */
  public Optional<String> validate(String value) {
    try {
      read(value);
      return Optional.empty();
    } catch (IllegalArgumentException wrong) {
      return Optional.of(wrong.getMessage());
    }
  }

  private Optional<T> read(String value) {
    return value.isBlank() ? Optional.empty() : Optional.of(parser.apply(value.strip()));
  }

  /** Whether a plain process meets this setting anyway, because it runs directly on the machine. */
  public boolean isMetByProcesses(Annotations service) {
    return in(service).filter(metByProcesses).isPresent();
  }

  @Override
  public String toString() {
    return label;
  }

  private static ContainerSetting<Boolean> flag(String label) {
    return new ContainerSetting<>(label, 0, text -> {
      if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
        throw invalid(text, "is neither true nor false");
      }
      return Boolean.parseBoolean(text);
    });
  }

  /** A namespace of the kernel. That of another container is a {@link SharedNamespace}. */
  private static ContainerSetting<String> namespace(String label, int api, String... modes) {
    return new ContainerSetting<String>(label, api, text -> {
      if (text.startsWith("service:") || text.startsWith("container:")) {
        throw invalid(text, "is not supported on a cluster: that container may run on another node");
      }
      if (!List.of(modes).contains(text)) {
        throw invalid(text, "is not " + String.join(", ", modes).replaceFirst(", (\\w+)$", " or $1"));
      }
      return text;
    }).metByProcessesIf("host"::equals);
  }

  private static ContainerSetting<Long> number(String label) {
    return new ContainerSetting<>(label, 0, text ->
        Long.parseLong(matching("-?[0-9]{1,18}", "is not an integer").apply(text)));
  }

  private static Function<String, String> matching(String form, String otherwise) {
    Pattern pattern = Pattern.compile(form);
    return text -> {
      if (!pattern.matcher(text).matches()) {
        throw invalid(text, otherwise);
      }
      return text;
    };
  }

  static long bytes(String text) {
    return Amounts.parseBytes(text).orElseThrow(() -> invalid(text, "is not a size: write 64m"));
  }

  private static Map<String, String> pairs(String text, String example) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String pair : CommaSeparated.parse(text)) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw invalid(pair, "has no name and value: write " + example);
      }
      pairs.put(pair.substring(0, equals).strip(), pair.substring(equals + 1));
    }
    return Collections.unmodifiableMap(pairs);
  }

  static IllegalArgumentException invalid(String value, String problem) {
    return new IllegalArgumentException("\"" + value + "\" " + problem);
  }

  /** A value for single mounts, by their targets, or for all bind mounts. */
  public record MountChoice(Map<String, String> byTarget) {

    private static final String ALL_MOUNTS = "";

    private static MountChoice parse(String text, List<String> words, Optional<String> defaultValue) {
      Map<String, String> byTarget = new LinkedHashMap<>();
      for (String part : text.split(",", -1)) {
        int colon = part.lastIndexOf(':');
        String target = colon >= 0 ? part.substring(0, colon) : part.startsWith("/") ? part : ALL_MOUNTS;
        String word = colon >= 0 ? part.substring(colon + 1) : part.startsWith("/") ? defaultValue.orElse("") : part;
        if (!words.contains(word) || !target.isEmpty() && !target.startsWith("/")) {
          throw invalid(part, "is invalid: write " + words.getFirst() + " for all mounts, or "
              + (defaultValue.isPresent() ? "/data" : "/data:" + words.getFirst()) + " for the one at /data");
        }
        byTarget.put(target, word);
      }
      return new MountChoice(Collections.unmodifiableMap(byTarget));
    }

    /** The value of a label. */
    public static String text(Map<String, String> byTarget) {
      return byTarget.entrySet().stream().map(choice -> choice.getKey() + ":" + choice.getValue())
          .collect(Collectors.joining(","));
    }

    public Optional<String> of(String target) {
      return Stream.of(target, ALL_MOUNTS).map(byTarget::get).filter(word -> word != null).findFirst();
    }
  }
}
