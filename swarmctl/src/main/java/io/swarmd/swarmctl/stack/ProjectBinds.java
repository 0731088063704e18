package io.swarmd.swarmctl.stack;

import io.swarmd.api.Annotations;
import io.swarmd.api.ConfigSpec;
import io.swarmd.api.ContainerSpec;
import io.swarmd.api.FileTarget;
import io.swarmd.api.Mount;
import io.swarmd.api.SecretSpec;
import io.swarmd.api.ServiceSpec;
import io.swarmd.api.v1.LocalVolume;
import io.swarmd.api.v1.PackedFile;
import io.swarmd.compose.problem.Problem;
import io.swarmd.compose.project.Project;
import io.swarmd.compose.project.Storage;
import io.swarmd.model.container.ContainerSetting;
import io.swarmd.model.data.ProjectVolume;
import io.swarmd.model.data.VolumeNames;
import io.swarmd.model.data.VolumeWriter;
import io.swarmd.model.files.PackedFiles;
import io.swarmd.model.files.Upload;
import io.swarmd.model.files.UploadedFileName;
import io.swarmd.model.service.Stack;
import io.swarmd.model.text.CommaSeparated;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts bind mounts under the project directory into objects available on other nodes
 * (docs/reference/compose-files/deploys.md, 10). No rule separates settings from data, so a wrong guess must lose nothing: a
 * writable directory stays where its first deploy has put it, and its node decides which files it takes.
 */
final class ProjectBinds {

  private static final int MAX_UPLOAD_BYTES = 8 << 20;

  /** To show to the user. */
  final List<Problem> warnings = new ArrayList<>();
  /** The relative path of each writable directory that stays a bind, by its path on its node. */
  final Map<String, String> dataDirectories = new LinkedHashMap<>();
  /** The directories that are too large for a config, by their path. */
  final Map<Path, DirectoryUpload> uploads = new LinkedHashMap<>();

  private final Project project;
  private final StackSpecs wanted;
  private final StoredStack stored;
  private final Predicate<Path> mayUseInPlace;
  private final List<Problem> problems;
  private final Set<Path> secretFiles;
  private final List<Bind> binds = new ArrayList<>();
  private final Map<String, SentFile> sent = new HashMap<>();

  /** One mount of one service. */
  private record Bind(String service, Mount mount, List<String> origin) {

    Path source() {
      return Path.of(mount.getSource());
    }
  }

  /** @param mayUseInPlace whether tasks can mount a local path: this machine is a node, and the user is permitted */
  ProjectBinds(Project project, StackSpecs wanted, StoredStack stored, Predicate<Path> mayUseInPlace,
      List<Problem> problems) {
    this.project = project;
    this.wanted = wanted;
    this.stored = stored;
    this.mayUseInPlace = mayUseInPlace;
    this.problems = problems;
    this.secretFiles = project.secrets().values().stream().flatMap(secret -> secret.file().stream()).collect(Collectors.toSet());
  }

  /** Changes the wanted services, and adds the configs and secrets that they need. */
  void translate() {
    wanted.services.forEach((name, spec) -> spec.getTask().getContainer().getMountsList().stream()
        .filter(mount -> isInProject(project, mount) && !mount.getSource().contains("{{"))
        .forEach(mount -> binds.add(new Bind(name, mount, origin(name, mount)))));
    binds.forEach(this::translate);
  }

  private List<String> origin(String name, Mount mount) {
    String key = wanted.source(name).name();
    int at = wanted.source(name).storage().volumes().stream().map(Storage.Mount::target).toList().indexOf(mount.getTarget());
    return at < 0 ? List.of("services", key, "volumes_from") : List.of("services", key, "volumes", Integer.toString(at));
  }

  private void translate(Bind bind) {
    Optional<Path> written = written(bind.source()).or(() -> writtenByInactive(bind));
    if (written.isPresent()) {
      translateData(bind, written.get());
      return;
    }
    Optional<Path> onNodes = storedSource(bind.source(), storedMounts(bind.service()).filter(Mount::getReadonly));
    boolean hasData = binds.stream().anyMatch(other -> !other.mount().getReadonly() && other.source().startsWith(bind.source()));
    if (onNodes.isPresent() && (hasData || Files.notExists(bind.source()))) {
      keepAboveData(bind, onNodes.get());
      return;
    }
    // An upload does not turn into a bind because it has grown or vanished: edits would then be served without a deploy.
    boolean inPlace = mayUseInPlace.test(bind.source()) && (hasData || !isUploaded(bind));
    if (inPlace && (hasData || Files.notExists(bind.source()))) {
      warnIf(!hasData, bind, "mounts " + displayPath(bind.source()) + ", which does not exist: the task gets an empty directory");
      return;
    }
    if (Files.notExists(bind.source())) {
      problems.add(problem(bind, "mounts " + displayPath(bind.source())
          + ", which does not exist: create it, or remove the mount"));
      return;
    }
    send(bind, inPlace, onNodes);
  }

