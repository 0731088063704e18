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
 * A container setting that a service label provides, such as {@code swarmd.shm-size=64m}. It is named like the Compose attribute,
 * with hyphens, and takes that attribute's value on one line.
 *
 * @param <T> what the value is read as
 */
public final class ContainerSetting<T> {

  public static final ContainerSetting<Boolean> PRIVILEGED = flag("privileged").thatProcessesHave(_ -> true);
  public static final ContainerSetting<List<GpuRequest>> GPUS =
      new ContainerSetting<List<GpuRequest>>("gpus", 40, GpuRequest::parseAll).thatProcessesHave(_ -> true);
  public static final ContainerSetting<List<HostDevice>> DEVICES = new ContainerSetting<List<HostDevice>>("devices", 0,
      text -> CommaSeparated.parse(text).stream().map(HostDevice::parse).toList())
      .thatProcessesHave(devices -> devices.stream().allMatch(HostDevice::isSameInside));
  public static final ContainerSetting<List<String>> DEVICE_CGROUP_RULES = new ContainerSetting<>("device-cgroup-rules", 0,
      text -> CommaSeparated.parse(text).stream().map(rule -> matching("[acb] ([0-9]+|\\*):([0-9]+|\\*) [rwm]{1,3}",
          "is no rule for devices: write c 1:3 mr").apply(rule.strip())).toList());
  public static final ContainerSetting<String> RUNTIME =
      new ContainerSetting<>("runtime", 0, matching("[\\w./-]+", "is no name of a runtime: write runc"));
  public static final ContainerSetting<Long> SHM_SIZE = new ContainerSetting<>("shm-size", 0, ContainerSetting::bytes);
  public static final ContainerSetting<String> IPC = namespace("ipc", 0, "host", "private", "shareable", "none");
  public static final ContainerSetting<String> PID = namespace("pid", 0, "host");
  public static final ContainerSetting<String> USERNS_MODE = namespace("userns-mode", 0, "host");
  public static final ContainerSetting<String> UTS = namespace("uts", 0, "host");
  /** For services without networks, whose containers could otherwise reach the outside. */
  public static final ContainerSetting<String> NETWORK_MODE = namespace("network-mode", 0, "none");
  public static final ContainerSetting<String> CGROUP = namespace("cgroup", 41, "host", "private");
  public static final ContainerSetting<String> CGROUP_PARENT =
      new ContainerSetting<>("cgroup-parent", 0, matching("\\S+", "is no control group: write it without spaces"));
  public static final ContainerSetting<String> DOMAINNAME =
      new ContainerSetting<>("domainname", 0, matching("[\\w.-]+", "is no domain: write example.com"));
  public static final ContainerSetting<Map<String, String>> STORAGE_OPT =
      new ContainerSetting<>("storage-opt", 0, text -> pairs(text, "size=20G"));
  public static final ContainerSetting<Map<String, String>> ANNOTATIONS =
      new ContainerSetting<>("annotations", 43, text -> pairs(text, "com.example.team=blue"));
  public static final ContainerSetting<List<BlockIoLimit>> BLKIO_CONFIG = new ContainerSetting<>("blkio-config", 0,
      text -> CommaSeparated.parse(text).stream().map(BlockIoLimit::parse).toList());
  public static final ContainerSetting<Boolean> OOM_KILL_DISABLE = flag("oom-kill-disable");
  public static final ContainerSetting<String> CPUSET = new ContainerSetting<>("cpuset", 0,
      matching("[0-9]+(-[0-9]+)?(,[0-9]+(-[0-9]+)?)*", "names no processors: write 0-3 or 0,2"));
  public static final ContainerSetting<Long> CPU_SHARES = number("cpu-shares");
  public static final ContainerSetting<Long> CPU_PERIOD = number("cpu-period");
  public static final ContainerSetting<Long> CPU_QUOTA = number("cpu-quota");
  public static final ContainerSetting<Long> CPU_RT_PERIOD = number("cpu-rt-period");
  public static final ContainerSetting<Long> CPU_RT_RUNTIME = number("cpu-rt-runtime");
  public static final ContainerSetting<Long> CPU_COUNT = number("cpu-count");
  public static final ContainerSetting<Long> CPU_PERCENT = number("cpu-percent");
  /** {@code z} for mounts that containers share, {@code Z} for those of one. */
  public static final ContainerSetting<MountChoice> SELINUX =
      new ContainerSetting<>("selinux", 0, text -> MountChoice.parse(text, List.of("z", "Z"), Optional.empty()));
  /** Nodes make folders that are to be mounted and that they lack. */
  public static final ContainerSetting<MountChoice> CREATE_HOST_PATH = new ContainerSetting<MountChoice>("create-host-path", 0,
      text -> MountChoice.parse(text, List.of("true", "false"), Optional.of("true")))
      .thatProcessesHave(_ -> true);

  /** What a node may lack comes first: messages name the first. */
  private static final List<ContainerSetting<?>> ALL = List.of(GPUS, DEVICES, PRIVILEGED, RUNTIME, DEVICE_CGROUP_RULES, SHM_SIZE,
      IPC, PID, USERNS_MODE, UTS, NETWORK_MODE, CGROUP, CGROUP_PARENT, DOMAINNAME, STORAGE_OPT, ANNOTATIONS, BLKIO_CONFIG,
      OOM_KILL_DISABLE, CPUSET, CPU_SHARES, CPU_PERIOD, CPU_QUOTA, CPU_RT_PERIOD, CPU_RT_RUNTIME, CPU_COUNT, CPU_PERCENT, SELINUX,
      CREATE_HOST_PATH);

  private final String label;
  private final int api;
  private final Function<String, T> reader;
  private final Predicate<T> ofProcesses;

