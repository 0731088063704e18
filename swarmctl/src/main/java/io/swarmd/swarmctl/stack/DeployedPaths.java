package io.swarmd.swarmctl.stack;

import static io.swarmd.swarmctl.stack.ProjectBind.displayPath;
import static io.swarmd.swarmctl.stack.ProjectBind.relative;
import static io.swarmd.swarmctl.stack.ProjectBind.withSlashes;

import io.swarmd.api.ContainerSpec;
import io.swarmd.api.Mount;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.compose.project.Project;
import io.swarmd.model.data.ProjectVolume;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.files.Upload;
import io.swarmd.model.files.UploadedFileName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds what earlier deploys have made of the project's paths. They may have run in another directory, or on another machine.
 *
 * @param mayUseInPlace whether tasks can mount a local path: this machine is a node, and the user is permitted
 */
record DeployedPaths(Project project, StackSpecs wanted, StoredStack stored, List<ProjectBind> binds,
    Predicate<Path> mayUseInPlace) {

  /** Whether services of the stack get this path as an upload now. */
  boolean isUploaded(Path source) {
    String name = UploadedFileName.of(project.name(), relative(project, source), false);
    return isUsedSecret(name) || isUsedConfig(name) || isLargeUpload(source);
  }

  boolean isLargeUpload(Path source) {
    String pathHash = Upload.pathHash(relative(project, source));
    return storedContainers().flatMap(user -> Upload.in(user).stream()).anyMatch(upload -> upload.pathHash().equals(pathHash));
  }

  boolean isUsedSecret(String name) {
    return storedContainers().flatMap(user -> user.getSecretsList().stream()).anyMatch(used -> used.getSecretName().equals(name));
  }

  boolean isUsedConfig(String name) {
    return storedContainers().flatMap(user -> user.getConfigsList().stream()).anyMatch(used -> used.getConfigName().equals(name));
  }

  String volumeName(Path directory) {
    return ProjectVolume.name(project.name(), relative(project, directory));
  }

  boolean isVolume(Path written) {
    String volume = volumeName(written);
    return allStoredMounts().anyMatch(mount -> mount.getType() == Mount.Type.VOLUME && mount.getSource().equals(volume))
        || (hasHome(volume) && storedSource(written, allStoredMounts()).isEmpty());
  }

  /**
   * Where a read-only path is on its node.
   *
   * @param data the writable paths within it
   */
  Optional<Path> placeOfReader(ProjectBind bind, Set<Path> data) {
    Stream<Mount> own = stored.service(bind.service()).stream()
        .flatMap(found -> found.getSpec().getTask().getContainer().getMountsList().stream());
    return storedSource(bind.source(), own.filter(Mount::getReadonly))
        .or(() -> data.stream().sorted().flatMap(written -> placeAbove(bind.source(), written).stream()).findFirst());
  }

  /** For a service that is new, or was removed. */
  private Optional<Path> placeAbove(Path reader, Path written) {
    Path within = reader.relativize(written);
    return placeOf(written).filter(place -> place.endsWith(within) && !isUploaded(reader))
        .map(place -> place.resolve(written.relativize(reader)).normalize())
        .filter(place -> hasHome(homeName(place)) || (isOnThisNode(reader, place.resolve(within)) && Files.exists(place)));
  }

  /** Where a node has a writable path of the project. Empty if none has, or if the user has moved it here on this node. */
  Optional<Path> placeOf(Path written) {
    List<LocalVolume> homes = stored.homes().stream().filter(home -> home.getName().startsWith(project.name() + ":")).toList();
    Optional<Path> found = homes.stream().filter(home -> home.getProjectPath().equals(displayPath(project, written))).findFirst()
        .map(DeployedPaths::path).or(() -> storedSource(written, allStoredMounts())).or(() -> leftBehind(written, homes));
    return found.filter(place -> !(seemsMoved(written, place) && (hasHome(homeName(written)) || !hasHome(homeName(place)))));
  }

  /** Whether a node has it, and its tasks do not see the files of this checkout. */
  boolean isElsewhere(Path written) {
    return placeOf(written).filter(place -> !place.equals(written) || !isOnThisNode(written, place)).isPresent();
  }

  /** It looks the same if the disk with the data is not mounted, so only the user can tell. */
  boolean seemsMoved(Path written, Path place) {
    return isOnThisNode(written, place) && Files.notExists(place) && Files.exists(written);
  }

  /**
   * The files that a move has left in the checkout are outdated data, and no changes of the user. It records only the outermost
   * directory.
   */
  boolean isOldCopy(Path directory) {
    return mayUseInPlace.test(directory) && binds.stream().map(ProjectBind::source).filter(directory::startsWith).distinct()
        .map(this::homeName).filter(this::hasHome).anyMatch(stored::hasOldCopy);
  }

  String homeName(Path directory) {
    return project.name() + ":" + withSlashes(directory);
  }

  private boolean hasHome(String name) {
    return stored.homes().stream().anyMatch(home -> home.getName().equals(name));
  }

  /** A home that another client or an earlier release has created does not know its relative path. */
  private Optional<Path> leftBehind(Path written, List<LocalVolume> homes) {
    Set<String> mounted = wanted.services.values().stream().flatMap(spec -> VolumeWriter.mounts(spec).stream())
        .map(Mount::getSource).filter(source -> !source.equals(written.toString())).collect(Collectors.toSet());
    List<Path> matches = homes.stream().filter(home -> home.getProjectPath().isEmpty() && home.getUsersCount() == 0)
        .map(DeployedPaths::path).filter(path -> !mounted.contains(path.toString()))
        .filter(path -> path.endsWith(project.directory().relativize(written))).toList();
    return matches.size() == 1 ? Optional.of(matches.getFirst()) : Optional.empty();
  }

  private static Path path(LocalVolume directory) {
    return Path.of(VolumeNames.source(directory.getName()));
  }

  private boolean isOnThisNode(Path written, Path place) {
    return mayUseInPlace.test(written) && stored.homes().stream()
        .filter(home -> home.getName().equals(homeName(place))).allMatch(stored::isOnCalledManager);
  }

  private Stream<ContainerSpec> storedContainers() {
    return stored.services().stream().map(user -> user.getSpec().getTask().getContainer());
  }

  private Stream<Mount> allStoredMounts() {
    return storedContainers().flatMap(container -> container.getMountsList().stream());
  }

  /** Where running services have a path of the project. The project may have been in another directory at the last deploy. */
  private Optional<Path> storedSource(Path source, Stream<Mount> mounts) {
    Set<String> targets = binds.stream().filter(bind -> bind.source().equals(source)).map(bind -> bind.mount().getTarget())
        .collect(Collectors.toSet());
    Path relative = project.directory().relativize(source);
    return mounts.filter(mount -> mount.getType() == Mount.Type.BIND)
        .filter(mount -> mount.getSource().equals(source.toString()) || targets.contains(mount.getTarget())
            && (source.equals(project.directory()) || Path.of(mount.getSource()).endsWith(relative)))
        .map(mount -> Path.of(mount.getSource())).findFirst();
  }
}
