package io.swarmd.model.data;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.model.image.ImageName;
import io.swarmd.model.schedule.Schedule;
import io.swarmd.model.service.Stack;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Recognizes services and volumes after their stack or service was renamed. Pure. */
public final class Renames {
  /** The first slot's volume as {@code SlotVolumes.template} names it. */
  private static final Pattern GENERATED = Pattern.compile("[\\w-]+(\\.1\\.[\\w-]*\\.[0-9a-f]{8})");

  private Renames() {}

  /** The name of a service in its Compose file. */
  public static String shortName(ServiceSpec spec) {
    String prefix = Stack.of(spec.getAnnotations()) + "_";
    String name = spec.getAnnotations().getName();
    return name.startsWith(prefix) ? name.substring(prefix.length()) : name;
  }

  /** Whether two long-running services have the same command, environment and image, in any version. */
  static boolean runsSameProgram(ServiceSpec one, ServiceSpec other) {
    return image(one).isOfRepository(image(other)) && hasSameCommand(one, other);
  }

  /** Weaker evidence: nothing is known about two built images. */
  public static boolean mayBeRenamed(ServiceSpec one, ServiceSpec other) {
    return runsSameProgram(one, other) || (isBuilt(one) && isBuilt(other) && hasSameCommand(one, other));
  }

  private static boolean hasSameCommand(ServiceSpec one, ServiceSpec other) {
    ContainerSpec first = one.getTask().getContainer();
    ContainerSpec second = other.getTask().getContainer();
    return !Schedule.isJobOrScheduled(one) && !Schedule.isJobOrScheduled(other)
        && first.getCommandList().equals(second.getCommandList()) && first.getArgsList().equals(second.getArgsList())
        && Set.copyOf(first.getEnvList()).equals(Set.copyOf(second.getEnvList()));
  }

  /** Whether they run the same program, and write to the same sources at the same paths. */
  static boolean isCopy(ServiceSpec one, ServiceSpec other) {
    return runsSameProgram(one, other) && writtenPaths(one).equals(writtenPaths(other));
  }

  private static Set<List<String>> writtenPaths(ServiceSpec spec) {
    return VolumeWriter.mounts(spec).stream().filter(mount -> !mount.getReadonly())
        .map(mount -> List.of(mount.getSource(), mount.getTarget())).collect(Collectors.toSet());
  }

  private static ImageName image(ServiceSpec spec) {
    return ImageName.of(spec.getTask().getContainer().getImage());
  }

  /** A built image is named after its stack and service, so it is renamed with them. */
  private static boolean isBuilt(ServiceSpec spec) {
    return spec.getTask().getContainer().getImage().startsWith(Stack.of(spec.getAnnotations()) + "-");
  }

  /** The volume of a mount's first slot, if each node has its own. */
  public static Optional<String> firstVolume(Mount mount, ServiceSpec spec) {
    return VolumeNames.mounted(mount, spec.getAnnotations(), 1)
        .filter(name -> mount.getType() == Mount.Type.VOLUME && VolumeNames.followsHome(mount, spec));
  }

  /** The parts of a volume's name that survive a rename: {@code *_data}, or {@code shop_*.1.data.5d41402a}. */
  public static List<String> patterns(String volume, String stack) {
    if (!volume.startsWith(stack + "_")) {
      return List.of();
    }
    String inAnyStack = "*" + volume.substring(stack.length());
    Matcher generated = GENERATED.matcher(volume);
    return generated.matches() ? List.of(inAnyStack, stack + "_*" + generated.group(1)) : List.of(inAnyStack);
  }

  /** For a volume whose stack is unknown. The name of a stack may contain underscores. */
  public static List<String> patterns(String volume) {
    return VolumeNames.isDirectory(volume) ? List.of() : IntStream.range(1, volume.length())
        .filter(at -> volume.charAt(at) == '_').mapToObj(at -> patterns(volume, volume.substring(0, at)))
        .flatMap(List::stream).toList();
  }

  public static List<String> patterns(ServiceSpec spec) {
    return VolumeWriter.mounts(spec).stream().flatMap(mount -> firstVolume(mount, spec).stream())
        .flatMap(volume -> patterns(volume, Stack.of(spec.getAnnotations())).stream()).distinct().toList();
  }

  public static String reuseHint(String name) {
    return "to reuse it, mount " + (VolumeNames.isDirectory(name) ? "that path" : "a volume with \"name: " + name + "\"");
  }
}
