package io.swarmd.model.container;

import io.swarmd.api.NodeDescription;
import io.swarmd.model.resource.GenericResources;
import io.swarmd.model.text.CommaSeparated;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The devices that a node reports in its engine labels (docs/reference/dispatch/agent.md, 5.10). A list that is absent is
 * unknown, and so excludes no task. A name that ends with {@code *} stands for all that begin like it.
 *
 * @param files paths below {@code /dev}
 * @param cdi names of CDI devices
 * @param cdiIsOff whether the Engine is known not to have CDI
 */
public record NodeDevices(Optional<List<String>> files, Optional<List<String>> cdi, boolean cdiIsOff, List<Gpu> gpus) {

  public static final NodeDevices UNKNOWN = new NodeDevices(Optional.empty(), Optional.empty(), false, List.of());

  public static final String FILES = "swarmd.devices.files";
  public static final String CDI = "swarmd.devices.cdi";
  public static final String GPUS = "swarmd.devices.gpus";
  private static final String OFF = "off";
  private static final String DEV = "/dev/";
  private static final String ANY = "*";
  /** Per list, in characters. Managers store and copy it with each node change. */
  private static final int MAX_LENGTH = 4096;
  /** Every machine has these, or they come and go with terminals, volumes and containers. */
  private static final Pattern UNLISTED = Pattern.compile("/dev/(null|zero|full|u?random|console|core|kmsg|log|initctl|ptmx|pts"
      + "|std(in|out|err)|fd|shm|mqueue|hugepages|char|block|bsg|cpu|mapper|zvol|rbd|disk/(?!by-id(/|$))[^/]+|vcs[au]?[0-9]*"
      + "|tty[0-9]*|(loop|dm-|nbd|rbd|zd|ram|tap)[0-9][0-9p]*|\\.[^/]*)(/.*)?");

  /**
   * A GPU.
   *
   * @param id its name as a generic resource
   * @param source its CDI name, or the file of its driver
   */
  public record Gpu(String id, String source) {

    public static final String NVIDIA = "nvidia";
    public static final String AMD = "amd";

    public boolean isCdi() {
      return !source.startsWith("/");
    }

    /** Such as {@code nvidia}: the word that requests have as their driver. */
    public String vendor() {
      return isCdi() ? source.replaceFirst("[./].*", "") : source.startsWith("/dev/nvidia") ? NVIDIA : AMD;
    }
  }

  public static NodeDevices of(NodeDescription node) {
    Map<String, String> labels = node.getEngine().getLabelsMap();
    boolean isOff = OFF.equals(labels.get(CDI));
    return new NodeDevices(list(labels.get(FILES)), isOff ? Optional.of(List.of()) : list(labels.get(CDI)), isOff, gpusOf(node));
  }

  static List<Gpu> gpusOf(NodeDescription node) {
    return list(node.getEngine().getLabelsMap().get(GPUS)).orElse(List.of()).stream().map(pair -> pair.split(" ", 2))
        .filter(pair -> pair.length == 2).map(pair -> new Gpu(pair[0], pair[1])).toList();
  }

  private static Optional<List<String>> list(String label) {
    try {
      return Optional.ofNullable(label).map(CommaSeparated::parse);
    } catch (IllegalArgumentException writtenByHand) {
      return Optional.empty();
    }
  }

  /** Whether an engine label is one of these lists. */
  public static boolean isLabel(String name) {
    return name.equals(FILES) || name.equals(CDI) || name.equals(GPUS);
  }

  /** Whether nodes report this file or directory when they have it. */
  public static boolean isListed(String path) {
    // Non-ASCII names cannot be converted back to paths in every locale.
    return path.startsWith(DEV) && path.chars().allMatch(letter -> letter < 128) && !UNLISTED.matcher(path).matches();
  }

  /** Adds the lists to a description, and each GPU as a generic resource. */
  public void addTo(NodeDescription.Builder node) {
    files.ifPresent(names -> node.getEngineBuilder().putLabels(FILES, bounded(names)));
    cdi.ifPresent(names -> node.getEngineBuilder().putLabels(CDI, cdiIsOff ? OFF : bounded(names)));
    if (!gpus.isEmpty()) {
      node.getEngineBuilder().putLabels(NodeRequirement.GPUS, Integer.toString(gpus.size()))
          .putLabels(GPUS, CommaSeparated.text(gpus.stream().map(gpu -> gpu.id() + " " + gpu.source()).toList()));
      gpus.forEach(gpu -> node.getResourcesBuilder().addGeneric(GenericResources.named(TaskGpus.KIND, gpu.id())));
    }
  }

  /** Sorts the names, and replaces the largest families by their common beginning until the list is short enough. */
  private static String bounded(Collection<String> names) {
    TreeSet<String> kept = new TreeSet<>(names);
    Map<String, List<String>> families = kept.stream()
        .collect(Collectors.groupingBy(NodeDevices::family, TreeMap::new, Collectors.toList()));
    List<String> largestFirst = new ArrayList<>(families.keySet());
    largestFirst.sort(Comparator.comparing(family -> -families.get(family).size()));
    String text = CommaSeparated.text(List.copyOf(kept));
    for (int i = 0; text.length() > MAX_LENGTH && i < largestFirst.size(); i++) {
      families.get(largestFirst.get(i)).forEach(kept::remove);
      kept.add(largestFirst.get(i) + ANY);
      text = CommaSeparated.text(List.copyOf(kept));
    }
    return text.length() > MAX_LENGTH ? ANY : text;
  }

