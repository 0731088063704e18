package io.swarmd.model.data;

import io.swarmd.api.Annotations;
import io.swarmd.api.Driver;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.VolumeClaim;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.ServiceMode;
import io.swarmd.model.service.Stack;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The names by which mounts find their homes (docs/reference/orchestration/homes.md). A volume has its own. A directory has
 * {@code STACK:PATH}, so that it binds no other stack that mounts the same path. Either may belong to one {@link Replica}. Pure.
 */
public final class VolumeNames {

  /** On a volume: {@code false} lets its tasks start on any node. */
  public static final String LABEL = "swarmd.home";
  /** On a service: the same for all its mounts, or for those at the listed targets. Bind mounts have no labels. */
  public static final String UNPINNED = "swarmd.unpinned";
  /** Gives each slot a volume of its own. */
  public static final String SLOT_TEMPLATE = "{{.Task.Slot}}";

  private static final Pattern SLOT = Pattern.compile("\\{\\{ *\\.Task\\.Slot *}}");
  private static final Pattern SERVICE = Pattern.compile("\\{\\{ *\\.Service\\.Name *}}");
  private static final Pattern VALID = Pattern.compile("([a-zA-Z0-9][\\w.-]{0,254})?(:/\\P{Cc}{0,1024})?");
  /** Further slots get no homes. */
  private static final int MAX_SLOTS = 1000;

  private VolumeNames() {}

  /** Whether a home may have this name. */
  public static boolean isValid(String name) {
    return !name.isEmpty() && VALID.matcher(local(name)).matches();
  }

  public static boolean isDirectory(String name) {
    return name.contains(":");
  }

  /** The name without its replica. */
  public static String local(String name) {
    return Replica.in(name).isPresent() ? name.substring(name.indexOf('@') + 1) : name;
  }

  /** The name of the home that makes this claim. */
  public static String of(VolumeClaim claim) {
    return (claim.getSlot().isEmpty() ? "" : claim.getSlot() + "@") + claim.getName();
  }

  /** The path of a directory, or the name of a volume. */
  public static String source(String name) {
    return local(name).substring(local(name).indexOf(':') + 1);
  }

  /** Such as "volume shop_db", "directory /srv/shop/data" or "volume data of db.2". */
  public static String describe(String name) {
    String owner = Replica.in(name).map(replica -> " of " + replica).orElse("");
    return local(name).isEmpty() ? "the place" + owner : (isDirectory(name) ? "directory " : "volume ") + source(name) + owner;
  }

  /** The annotations that determine the owning team. */
  public static Annotations owner(String name) {
    String local = local(name);
    if (isDirectory(local)) {
      return Annotations.newBuilder().putLabels(Stack.LABEL, local.substring(0, local.indexOf(':'))).build();
    }
    boolean hasOwnName = !local.isEmpty() && !AnonymousVolume.isName(local);
    return Annotations.newBuilder().setName(hasOwnName ? local : Replica.in(name).map(Replica::service).orElse(name)).build();
  }

  /** Whether a volume with this driver is on the disk of its node. */
  public static boolean isLocal(String driver, Map<String, String> options) {
    return (driver.isEmpty() || driver.equals("local"))
        && (!options.containsKey("device") || boundDirectory(options).isPresent()
            || !HostPaths.isNetwork(options.getOrDefault("type", ""), options.get("device")));
  }

  /** The directory that has the files of a local volume with these options, if it is not the Engine's own. */
  public static Optional<String> boundDirectory(Map<String, String> options) {
    return Optional.ofNullable(options.get("device")).filter(_ -> options.getOrDefault("o", "").matches("(.*,)?r?bind(,.*)?"));
  }

  /** The path of a directory, or the one that a volume with these options binds. */
  public static Optional<String> hostPath(String name, Map<String, String> options) {
    return isDirectory(name) ? Optional.of(source(name)) : boundDirectory(options);
  }