  /** The data within it stays where it is, so its reader stays too, unless the user has moved the whole project. */
  private void keepAboveData(Bind bind, Path place) {
    if (mayUseInPlace.test(bind.source()) && Files.exists(bind.source()) && binds.stream()
        .filter(other -> !other.mount().getReadonly() && other.source().startsWith(bind.source()))
        .allMatch(other -> placeOf(other.source()).orElse(other.source()).equals(other.source()))) {
      return;
    }
    keep(bind, place);
    warnIf(Files.exists(bind.source()), bind, "mounts " + place + " from its node, as it contains data: changes to "
        + displayPath(bind.source()) + " are not sent");
  }

  /** The outermost path containing this one that a service writes. All services that mount it must see the same files. */
  private Optional<Path> written(Path source) {
    return binds.stream().filter(other -> !other.mount().getReadonly()).map(Bind::source).filter(source::startsWith)
        .min(Comparator.comparing(Path::getNameCount));
  }

  /**
   * A tool in another profile may write there later. A mount of the whole project does not count, as development shells have
   * one. Services that already get an upload keep it, so that they are not moved.
   */
  private Optional<Path> writtenByInactive(Bind bind) {
    if (isUploaded(bind)) {
      return Optional.empty();
    }
    return project.inactiveWrites().stream().filter(path -> new File(path).isAbsolute()).map(Path::of)
        .filter(path -> path.startsWith(project.directory()) && !path.equals(project.directory()))
        .flatMap(path -> bind.source().startsWith(path) ? Stream.of(path)
            : Stream.of(bind.source()).filter(path::startsWith).filter(mayUseInPlace))
        .min(Comparator.comparing(Path::getNameCount));
  }

  /** Whether services of the stack get this path as an upload now. */
  private boolean isUploaded(Bind bind) {
    String name = UploadedFileName.of(project.name(), relative(bind.source()), false);
    return isUsedSecret(name) || isUsedConfig(name) || isLargeUpload(bind);
  }

  private boolean isLargeUpload(Bind bind) {
    String pathHash = Upload.pathHash(relative(bind.source()));
    return storedContainers().flatMap(user -> Upload.in(user).stream()).anyMatch(upload -> upload.pathHash().equals(pathHash));
  }

  private Stream<ContainerSpec> storedContainers() {
    return stored.services().stream().map(user -> user.getSpec().getTask().getContainer());
  }

  private boolean isUsedSecret(String name) {
    return storedContainers().flatMap(user -> user.getSecretsList().stream()).anyMatch(used -> used.getSecretName().equals(name));
  }

  private boolean isUsedConfig(String name) {
    return storedContainers().flatMap(user -> user.getConfigsList().stream()).anyMatch(used -> used.getConfigName().equals(name));
  }

  /** Data stays where it is, wherever the next deploy runs. */
  private void translateData(Bind bind, Path written) {
    String volume = volume(written);
    if (allStoredMounts().anyMatch(mount -> mount.getType() == Mount.Type.VOLUME && mount.getSource().equals(volume))
        || (hasHome(volume) && storedSource(written, allStoredMounts()).isEmpty())) {
      mountVolume(bind, written, true);
      return;
    }
    Optional<Path> onNode = placeOf(written);
    if (onNode.filter(place -> seemsMoved(written, place)).isPresent()) {
      problems.add(problem(bind, "has its data in " + onNode.get() + ", which is missing on this node: mount its disk. If "
          + "you have moved the files to " + displayPath(written) + ", run \"swarmctl volume home " + homeName(written)
          + " NODE\" first"));
    } else if (onNode.isPresent() || mayUseInPlace.test(bind.source())) {
      Path place = onNode.orElse(written);
      dataDirectories.put(withSlashes(place), displayPath(written));
      keep(bind, place.resolve(written.relativize(bind.source())));
      boolean isWriter = bind.source().equals(written) && !bind.mount().getReadonly();
      if (isWriter && onNode.isPresent() && !isThisDirectory(written, place)) {
        sendChanges(bind, written);
      }
    } else if (Files.isDirectory(written) || Files.notExists(written)) {
      if (Files.notExists(written) || !staysOnNode(bind)) {
        mountVolume(bind, written, false);
      }
    } else {
      warnIf(!bind.mount().getReadonly(), bind,
          "sends the file " + displayPath(written) + " with the stack, so tasks cannot write it: add :ro, or mount a volume");
      send(bind, false, Optional.empty());
    }
  }

