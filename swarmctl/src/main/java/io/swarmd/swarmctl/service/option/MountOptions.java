package io.swarmd.swarmctl.service.option;

import io.swarmd.api.Mount;
import io.swarmd.api.Mount.BindOptions;
import io.swarmd.model.text.CommaSeparated;
import io.swarmd.swarmctl.command.Flag;
import io.swarmd.swarmctl.command.UsageException;
import io.swarmd.swarmctl.text.Pairs;
import io.swarmd.swarmctl.text.Sizes;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Options for mounts (control sheet, 18.2). SwarmKit's flags add to the existing mounts. */
final class MountOptions {

  private static final Items<Mount> MOUNTS = new Items<>("mount",
      "file systems to mount (type=volume,source=data,target=/data,readonly and more; type=cluster for cluster volumes)", Mount::getTarget,
      given -> given.readAll(MountFields::parse), spec -> spec.getTask().getContainer().getMountsList(),
      (spec, mounts) -> spec.getTaskBuilder().getContainerBuilder().clearMounts().addAllMounts(mounts));

  static final List<Option> SHARED = List.of(
      added(Flag.list("--bind", "host paths to bind mount (source:target)"),
          text -> pair("bind", Mount.Type.BIND, text)),
      added(Flag.list("--npipe", "host named pipes to mount (source:target)"),
          text -> pair("npipe", Mount.Type.NPIPE, text)),
      added(Flag.list("--volume", "paths at which to mount a new volume"), MountOptions::volume),
      added(Flag.list("--tmpfs",
          "tmpfs mounts (/path[:size=1m,mode=700,ro]); quote values with commas"),
          MountOptions::memory));
  static final List<Option> CREATE = List.of(MOUNTS.create());
  static final List<Option> UPDATE = List.of(MOUNTS.removal(target -> target), MOUNTS.addition());

  private MountOptions() {}

  private static Option added(Flag flag, Function<String, Mount> reader) {
    return Option.ofContainer(flag, (given, container) ->
        given.in().list(flag.name()).forEach(text -> container.addMounts(reader.apply(text))));
  }

  private static Mount volume(String text) {
    if (text.contains(":")) {
      throw new UsageException("volume format \"" + text + "\" not supported");
    }
    return Mount.newBuilder().setType(Mount.Type.VOLUME).setTarget(text).build();
  }

  private static Mount pair(String kind, Mount.Type type, String text) {
    String[] parts = text.split(":", 2);
    if (parts.length != 2) {
      throw new UsageException(kind + " format \"" + text + "\" not supported");
    }
    return Mount.newBuilder().setType(type).setSource(parts[0]).setTarget(parts[1]).build();
  }