  /** The directory or file on its node that has the files of a mount, if it is not the Engine's own. */
  public static Optional<String> hostPath(Mount mount) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    if (mount.getType() == Mount.Type.VOLUME && isLocal(driver.getName(), driver.getOptionsMap())) {
      return boundDirectory(driver.getOptionsMap());
    }
    return mount.getType() == Mount.Type.BIND ? Optional.of(mount.getSource()) : Optional.empty();
  }

  /** The name of what a slot mounts, whether or not it can have a home. Empty if it depends on the task or the node. */
  public static Optional<String> mounted(Mount mount, Annotations service, long slot) {
    String name = switch (mount.getType()) {
      case VOLUME -> mount.getSource();
      case BIND -> Stack.of(service) + ":" + mount.getSource();
      default -> "";
    };
    if (name.contains("{{")) {
      name = SERVICE.matcher(SLOT.matcher(name).replaceAll(Long.toUnsignedString(slot)))
          .replaceAll(Matcher.quoteReplacement(service.getName()));
    }
    return name.isEmpty() || name.contains("{{") ? Optional.empty() : Optional.of(name);
  }

  /** The names of a mount for all slots of a service. */
  public static List<String> mounted(Mount mount, ServiceSpec service) {
    Annotations labels = service.getAnnotations();
    long slots = !isPerSlot(mount) ? 1
        : Schedule.isSet(labels) ? 0 : Math.clamp(service.getReplicated().getReplicas(), 0, MAX_SLOTS);
    return LongStream.rangeClosed(1, slots).mapToObj(slot -> mounted(mount, labels, slot)).flatMap(Optional::stream).toList();
  }

  /** Whether each slot has its own. */
  public static boolean isPerSlot(Mount mount) {
    return SLOT.matcher(mount.getSource()).find();
  }

  /** Whether a home may apply to this mount. Global services have a volume on each node. */
  public static boolean followsHome(Mount mount, ServiceSpec service) {
    Driver driver = mount.getVolumeOptions().getDriverConfig();
    return (mount.getType() == Mount.Type.VOLUME || mount.getType() == Mount.Type.BIND) && !hasOptedOut(mount, service)
        && isLocal(driver.getName(), driver.getOptionsMap()) && !ServiceMode.of(service).everyNode();
  }

  /** Whether several sticky replicas write to one name. Each then has a home of its own. */
  public static boolean isPerReplica(Mount mount, ServiceSpec service) {
    return Sticky.isOn(service) && Sticky.hasSeveralSlots(service) && !mount.getReadonly() && !isPerSlot(mount);
  }

  public static boolean hasOptedOut(Mount mount) {
    return mount.getVolumeOptions().getLabelsOrDefault(LABEL, "").equalsIgnoreCase("false");
  }

  public static boolean hasOptedOut(Mount mount, ServiceSpec service) {
    return hasOptedOut(mount) || isListed(mount, service, UNPINNED);
  }

  /** Whether a label of the service is true, or lists the mount's target. */
  public static boolean isListed(Mount mount, ServiceSpec service, String label) {
    String targets = service.getAnnotations().getLabelsOrDefault(label, "");
    return targets.equalsIgnoreCase("true") || (!targets.isEmpty() && Stream.of(targets.split(",", -1))
        .anyMatch(target -> SlotVolumes.plainPath(target.strip()).equals(SlotVolumes.plainPath(mount.getTarget()))));
  }

  /** Whether the service would lose what it has written to this mount by changing its node, as far as the spec shows. */
  public static boolean holdsData(Mount mount, ServiceSpec service) {
    return MountKind.of(mount, service) == MountKind.LOCAL_DATA;
  }

  /** The names whose homes apply to a service. */
  public static List<String> of(ServiceSpec service) {
    return service.getTask().getContainer().getMountsList().stream().filter(mount -> followsHome(mount, service))
        .flatMap(mount -> mounted(mount, service).stream()).distinct().toList();
  }

  /**
   * Divides names into groups that need one node, because a task or a placement group mounts several of them, or one directory
   * contains another.
   *
   * @param counts leaves out names, which then join nothing
   */
  public static List<SortedSet<String>> groups(Collection<ServiceSpec> services, Predicate<String> counts) {
    Map<String, SortedSet<String>> groups = new TreeMap<>();
    for (ServiceSpec service : services) {
      Map<Integer, SortedSet<String>> slots = new TreeMap<>();
      SortedSet<String> shared = new TreeSet<>();
      service.getTask().getContainer().getMountsList().stream().filter(mount -> followsHome(mount, service)).forEach(mount -> {
        List<String> names = mounted(mount, service);
        IntStream.range(0, names.size()).filter(at -> counts.test(names.get(at))).forEach(at ->
            (isPerSlot(mount) ? slots.computeIfAbsent(at, _ -> new TreeSet<>()) : shared).add(names.get(at)));
      });
      join(shared, groups);
      slots.values().forEach(own -> {
        own.addAll(shared);
        join(own, groups);
      });
    }
    List<String> directories = groups.keySet().stream().filter(VolumeNames::isDirectory).toList();
    directories.forEach(one -> directories.stream()
        .filter(other -> HostPaths.overlap(one, other) && !groups.get(one).contains(other))
        .forEach(other -> join(new TreeSet<>(List.of(one, other)), groups)));
    Map<String, SortedSet<String>> together = new TreeMap<>();
    services.forEach(service -> PlacementGroup.key(service.getAnnotations()).ifPresent(
        key -> together.computeIfAbsent(key, _ -> new TreeSet<>()).addAll(of(service).stream().filter(counts).toList())));
    together.values().forEach(names -> join(names, groups));
    return groups.entrySet().stream().filter(entry -> entry.getValue().first().equals(entry.getKey()))
        .map(Map.Entry::getValue).toList();
  }

  private static void join(SortedSet<String> names, Map<String, SortedSet<String>> groups) {
    SortedSet<String> joined = new TreeSet<>(names);
    names.forEach(name -> joined.addAll(groups.getOrDefault(name, names)));
    joined.forEach(name -> groups.put(name, joined));
  }
}