  /**
   * @param api the minor version of Docker's API that has it; older Engines ignore it
   * @param reader throws {@link IllegalArgumentException}, which says what to write
   */
  private ContainerSetting(String attribute, int api, Function<String, T> reader) {
    this("swarmd." + attribute, api, reader, _ -> false);
  }

  private ContainerSetting(String label, int api, Function<String, T> reader, Predicate<T> ofProcesses) {
    this.label = label;
    this.api = api;
    this.reader = reader;
    this.ofProcesses = ofProcesses;
  }

  private ContainerSetting<T> thatProcessesHave(Predicate<T> values) {
    return new ContainerSetting<>(label, api, reader, values);
  }

  public static List<ContainerSetting<?>> all() {
    return ALL;
  }

  /** Those that a service has. */
  public static List<ContainerSetting<?>> of(Annotations service) {
    return service.getLabelsCount() == 0 ? List.of() : ALL.stream().filter(setting -> setting.in(service).isPresent()).toList();
  }

  /** What is wrong with the labels of a service, in words for its user. */
  public static Optional<String> validate(Annotations service) {
    return ALL.stream().flatMap(setting -> setting.validate(service.getLabelsOrDefault(setting.label, "")).stream()
        .map(fault -> "label " + setting.label + ": " + fault)).findFirst();
  }

  /** Whether containers of both would run alike. A container that runs has its folders, however they were made. */
  public static boolean same(Annotations one, Annotations other) {
    return one.getLabelsMap().equals(other.getLabelsMap()) || ALL.stream().allMatch(setting -> setting == CREATE_HOST_PATH
        || one.getLabelsOrDefault(setting.label, "").equals(other.getLabelsOrDefault(setting.label, ""))
        || setting.in(one).equals(setting.in(other)));
  }

  /** The label's name. */
  public String label() {
    return label;
  }

  int api() {
    return api;
  }

  /** The value for a service; empty when its label is missing, wrong, or only says what is usual. */
  public Optional<T> in(Annotations service) {
    try {
      return read(service.getLabelsOrDefault(label, "")).filter(value -> !value.equals(false));
    } catch (IllegalArgumentException acceptedByAnOlderManager) {
      return Optional.empty();
    }
  }

  /** What is wrong with a value, which the text begins with. */
  public Optional<String> validate(String value) {
    try {
      read(value);
      return Optional.empty();
    } catch (IllegalArgumentException wrong) {
      return Optional.of(wrong.getMessage());
    }
  }

  private Optional<T> read(String value) {
    return value.isBlank() ? Optional.empty() : Optional.of(reader.apply(value.strip()));
  }

  /** Whether a task without a container has what the service asks for, as it sees the machine itself. */
  public boolean isOfProcesses(Annotations service) {
    return in(service).filter(ofProcesses).isPresent();
  }

  @Override
  public String toString() {
    return label;
  }

  private static ContainerSetting<Boolean> flag(String attribute) {
    return new ContainerSetting<>(attribute, 0, text -> {
      if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
        throw wrong(text, "is neither true nor false");
      }
      return Boolean.parseBoolean(text);
    });
  }

  /** A namespace of the kernel. That of another container cannot be had. */
  private static ContainerSetting<String> namespace(String attribute, int api, String... modes) {
    return new ContainerSetting<String>(attribute, api, text -> {
      if (text.startsWith("service:") || text.startsWith("container:")) {
        throw wrong(text, "is impossible on a cluster: that container may run on another node");
      }
      if (!List.of(modes).contains(text)) {
        throw wrong(text, "is not " + String.join(", ", modes).replaceFirst(", (\\w+)$", " or $1"));
      }
      return text;
    }).thatProcessesHave("host"::equals);
  }

  private static ContainerSetting<Long> number(String attribute) {
    return new ContainerSetting<>(attribute, 0, text ->
        Long.parseLong(matching("-?[0-9]{1,18}", "is no whole number").apply(text)));
  }

  private static Function<String, String> matching(String form, String otherwise) {
    Pattern pattern = Pattern.compile(form);
    return text -> {
      if (!pattern.matcher(text).matches()) {
        throw wrong(text, otherwise);
      }
      return text;
    };
  }

  static long bytes(String text) {
    return Amounts.parseBytes(text).orElseThrow(() -> wrong(text, "is no size: write 64m"));
  }

  private static Map<String, String> pairs(String text, String example) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (String pair : CommaSeparated.parse(text)) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw wrong(pair, "has no name and value: write " + example);
      }
      pairs.put(pair.substring(0, equals).strip(), pair.substring(equals + 1));
    }
    return Collections.unmodifiableMap(pairs);
  }

  static IllegalArgumentException wrong(String value, String fault) {
    return new IllegalArgumentException("\"" + value + "\" " + fault);
  }

  /** What is said of single mounts by their targets, or of all folders that are mounted. */
  public record MountChoice(Map<String, String> byTarget) {

    private static final String ALL_MOUNTS = "";

    private static MountChoice parse(String text, List<String> words, Optional<String> usual) {
      Map<String, String> byTarget = new LinkedHashMap<>();
      for (String part : text.split(",", -1)) {
        int colon = part.lastIndexOf(':');
        String target = colon >= 0 ? part.substring(0, colon) : part.startsWith("/") ? part : ALL_MOUNTS;
        String word = colon >= 0 ? part.substring(colon + 1) : part.startsWith("/") ? usual.orElse("") : part;
        if (!words.contains(word) || !target.isEmpty() && !target.startsWith("/")) {
          throw wrong(part, "is wrong: write " + words.getFirst() + " for all mounts, or "
              + (usual.isPresent() ? "/data" : "/data:" + words.getFirst()) + " for the one at /data");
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