  private static Mount memory(String text) {
    String[] parts = text.split(":", -1);
    if (parts.length > 2 || !parts[0].startsWith("/")) {
      throw new UsageException("invalid mount spec: " + text);
    }
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.TMPFS).setTarget(parts[0]);
    if (parts.length == 2) {
      for (String option : parts[1].split(",")) {
        apply(option, mount);
      }
    }
    return mount.build();
  }

  private static void apply(String option, Mount.Builder mount) {
    switch (option) {
      case "ro" -> mount.setReadonly(true);
      case "rw" -> mount.setReadonly(false);
      case "exec", "noexec" -> {
        String before = mount.getTmpfsOptions().getOptions();
        mount.getTmpfsOptionsBuilder().setOptions(before.isEmpty() ? option : before + "," + option);
      }
      case String size when size.startsWith("size=") -> mount.getTmpfsOptionsBuilder().setSizeBytes(
          Sizes.parseBytes(size.substring("size=".length()))
              .orElseThrow(() -> new UsageException("invalid size format: " + size)));
      case String mode when mode.matches("mode=[0-7]+") ->
          mount.getTmpfsOptionsBuilder().setMode(Integer.parseInt(mode.substring("mode=".length()), 8));
      default -> throw new UsageException("unsupported flag");
    }
  }

  /** Parses docker's {@code --mount}: {@code type=bind,source=/a,target=/b,readonly}. */
  private static final class MountFields {

    private static final List<String> SWITCHES =
        List.of("readonly", "ro", "bind-nonrecursive", "bind-create-src", "volume-nocopy");
    /** The prefix of fields that only one type of mount has. */
    private static final Map<Mount.Type, String> FAMILIES =
        Map.of(Mount.Type.BIND, "bind-", Mount.Type.VOLUME, "volume-", Mount.Type.TMPFS, "tmpfs-");

    private final Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME);

    private MountFields() {}

    /** @throws IllegalArgumentException for an invalid mount */
    static Mount parse(String text) {
      List<Map.Entry<String, String>> fields = CommaSeparated.parse(text).stream().map(MountFields::field).toList();
      MountFields read = new MountFields();
      fields.forEach(field -> read.apply(field.getKey(), field.getValue()));
      if (read.mount.getTarget().isEmpty()) {
        throw new IllegalArgumentException("target is required");
      }
      fields.forEach(field -> read.refuseOtherFamily(field.getKey()));
      read.refuseHalfReadOnly();
      return read.mount.build();
    }

    private static Map.Entry<String, String> field(String text) {
      String name = text.toLowerCase(Locale.ROOT);
      if (SWITCHES.contains(name)) {
        return Map.entry(name, "true");
      }
      Map.Entry<String, String> pair = Pairs.strict(text);
      return Map.entry(pair.getKey().toLowerCase(Locale.ROOT), pair.getValue());
    }

    private void apply(String name, String value) {
      switch (name) {
        case "type" -> mount.setType(choice(name, value, Mount.Type.values()));
        case "source", "src" -> mount.setSource(value);
        case "target", "dst", "destination" -> mount.setTarget(value);
        case "readonly", "ro" -> mount.setReadonly(on(name, value));
        case "consistency" -> mount.setConsistency(choice(name, value, Mount.Consistency.values()));
        case String of when of.startsWith("bind-") -> ofBind(name, value);
        case String of when of.startsWith("volume-") -> ofVolume(name, value);
        case String of when of.startsWith("tmpfs-") -> ofMemory(name, value);
        default -> throw unexpected(name, value);
      }
    }

    private void ofBind(String name, String value) {
      BindOptions.Builder bind = mount.getBindOptionsBuilder();
      switch (name) {
        case "bind-propagation" -> bind.setPropagation(choice(name, value, BindOptions.Propagation.values()));
        case "bind-nonrecursive" -> bind.setNonrecursive(on(name, value));
        case "bind-create-src" -> bind.setCreatemountpoint(on(name, value));
        case "bind-recursive" -> {
          switch (value) {
            case "enabled" -> { }
            case "disabled" -> bind.setNonrecursive(true);
            case "writable" -> bind.setReadonlynonrecursive(true);
            case "readonly" -> bind.setReadonlyforcerecursive(true);
            default -> throw invalid(name, value, "enabled, disabled, writable or readonly");
          }
        }
        default -> throw unexpected(name, value);
      }
    }

    private void ofVolume(String name, String value) {
      Mount.VolumeOptions.Builder volume = mount.getVolumeOptionsBuilder();
      Map.Entry<String, String> pair = Pairs.lenient(value);
      switch (name) {
        case "volume-nocopy" -> volume.setNocopy(on(name, value));
        case "volume-subpath" -> volume.setSubpath(value);
        case "volume-label" -> volume.putLabels(pair.getKey(), pair.getValue());
        case "volume-driver" -> volume.getDriverConfigBuilder().setName(value);
        case "volume-opt" -> volume.getDriverConfigBuilder().putOptions(pair.getKey(), pair.getValue());
        default -> throw unexpected(name, value);
      }
    }

    private void ofMemory(String name, String value) {
      Mount.TmpfsOptions.Builder memory = mount.getTmpfsOptionsBuilder();
      switch (name) {
        case "tmpfs-size" -> memory.setSizeBytes(
            Sizes.parseBytes(value).orElseThrow(() -> invalid(name, value, "a size such as 64m")));
        case "tmpfs-mode" -> {
          if (!value.matches("[0-7]{1,5}")) {
            throw invalid(name, value, "an octal number such as 1777");
          }
          memory.setMode(Integer.parseInt(value, 8));
        }
        default -> throw unexpected(name, value);
      }
    }

    private void refuseOtherFamily(String name) {
      FAMILIES.forEach((type, family) -> {
        if (name.startsWith(family) && mount.getType() != type) {
          throw new IllegalArgumentException("cannot mix '" + family + "*' options with mount type '"
              + mount.getType().name().toLowerCase(Locale.ROOT) + "'");
        }
      });
    }

    /** Refuses options that only make sense for a read-only mount. */
    private void refuseHalfReadOnly() {
      BindOptions bind = mount.getBindOptions();
      String asked = bind.getReadonlynonrecursive() ? "writable" : bind.getReadonlyforcerecursive() ? "readonly" : "";
      if (!asked.isEmpty() && !mount.getReadonly()) {
        throw new IllegalArgumentException("option 'bind-recursive=" + asked + "' requires 'readonly' too");
      }
      if (bind.getReadonlyforcerecursive() && bind.getPropagation() != BindOptions.Propagation.RPRIVATE) {
        throw new IllegalArgumentException("option 'bind-recursive=readonly' requires 'bind-propagation=rprivate' too");
      }
    }

    private static boolean on(String name, String value) {
      return switch (value) {
        case "true", "1" -> true;
        case "false", "0" -> false;
        default -> throw invalid(name, value, "true or false");
      };
    }

    private static <E extends Enum<E>> E choice(String name, String value, E[] choices) {
      List<E> known = Arrays.stream(choices).filter(choice -> !choice.name().equals("UNRECOGNIZED")).toList();
      return known.stream().filter(choice -> choice.name().equalsIgnoreCase(value)).findFirst()
          .orElseThrow(() -> invalid(name, value, "one of "
              + known.stream().map(choice -> choice.name().toLowerCase(Locale.ROOT)).collect(Collectors.joining(", "))));
    }

    private static IllegalArgumentException invalid(String name, String value, String right) {
      return new IllegalArgumentException("invalid value for " + name + ": " + value + " (must be " + right + ")");
    }

    private static IllegalArgumentException unexpected(String name, String value) {
      return new IllegalArgumentException("unexpected key '" + name + "' in '" + name + "=" + value + "'");
    }
  }
}
