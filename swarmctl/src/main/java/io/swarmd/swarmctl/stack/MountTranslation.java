package io.swarmd.swarmctl.stack;

import io.swarmd.api.Mount;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Service;
import io.swarmd.compose.project.Storage;
import io.swarmd.compose.project.Storage.VolumeOptions;
import io.swarmd.compose.project.Volume;
import io.swarmd.model.engine.TmpfsOption;
import io.swarmd.model.service.Stack;
import io.swarmd.swarmctl.text.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Translates a service's mounts as {@code docker stack deploy} does, and its attribute {@code tmpfs}. */
record MountTranslation(Project project, Service service, List<Problem> problems) {

  private static final int OCTAL = 8;
  /** On Linux or Windows, or a template that may become one. */
  private static final Pattern ABSOLUTE = Pattern.compile("/|\\\\|[A-Za-z]:([/\\\\]|$)|\\{\\{");

  List<Mount> mounts() {
    List<Mount> mounts = new ArrayList<>();
    List<Storage.Mount> volumes = service.storage().volumes();
    for (int at = 0; at < volumes.size(); at++) {
      mounts.add(mount(volumes.get(at), Integer.toString(at)));
    }
    service.storage().tmpfs().forEach(text -> mounts.add(tmpfsMount(text)));
    for (String other : service.storage().volumesFrom()) {
      Set<String> taken = mounts.stream().map(Mount::getTarget).collect(Collectors.toSet());
      mountsFrom(other).stream().filter(mount -> !taken.contains(mount.getTarget())).forEach(mounts::add);
    }
    return mounts;
  }

  /** @param other a service, optionally followed by {@code :ro} or {@code :rw} */
  private List<Mount> mountsFrom(String other) {
    String[] parts = other.split(":");
    if (parts[0].equals("container")) {
      reject("names a container, which may run on another node: name a service", "volumes_from");
      return List.of();
    }
    List<Mount> shared = new MountTranslation(project, project.services().get(parts[0]), problems).mounts().stream()
        .filter(mount -> mount.getType() != Mount.Type.TMPFS).toList();
    shared.stream().filter(mount -> mount.getSource().isEmpty()).forEach(mount -> reject("takes " + mount.getTarget() + " of "
        + parts[0] + ", an anonymous volume, which containers cannot share: give it a name in that service", "volumes_from"));
    return parts.length > 1 && parts[1].equals("ro")
        ? shared.stream().map(mount -> mount.toBuilder().setReadonly(true).build()).toList() : shared;
  }

  private void reject(String text, String... path) {
    problems.add(project.problem(service, text, path));
  }

  private Mount mount(Storage.Mount volume, String at) {
    if (!ABSOLUTE.matcher(volume.target()).lookingAt()) {
      reject("mounts at " + volume.target() + ", which is not an absolute path: begin it with /", "volumes", at);
    }
    Mount.Builder mount = Mount.newBuilder().setTarget(volume.target()).setReadonly(volume.readOnly());
    volume.consistency().ifPresent(word -> mount.setConsistency(Mount.Consistency.valueOf(word.toUpperCase(Locale.ROOT))));
    switch (volume.type()) {
      case "volume" -> applyVolumeOptions(volume, mount.setType(Mount.Type.VOLUME));
      case "bind" -> bind(volume, mount.setType(Mount.Type.BIND).setSource(volume.source().orElse("")), at);
      case "npipe" -> mount.setType(Mount.Type.NPIPE).setSource(volume.source().orElse(""));
      case "tmpfs" -> {
        mount.setType(Mount.Type.TMPFS);
        volume.tmpfs().ifPresent(options -> {
          options.size().ifPresent(size -> mount.getTmpfsOptionsBuilder().setSizeBytes(size));
          options.mode().ifPresent(mode -> mount.getTmpfsOptionsBuilder().setMode(mode));
        });
      }
      case "cluster" -> mount.setType(Mount.Type.CLUSTER).setSource(clusterVolume(volume.source().orElse(""), at));
      default -> reject("cannot be of type " + volume.type() + " on a cluster", "volumes", at);
    }
    return mount.build();
  }