  /** Where a node has a writable path of the project. Empty if none has, or if the user has moved it here on this node. */
  private Optional<Path> placeOf(Path written) {
    List<LocalVolume> homes = stored.homes().stream().filter(home -> home.getName().startsWith(project.name() + ":")).toList();
    Optional<Path> found = homes.stream().filter(home -> home.getProjectPath().equals(displayPath(written))).findFirst()
        .map(ProjectBinds::path).or(() -> storedSource(written, allStoredMounts())).or(() -> leftBehind(written, homes));
    return found.filter(place -> !(seemsMoved(written, place) && (hasHome(homeName(written)) || !hasHome(homeName(place)))));
  }

  /** It looks the same if the disk with the data is not mounted, so only the user can tell. */
  private boolean seemsMoved(Path written, Path place) {
    return isOnThisNode(written, place) && Files.notExists(place) && Files.exists(written);
  }

  private String homeName(Path directory) {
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
        .map(ProjectBinds::path).filter(path -> !mounted.contains(path.toString()))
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

  private boolean isThisDirectory(Path written, Path place) {
    return place.equals(written) && isOnThisNode(written, place);
  }

  private Stream<Mount> storedMounts(String service) {
    return stored.service(service).stream()
        .flatMap(found -> found.getSpec().getTask().getContainer().getMountsList().stream());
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

  private void keep(Bind bind, Path source) {
    change(bind, spec -> spec.getTaskBuilder().getContainerBuilder().getMountsBuilder(index(bind, spec))
        .setSource(withSlashes(source)));
  }

  /** Warns if the directory has to be mounted from the node. */
  private boolean staysOnNode(Bind bind) {
    warnIf(stored.takesNoDirectories(), bind, "mounts " + bind.source()
        + " from the node that runs the task, and does not upload it: no node has both swarmd and a Docker Engine");
    return stored.takesNoDirectories();
  }

  /** @param onNodes where services have mounted it so far */
  private void send(Bind bind, boolean mayStay, Optional<Path> onNodes) {
    if (!SentFile.isPlain(bind.source()) && staysOnNode(bind)) {
      return;
    }
    try {
      if (Files.isDirectory(bind.source()) && (uploads.containsKey(bind.source()) || isLargeUpload(bind))) {
        sendAsImage(bind);
      } else {
        sendAsConfigIfItFits(bind);
      }
    } catch (UnsendableException unsent) {
      if (onNodes.isPresent()) {
        keep(bind, onNodes.get());
        warnings.add(problem(bind, "mounts " + onNodes.get() + " from its node, as before: it " + unsent.getMessage()));
      } else if (mayStay && unsent.reason == UnsendableException.Cause.NOT_PLAIN_FILES) {
        warnings.add(problem(bind, "mounts " + displayPath(bind.source()) + " from this node, and does not upload it: it "
            + unsent.getMessage()));
      } else {
        reject(bind, bind.source(), unsent);
      }
    }
  }

  private void sendAsConfigIfItFits(Bind bind) throws UnsendableException {
    String name = UploadedFileName.of(project.name(), relative(bind.source()), false);
    SentFile file;
    try {
      file = read(name, bind, bind.source(), false);
    } catch (UnsendableException unsent) {
      if (unsent.reason != UnsendableException.Cause.TOO_LARGE || !Files.isDirectory(bind.source())
          || !stored.takesLargeUploads()) {
        throw unsent;
      }
      sendAsImage(bind);
      return;
    }
    change(bind, spec -> {
      spec.getTaskBuilder().getContainerBuilder().removeMounts(index(bind, spec));
      dropBindLabels(spec, bind.mount().getTarget());
      addReference(spec, name, file.isPrivate(), file.isPacked() ? Optional.empty() : Optional.of(file.file()), bind);
    });
  }

  private void sendAsImage(Bind bind) throws UnsendableException {
    Optional<Path> secret = secretFiles.stream().filter(file -> file.startsWith(bind.source())).min(Comparator.naturalOrder());
    if (secret.isPresent()) {
      throw new UnsendableException("is too large to be encrypted, and has the secret " + displayPath(secret.get()),
          UnsendableException.Cause.HAS_SECRET);
    }
    if (!uploads.containsKey(bind.source())) {
      DirectoryUpload upload = DirectoryUpload.read(project.name(), relative(bind.source()), bind.source());
      if (upload.hasPrivateFiles()) {
        throw new UnsendableException("is too large to be encrypted, and has files that are not world-readable",
            UnsendableException.Cause.HAS_SECRET);
      }
      uploads.put(bind.source(), upload);
    }
    Mount mount = uploads.get(bind.source()).upload().mountAt(bind.mount().getTarget());
    change(bind, spec -> {
      spec.getTaskBuilder().getContainerBuilder().setMounts(index(bind, spec), mount);
      dropBindLabels(spec, mount.getTarget());
    });
  }

  private void reject(Bind bind, Path source, UnsendableException unsent) {
    String advice = switch (unsent.reason) {
      case LINK_OUT -> "put a copy in its place";
      case HAS_SECRET -> "move private files out of it";
      case TOO_LARGE, NOT_PLAIN_FILES -> "put it into the image, or mount a volume";
    };
    problems.add(
        problem(bind, "cannot send " + displayPath(source) + " with the stack: it " + unsent.getMessage() + "; " + advice));
  }

  /** Reads each path once, and adds its config or secret to the stack. */
  private SentFile read(String name, Bind bind, Path source, boolean fillsVolume) throws UnsendableException {
    if (!sent.containsKey(name)) {
      SentFile file = SentFile.read(source, fillsVolume, secretFiles);
      if (file.data().size() + sent.values().stream().mapToLong(other -> other.data().size()).sum() > MAX_UPLOAD_BYTES) {
        throw new UnsendableException("would bring the files of the stack over " + (MAX_UPLOAD_BYTES >> 20) + " MiB",
            UnsendableException.Cause.TOO_LARGE);
      }
      sent.put(name, file);
      Annotations annotations = wanted.annotations(name, Map.of());
      if (file.isPrivate()) {
        wanted.add(SecretSpec.newBuilder().setAnnotations(annotations).setData(file.data()).build(), bind.origin());
      } else {
        wanted.add(ConfigSpec.newBuilder().setAnnotations(annotations).setData(file.data()).build(), bind.origin());
      }
    }
    return sent.get(name);
  }

  /** @param plain the file, unless it is packed */
  private static void addReference(ServiceSpec.Builder spec, String name, boolean isSecret, Optional<PackedFile> plain,
      Bind bind) {
    PackedFile file = plain.orElse(PackedFile.newBuilder().setMode(0400).build());
    FileTarget target = FileTarget.newBuilder().setName(bind.mount().getTarget()).setMode(file.getMode() & 0777)
        .setUid(Integer.toUnsignedString(file.getUid())).setGid(Integer.toUnsignedString(file.getGid())).build();
    if (isSecret) {
      spec.getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretName(name).setFile(target);
    } else {
      spec.getTaskBuilder().getContainerBuilder().addConfigsBuilder().setConfigName(name).setFile(target);
    }
    if (plain.isEmpty()) {
      spec.getAnnotationsBuilder().putLabels(PackedFiles.LABEL, CommaSeparated.text(
          Stream.concat(PackedFiles.targets(spec.getAnnotations()).stream(), Stream.of(target.getName())).toList()));
    }
  }

  private String volume(Path directory) {
    return ProjectVolume.name(project.name(), relative(directory));
  }

  /** @param exists whether services have the volume already */
  private void mountVolume(Bind bind, Path directory, boolean exists) {
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME).setSource(volume(directory))
        .setTarget(bind.mount().getTarget()).setReadonly(bind.mount().getReadonly());
    // A bind hides what the image has there.
    mount.getVolumeOptionsBuilder().setNocopy(true).putLabels(Stack.LABEL, project.name())
        .setSubpath(withSlashes(directory.relativize(bind.source())));
    change(bind, spec -> {
      spec.getTaskBuilder().getContainerBuilder().setMounts(index(bind, spec), mount);
      dropBindLabels(spec, mount.getTarget());
    });
    if (exists) {
      sendChanges(bind, directory);
    } else if (Files.exists(directory)) {
      try {
        sendFiles(bind, directory);
      } catch (UnsendableException unsent) {
        reject(bind, directory, unsent);
      }
    }
  }

  private void sendFiles(Bind bind, Path directory) throws UnsendableException {
    String name = UploadedFileName.of(project.name(), relative(directory), true);
    boolean isSecret = read(name, bind, directory, true).isPrivate();
    change(bind, spec -> addReference(spec, name, isSecret, Optional.empty(), bind));
  }

  /** Where there is nothing to send, services keep what they refer to, so that they do not restart. */
  private void sendChanges(Bind bind, Path directory) {
    String unsent = "does not receive changes to " + displayPath(directory) + ": it ";
    warnIf(Files.isRegularFile(directory), bind, unsent + "is a writable file on its node");
    if (hasEntries(directory) && !isOldCopy(directory)) {
      List<Path> databases = databasesIn(directory);
      try {
        if (databases.isEmpty()) {
          sendFiles(bind, directory);
          return;
        }
        warnIf(!databases.contains(directory), bind, unsent + "contains the database " + displayPath(databases.getFirst()));
      } catch (UnsendableException reason) {
        // Such files are usually the data of a local "docker compose up".
        warnings.add(problem(bind, unsent + reason.getMessage()));
      }
    }
    String name = UploadedFileName.of(project.name(), relative(directory), true);
    if (isUsedSecret(name) || isUsedConfig(name)) {
      change(bind, spec -> addReference(spec, name, isUsedSecret(name), Optional.empty(), bind));
    }
  }

  /** The files that a move has left in the checkout are outdated data, and no changes of the user. */
  private boolean isOldCopy(Path directory) {
    return hasHome(homeName(directory)) && mayUseInPlace.test(directory) && stored.hasOldCopy(homeName(directory));
  }

  private static boolean hasEntries(Path directory) {
    String[] names = directory.toFile().list();
    return Files.isDirectory(directory) && (names == null || names.length > 0);
  }

  private List<Path> databasesIn(Path directory) {
    return binds.stream().filter(bind -> bind.source().startsWith(directory)).filter(bind -> {
      ServiceSpec spec = wanted.services.get(bind.service());
      return VolumeWriter.mounts(spec).stream().filter(mount -> mount.getTarget().equals(bind.mount().getTarget()))
          .anyMatch(mount -> new VolumeWriter(spec, mount, List.of()).hasDatabaseFiles());
    }).map(Bind::source).toList();
  }

  /** These labels are about binds, and would keep tasks off stock Engines, or be forbidden to a team. */
  private static void dropBindLabels(ServiceSpec.Builder spec, String target) {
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

  private void change(Bind bind, Consumer<ServiceSpec.Builder> change) {
    ServiceSpec.Builder spec = wanted.services.get(bind.service()).toBuilder();
    change.accept(spec);
    wanted.services.put(bind.service(), spec.build());
  }

  private static int index(Bind bind, ServiceSpec.Builder spec) {
    return spec.getTask().getContainer().getMountsList().indexOf(bind.mount());
  }

  private String relative(Path source) {
    return withSlashes(project.directory().relativize(source));
  }

  /** Nodes need slashes, and the names of volumes must not depend on the client's operating system. */
  private static String withSlashes(Path path) {
    return path.toString().replace(path.getFileSystem().getSeparator(), "/");
  }

  /** Whether a mount binds a path below the project's directory. If that is the root, all paths refer to the nodes instead. */
  static boolean isInProject(Project project, Mount mount) {
    // A path of a node may have characters that Windows does not allow.
    return mount.getType() == Mount.Type.BIND && project.directory().getNameCount() > 0
        && new File(mount.getSource()).isAbsolute() && Path.of(mount.getSource()).startsWith(project.directory());
  }

  private String displayPath(Path source) {
    return "./" + relative(source);
  }

  private void warnIf(boolean applies, Bind bind, String text) {
    if (applies) {
      warnings.add(problem(bind, text));
    }
  }

  private Problem problem(Bind bind, String text) {
    return project.problem(text, bind.origin().toArray(String[]::new));
  }
}
