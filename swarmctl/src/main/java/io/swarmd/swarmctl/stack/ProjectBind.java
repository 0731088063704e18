package io.swarmd.swarmctl.stack;

import io.swarmd.api.FileTarget;
import io.swarmd.api.Mount;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Storage;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.data.SlotVolumes;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.files.PackedFiles;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One service's mount of a path below the project's directory.
 *
 * @param origin where the file has it
 */
record ProjectBind(Project project, StackSpecs wanted, String service, Mount mount, List<String> origin) {

  static List<ProjectBind> all(Project project, StackSpecs wanted) {
    List<ProjectBind> binds = new ArrayList<>();
    wanted.services.forEach((name, spec) -> spec.getTask().getContainer().getMountsList().stream()
        .filter(mount -> isInProject(project, mount) && !mount.getSource().contains("{{"))
        .forEach(mount -> binds.add(new ProjectBind(project, wanted, name, mount, origin(wanted, name, mount)))));
    return binds;
  }

  /** Whether a mount binds a path below the project's directory. If that is the root, all paths refer to the nodes instead. */
  static boolean isInProject(Project project, Mount mount) {
    // A path of a node may have characters that Windows does not allow.
    return mount.getType() == Mount.Type.BIND && project.directory().getNameCount() > 0
        && new File(mount.getSource()).isAbsolute() && Path.of(mount.getSource()).startsWith(project.directory());
  }

  private static List<String> origin(StackSpecs wanted, String name, Mount mount) {
    String key = wanted.source(name).name();
    int at = wanted.source(name).storage().volumes().stream().map(Storage.Mount::target).toList().indexOf(mount.getTarget());
    return at < 0 ? List.of("services", key, "volumes_from") : List.of("services", key, "volumes", Integer.toString(at));
  }

  /** Nodes need slashes, and the names of volumes must not depend on the client's operating system. */
  static String withSlashes(Path path) {
    return path.toString().replace(path.getFileSystem().getSeparator(), "/");
  }

  static String relative(Project project, Path path) {
    return withSlashes(project.directory().relativize(path));
  }

  static String displayPath(Project project, Path path) {
    return "./" + relative(project, path);
  }

  Path source() {
    return Path.of(mount.getSource());
  }

  boolean writes() {
    return !mount.getReadonly();
  }

  boolean hasDatabaseFiles() {
    ServiceSpec spec = wanted.services.get(service);
    return VolumeWriter.mounts(spec).stream().filter(other -> other.getTarget().equals(mount.getTarget()))
        .anyMatch(other -> new VolumeWriter(spec, other, List.of()).hasDatabaseFiles());
  }

  Problem problem(String text) {
    return project.problem(text, origin.toArray(String[]::new));
  }

  /** Adds a read-only mount of a path within this one, unless the service mounts something else in that place. */
  Optional<ProjectBind> addWithin(Path path) {
    String target = SlotVolumes.plainPath(mount.getTarget() + "/" + withSlashes(source().relativize(path)));
    if (VolumeWriter.mounts(wanted.services.get(service)).stream()
        .anyMatch(other -> SlotVolumes.plainPath(other.getTarget()).equals(target))) {
      return Optional.empty();
    }
    Mount inner = Mount.newBuilder().setType(Mount.Type.BIND).setSource(path.toString()).setTarget(target).setReadonly(true)
        .build();
    change(spec -> spec.getTaskBuilder().getContainerBuilder().addMounts(inner));
    return Optional.of(new ProjectBind(project, wanted, service, inner, origin));
  }

  /** Keeps it a bind, of that path on the node. */
  void keepAt(Path place) {
    change(spec -> spec.getTaskBuilder().getContainerBuilder().getMountsBuilder(index(spec)).setSource(withSlashes(place)));
  }

  void replaceBy(Mount other) {
    change(spec -> {
      spec.getTaskBuilder().getContainerBuilder().setMounts(index(spec), other);
      dropBindLabels(spec);
    });
  }

  void remove() {
    change(spec -> {
      spec.getTaskBuilder().getContainerBuilder().removeMounts(index(spec));
      dropBindLabels(spec);
    });
  }

  /**
   * Gives the service a config or secret at the mount's target.
   *
   * @param plain the file, unless it is packed
   */
  void addReference(String name, boolean isSecret, Optional<PackedFile> plain) {
    PackedFile file = plain.orElse(PackedFile.newBuilder().setMode(0400).build());
    FileTarget target = FileTarget.newBuilder().setName(mount.getTarget()).setMode(file.getMode() & 0777)
        .setUid(Integer.toUnsignedString(file.getUid())).setGid(Integer.toUnsignedString(file.getGid())).build();
    change(spec -> {
      if (isSecret) {
        spec.getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretName(name).setFile(target);
      } else {
        spec.getTaskBuilder().getContainerBuilder().addConfigsBuilder().setConfigName(name).setFile(target);
      }
      if (plain.isEmpty()) {
        PackedFiles.addTarget(spec.getAnnotationsBuilder(), target.getName());
      }
    });
  }

  /** These labels are about binds, and would keep tasks off stock Engines, or be forbidden to a team. */
  private void dropBindLabels(ServiceSpec.Builder spec) {
    String target = mount.getTarget();
    for (String label : List.of(ContainerSetting.SELINUX.label(), ContainerSetting.CREATE_HOST_PATH.label())) {
      String rest = Stream.of(spec.getAnnotations().getLabelsOrDefault(label, "").split(",", -1))
          .filter(choice -> !choice.equals(target) && !choice.startsWith(target + ":")).collect(Collectors.joining(","));
      if (rest.isEmpty()) {
        spec.getAnnotationsBuilder().removeLabels(label);
      } else {
        spec.getAnnotationsBuilder().putLabels(label, rest);
      }
    }
  }

  private void change(Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = wanted.services.get(service).toBuilder();
    change.accept(spec);
    wanted.services.put(service, spec.build());
  }

  private int index(ServiceSpec.Builder spec) {
    return spec.getTask().getContainer().getMountsList().indexOf(mount);
  }
}