  private String clusterVolume(String source, String at) {
    if (source.startsWith("group:")) {
      return source;
    }
    if (!project.volumes().containsKey(source)) {
      reject(source.isEmpty() ? "has no source: write source: VOLUME, or source: group:NAME"
          : "refers to " + source + ", which is not declared: add \"" + source + ":\" below volumes: at the top level",
          "volumes", at);
      return "";
    }
    return project.volumes().get(source).name();
  }

  private void bind(Storage.Mount volume, Mount.Builder mount, String at) {
    volume.bind().ifPresent(bind -> {
      bind.propagation().filter(word -> !word.isEmpty()).ifPresent(word -> mount.getBindOptionsBuilder()
          .setPropagation(Mount.BindOptions.Propagation.valueOf(word.toUpperCase(Locale.ROOT))));
      if (bind.recursive().filter(word -> !word.equals("enabled")).isPresent()) {
        reject("does not work on a cluster yet: remove it", "volumes", at, "bind", "recursive");
      }
    });
  }

  private void applyVolumeOptions(Storage.Mount volume, Mount.Builder mount) {
    if (volume.source().isEmpty()) {
      volume.volume().filter(options -> options.nocopy() || options.subpath().isPresent() || !options.labels().isEmpty())
          .ifPresent(options -> options(options, mount.getVolumeOptionsBuilder()));
      return;
    }
    Volume source = project.volumes().get(volume.source().get());
    mount.setSource(source.name());
    if (ClusterVolume.is(source)) {
      mount.setType(Mount.Type.CLUSTER);
      return;
    }
    Mount.VolumeOptions.Builder options = mount.getVolumeOptionsBuilder();
    volume.volume().ifPresent(given -> options(given, options));
    if (source.external()) {
      return;
    }
    options.putAllLabels(source.labels()).putLabels(Stack.LABEL, project.name());
    if (source.driver().isPresent() || !source.driverOpts().isEmpty()) {
      options.getDriverConfigBuilder().setName(source.driver().orElse("")).putAllOptions(source.driverOpts());
    }
  }

  private static void options(VolumeOptions given, Mount.VolumeOptions.Builder options) {
    options.setNocopy(given.nocopy()).putAllLabels(given.labels());
    given.subpath().ifPresent(options::setSubpath);
  }

  /** @param text such as {@code /run:size=64m,mode=755} */
  private Mount tmpfsMount(String text) {
    String[] parts = text.split(":", 2);
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.TMPFS).setTarget(parts[0]);
    List<String> forEngine = new ArrayList<>();
    for (String option : parts.length == 1 ? new String[0] : parts[1].split(",")) {
      String[] pair = option.split("=", 2);
      try {
        if (TmpfsOption.isKnown(option) && !option.equals("noexec")) {
          forEngine.add("[\"" + String.join("\",\"", pair) + "\"]");
          continue;
        }
        switch (pair[0]) {
          case "noexec", "nosuid", "nodev", "defaults" -> { /* the Engine's defaults */ }
          case "size" -> mount.getTmpfsOptionsBuilder().setSizeBytes(Sizes.parseBytes(pair[1]).orElseThrow());
          case "mode" -> mount.getTmpfsOptionsBuilder().setMode(Integer.parseInt(pair[1], OCTAL));
          case "ro" -> mount.setReadonly(true);
          case "rw" -> mount.setReadonly(false);
          default -> reject("has the option " + option + ", which does not work on a cluster yet: use size, mode, uid, gid "
              + "and exec", "tmpfs");
        }
      } catch (RuntimeException unreadable) {
        reject("has an invalid option " + option + ": write size=64m or mode=755", "tmpfs");
      }
    }
    if (!forEngine.isEmpty()) {
      mount.getTmpfsOptionsBuilder().setOptions("[" + String.join(",", forEngine) + "]");
    }
    return mount.build();
  }
}
