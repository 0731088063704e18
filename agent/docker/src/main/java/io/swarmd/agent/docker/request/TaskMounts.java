package io.swarmd.agent.docker.request;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.BindOptions;
import com.github.dockerjava.api.model.BindPropagation;
import com.github.dockerjava.api.model.DockerObject;
import com.github.dockerjava.api.model.DockerObjectAccessor;
import com.github.dockerjava.api.model.MountType;
import com.github.dockerjava.api.model.TmpfsOptions;
import com.github.dockerjava.api.model.VolumeOptions;
import io.swarmd.api.Driver;
import io.swarmd.api.Mount;
import io.swarmd.model.engine.TmpfsOption;
import io.swarmd.model.resource.Amounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The mounts of a task (dispatch sheet, 5.3).
 *
 * @param mounts all mounts except cluster volumes and those in {@code temporary}
 * @param temporary for {@code HostConfig.Tmpfs}, by target: tmpfs mounts with options that not every Engine accepts in a mount
 * @param volumes to create before the container
 */
record TaskMounts(
    List<com.github.dockerjava.api.model.Mount> mounts, Map<String, String> temporary, List<VolumeRequest> volumes) {

  /** @throws IllegalArgumentException naming a mount that is not supported */
  static TaskMounts of(List<Mount> specs) {
    List<com.github.dockerjava.api.model.Mount> mounts = new ArrayList<>();
    Map<String, String> temporary = new TreeMap<>();
    List<VolumeRequest> volumes = new ArrayList<>();
    for (Mount spec : specs) {
      check(spec);
      if (spec.getType() == Mount.Type.CLUSTER) {
        continue;
      }
      if (spec.getType() == Mount.Type.TMPFS && !TmpfsText.options(spec.getTmpfsOptions().getOptions()).isEmpty()) {
        temporary.put(spec.getTarget(), TmpfsText.of(spec));
        continue;
      }
      mounts.add(mount(spec));
      if (spec.getType() == Mount.Type.VOLUME && spec.getVolumeOptions().hasDriverConfig()
          && !spec.getSource().isEmpty()) {
        volumes.add(new VolumeRequest(spec.getSource(), spec.getVolumeOptions().getDriverConfig(),
            spec.getVolumeOptions().getLabelsMap()));
      }
    }
    return new TaskMounts(mounts, temporary, volumes);
  }

  private static void check(Mount spec) {
    String source = spec.getSource();
    refuse(spec.getType() != Mount.Type.NPIPE && !isAbsolute(spec.getTarget()),
        "invalid mount target, must be an absolute path: " + spec.getTarget());
    switch (spec.getType()) {
      case BIND -> refuse(!isAbsolute(source), "invalid bind mount source, must be an absolute path: " + source);
      case VOLUME -> refuse(isAbsolute(source),
          "invalid volume mount source, must not be an absolute path: " + source);
      case TMPFS -> refuse(!source.isEmpty(), "invalid tmpfs source, source must be empty");
      case NPIPE -> refuse(source.isEmpty(), "invalid npipe source, source must not be empty");
      case CLUSTER -> refuse(source.isEmpty(), "invalid cluster source, source cannot be empty");
      case UNRECOGNIZED -> refuse(true, "invalid mount type: " + spec.getTypeValue());
    }
  }

  private static boolean isAbsolute(String path) {
    return path.startsWith("/");
  }

  private static void refuse(boolean wrong, String text) {
    if (wrong) {
      throw new IllegalArgumentException(text);
    }
  }

  private static com.github.dockerjava.api.model.Mount mount(Mount spec) {
    com.github.dockerjava.api.model.Mount mount = new com.github.dockerjava.api.model.Mount()
        .withType(MountType.valueOf(spec.getType().name()))
        .withSource(spec.getSource())
        .withTarget(spec.getTarget())
        .withReadOnly(spec.getReadonly());
    if (spec.getConsistency() != Mount.Consistency.DEFAULT) {
      set(mount, "Consistency", spec.getConsistency().name().toLowerCase(Locale.ROOT));
    }
    // Setting the options of a type also sets the mount's type, so only the matching options are set.
    if (spec.getType() == Mount.Type.BIND && spec.hasBindOptions()) {
      mount.withBindOptions(bindOptions(spec.getBindOptions()));
    } else if (spec.getType() == Mount.Type.VOLUME && spec.hasVolumeOptions()) {
      mount.withVolumeOptions(volumeOptions(spec.getVolumeOptions()));
    } else if (spec.getType() == Mount.Type.TMPFS && spec.hasTmpfsOptions()) {
      mount.withTmpfsOptions(new TmpfsOptions().withSizeBytes(Math.max(0, spec.getTmpfsOptions().getSizeBytes()))
          .withMode(spec.getTmpfsOptions().getMode()));
    }
    return mount;
  }

  /**
   * Leaves out {@code rprivate}. The API cannot distinguish it from an unset value, and Engines treat both alike, except that
   * they refuse it for mounts that contain the Engine's own files.
   */
  private static BindOptions bindOptions(Mount.BindOptions spec) {
    BindOptions options = new BindOptions();
    switch (spec.getPropagation()) {
      case PRIVATE -> options.withPropagation(BindPropagation.PRIVATE);
      case RSHARED -> options.withPropagation(BindPropagation.R_SHARED);
      case SHARED -> options.withPropagation(BindPropagation.SHARED);
      case RSLAVE -> options.withPropagation(BindPropagation.R_SLAVE);
      case SLAVE -> options.withPropagation(BindPropagation.SLAVE);
      case RPRIVATE, UNRECOGNIZED -> { } // the Engine's default
    }
    setIf(spec.getNonrecursive(), options, "NonRecursive");
    setIf(spec.getCreatemountpoint(), options, "CreateMountpoint");
    setIf(spec.getReadonlynonrecursive(), options, "ReadOnlyNonRecursive");
    setIf(spec.getReadonlyforcerecursive(), options, "ReadOnlyForceRecursive");
    return options;
  }

  private static VolumeOptions volumeOptions(Mount.VolumeOptions spec) {
    VolumeOptions options = new VolumeOptions().withNoCopy(spec.getNocopy()).withLabels(spec.getLabelsMap());
    if (spec.hasDriverConfig()) {
      Driver driver = spec.getDriverConfig();
      options.withDriverConfig(new com.github.dockerjava.api.model.Driver()
          .withName(driver.getName()).withOptions(driver.getOptionsMap()));
    }
    if (!spec.getSubpath().isEmpty()) {
      set(options, "Subpath", spec.getSubpath());
    }
    return options;
  }

  private static void setIf(boolean wanted, DockerObject object, String name) {
    if (wanted) {
      set(object, name, true);
    }
  }

  /** Sets a field that the Engine supports and the library does not. */
  private static void set(DockerObject object, String name, Object value) {
    DockerObjectAccessor.overrideRawValue(object, name, value);
  }

  /** The options of a tmpfs as text for {@code HostConfig.Tmpfs}, which all versions of the Engine support. */
  static final class TmpfsText {

    private static final ObjectMapper JSON = new ObjectMapper();

    private TmpfsText() {}

    /**
     * The options, for example {@code mode=1777,size=64m,exec}.
     *
     * @throws IllegalArgumentException for an option that {@link TmpfsOption} does not know
     */
    static String of(Mount mount) {
      List<String> parts = new ArrayList<>();
      if (mount.getReadonly()) {
        parts.add("ro");
      }
      Mount.TmpfsOptions options = mount.getTmpfsOptions();
      if (options.getMode() != 0) {
        parts.add("mode=" + Integer.toOctalString(options.getMode()));
      }
      if (options.getSizeBytes() > 0) {
        parts.add("size=" + Amounts.compactBytes(options.getSizeBytes()));
      }
      parts.addAll(execution(options.getOptions()));
      return String.join(",", parts);
    }

    private static List<String> execution(String text) {
      List<String> words = options(text);
      words.stream().filter(word -> !TmpfsOption.isKnown(word)).findFirst().ifPresent(other -> {
        throw new IllegalArgumentException("invalid tmpfs option \"" + other + "\": only " + TmpfsOption.KNOWN + " are known");
      });
      return words;
    }

    /**
     * Parses the options. Engines write them as a JSON list of names with values, or {@code null}; swarmctl writes words
     * separated by commas.
     */
    private static List<String> options(String text) {
      if (!text.startsWith("[") && !text.equals("null")) {
        return Stream.of(text.split(",")).filter(word -> !word.isEmpty()).toList();
      }
      try {
        String[][] options = JSON.readValue(text, String[][].class);
        return options == null ? List.of() : Stream.of(options).map(option -> String.join("=", option)).toList();
      } catch (JsonProcessingException malformed) {
        throw new IllegalArgumentException("invalid tmpfs options, a list such as [[\"exec\"]] is expected: " + text);
      }
    }
  }
}