  /** The kind of a CDI device, the first directory of a file, or else two letters of its name. */
  private static String family(String name) {
    int end = name.startsWith(DEV) ? name.indexOf('/', DEV.length()) : name.indexOf('=');
    return name.substring(0, end >= 0 ? end + 1 : Math.min(name.length(), DEV.length() + 2));
  }

  /** Why the node cannot give the device to a task; empty if it can, or if that is unknown. */
  public Optional<String> missing(HostDevice device) {
    String name = device.source();
    if (device.isCdi()) {
      return cdiIsOff ? Optional.of("Docker Engine without CDI")
          : cdi.filter(names -> !lists(names, name)).map(_ -> "no device " + name);
    }
    String path = name.replaceAll("/+", "/").replaceFirst("/$", "");
    boolean wouldBeListed = isListed(path) && !path.contains("/.") && !path.equals("/dev/disk");
    return files.filter(names -> wouldBeListed && !lists(names, path)).map(_ -> "no device " + name);
  }

  /** A directory exists if a file in it does. Symlinks to directories are not followed. */
  private static boolean lists(List<String> names, String wanted) {
    return names.stream().anyMatch(name -> name.equals(wanted) || name.startsWith(wanted + "/") || wanted.startsWith(name + "/")
        || (name.endsWith(ANY) && wanted.startsWith(name.substring(0, name.length() - 1))));
  }

  /** The GPU with this id, or with this CDI name in full or after its {@code =}, as NVIDIA's UUIDs are. */
  public Optional<Gpu> gpu(String id) {
    return gpus.stream().filter(gpu -> gpu.id().equals(id)).findFirst().or(() -> cdi.orElse(List.of()).stream()
        .filter(name -> name.equals(id) || (name.endsWith("/gpu=" + id) && isGpu(name))).findFirst()
        .map(name -> new Gpu(id, name)));
  }

  /** NVIDIA's tools write further kinds for the same GPUs, such as {@code management.nvidia.com/gpu}. */
  private static boolean isGpu(String cdiName) {
    return cdiName.contains("/gpu=") && !cdiName.contains(".nvidia.com/");
  }

  /**
   * The GPUs among CDI names, each once. Vendors name a GPU several times: by its number, by a UUID, and as one of {@code all}.
   * A GPU that is split ({@code 0:1}) counts by its parts.
   */
  public static List<Gpu> gpusAmong(Collection<String> cdiNames) {
    Map<String, List<String>> byKind = cdiNames.stream().filter(name -> isGpu(name) && !name.endsWith("=all")).distinct()
        .sorted(Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder()))
        .collect(Collectors.groupingBy(name -> name.substring(0, name.indexOf('=') + 1), TreeMap::new,
            Collectors.mapping(name -> name.substring(name.indexOf('=') + 1), Collectors.toList())));
    List<Gpu> gpus = new ArrayList<>();
    // NVIDIA's come first and keep their numbers, which programs and its driver know.
    byKind.keySet().stream().sorted(Comparator.comparing(kind -> !kind.startsWith("nvidia.com/"))).forEach(kind -> {
      List<String> all = byKind.get(kind);
      List<String> numbered = all.stream().filter(name -> name.matches("[0-9]+(:[0-9]+)?"))
          .filter(name -> all.stream().noneMatch(part -> part.startsWith(name + ":"))).toList();
      for (String name : numbered.isEmpty() ? all : numbered) {
        gpus.add(new Gpu(gpus.stream().anyMatch(gpu -> gpu.id().equals(name)) ? kind + name : name, kind + name));
      }
    });
    return List.copyOf(gpus);
  }

  /** NVIDIA GPUs, or else AMD GPUs, from their drivers' device files, numbered as the drivers do. */
  public static List<Gpu> gpusOfDrivers(Collection<String> files) {
    List<Gpu> nvidia = numbered(files, "/dev/nvidia[0-9]+");
    return !nvidia.isEmpty() || !files.contains("/dev/kfd") ? nvidia : numbered(files, "/dev/dri/renderD[0-9]+");
  }

  private static List<Gpu> numbered(Collection<String> files, String form) {
    List<Gpu> gpus = new ArrayList<>();
    files.stream().filter(Pattern.compile(form).asMatchPredicate())
        .sorted(Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder()))
        .forEachOrdered(file -> gpus.add(new Gpu(Integer.toString(gpus.size()), file)));
    return List.copyOf(gpus);
  }

  /** For display: CDI names, then files, with directories and numbered families collapsed. */
  public List<String> summary() {
    List<String> names = new ArrayList<>(cdi.orElse(List.of()));
    files.orElse(List.of()).stream()
        .collect(Collectors.groupingBy(file -> file.replaceFirst("^(/dev/[^/]+)/.*", "$1").replaceFirst("[0-9]+$", ANY),
            TreeMap::new, Collectors.toList()))
        .forEach((family, members) -> names.add(members.size() == 1 ? members.getFirst() : family));
    return names;
  }
}
